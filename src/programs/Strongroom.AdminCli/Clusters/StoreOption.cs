using Strongroom.Deployment.Machines.Etcd.Configuration;

namespace Strongroom.AdminCli.Clusters;

/// <summary>
/// The options that say where a new cluster stores its records. The environment variables of etcdctl, which docs/operate/etcd.md sets, can also name an etcd.
/// </summary>
internal static class StoreOption
{
    private const string InEtcd = "etcd";
    private const string DefaultStoreVariable = "STRONGROOM_DEFAULT_STORE";

    public static Option<string> Store { get; } =
        new Option<string>("--store")
        {
            Description =
                "where the cluster's records are stored: sqlite for HSMs on one machine, etcd for HSMs on several; $" + DefaultStoreVariable + " if not given",
            HelpName = "sqlite|etcd",
            DefaultValueFactory = result =>
            {
                if (StoreFromEnvironment is not (null or "sqlite" or InEtcd))
                {
                    result.AddError($"{DefaultStoreVariable} must be sqlite or etcd.");
                }

                return StoreFromEnvironment ?? "sqlite";
            },
        }.AcceptOnlyFromAmong("sqlite", InEtcd);

    private static readonly Option<string?> Endpoints = OptionWithVariable(
        "--etcd-endpoints",
        "HOST:PORT of each member of etcd, separated by commas, the nearest one first",
        "HOST:PORT,…",
        "ETCDCTL_ENDPOINTS"
    );
    private static readonly Option<string?> Ca = OptionWithVariable("--etcd-ca", "the CA of the members (PEM)", "FILE", "ETCDCTL_CACERT");
    private static readonly Option<string?> Certificate = OptionWithVariable(
        "--etcd-cert",
        "this machine's certificate for etcd (PEM)",
        "FILE",
        "ETCDCTL_CERT"
    );
    private static readonly Option<string?> Key = OptionWithVariable("--etcd-key", "the certificate's private key (PEM)", "FILE", "ETCDCTL_KEY");

    public static Option[] Etcd => [Endpoints, Ca, Certificate, Key];

    public static Option[] All => [Store, .. Etcd];

    private static string? StoreFromEnvironment => Environment.GetEnvironmentVariable(DefaultStoreVariable) is { Length: > 0 } store ? store : null;

    /// <summary>Whether the option or its variable names a store.</summary>
    public static bool IsChosen(ParseResult parsed) => parsed.IsGiven(Store) || StoreFromEnvironment is not null;

    public static bool IsEtcd(ParseResult parsed) => parsed.GetValue(Store) == InEtcd;

    /// <summary>Returns this machine's name if Strongroom is to run etcd itself. Null for any other store.</summary>
    /// <param name="earlierName">The name from an earlier run. If set, --machine works without --store etcd.</param>
    public static string? FindMachineName(ParseResult parsed, string? earlierName)
    {
        var typedName = parsed.GetValue(Machines.MachineOptions.Name);
        var continuesEarlierRun = earlierName is not null && typedName is not null && !IsChosen(parsed);
        var namesExternalEtcd = parsed.GetValue(Endpoints) is not (null or "") || Etcd.Any(parsed.IsGiven);
        if ((IsEtcd(parsed) || continuesEarlierRun) && !namesExternalEtcd)
        {
            return typedName ?? earlierName ?? Machines.MachineOptions.ChooseName(parsed);
        }

        if (typedName is not null)
        {
            throw new RefusalException(
                "--machine is for an etcd that Strongroom runs.",
                "Add --store etcd without the options and variables for etcd, or leave it out."
            );
        }

        return null;
    }

    /// <summary>Returns the etcd that the options name. Returns null if the cluster's records are not to be stored in etcd.</summary>
    public static EtcdAccess? Find(ParseResult parsed)
    {
        if (IsEtcd(parsed))
        {
            return RequireEtcd(parsed);
        }

        if (Etcd.FirstOrDefault(parsed.IsGiven) is { } given)
        {
            throw new RefusalException($"{given.Name} is for a cluster whose records are in etcd.", "Add --store etcd, or leave it out.");
        }

        return null;
    }

    /// <summary>Returns the etcd that the options name, for commands that support only etcd.</summary>
    public static EtcdAccess RequireEtcd(ParseResult parsed) =>
        new(EtcdAccess.ParseEndpoints(RequireValue(parsed, Endpoints)), RequireFile(parsed, Ca), RequireFile(parsed, Certificate), RequireFile(parsed, Key));

    /// <summary>Returns the typed store options with absolute paths, so that they work in any directory.</summary>
    public static IEnumerable<string> ArgumentsToResume(ParseResult parsed)
    {
        foreach (var (name, value) in NewHsmOptions.ListTypedOptions(parsed))
        {
            var isFile = name == Ca.Name || name == Certificate.Name || name == Key.Name;
            if (isFile || name == Store.Name || name == Endpoints.Name || name == Machines.MachineOptions.Name.Name)
            {
                yield return name;
                yield return isFile ? Path.GetFullPath(value) : value;
            }
        }
    }

    private static string RequireFile(ParseResult parsed, Option<string?> option)
    {
        var file = Path.GetFullPath(RequireValue(parsed, option));
        return File.Exists(file)
            ? file
            : throw new RefusalException(
                $"There is no file {file}, which {option.Name} names.",
                "docs/operate/etcd.md shows how to create certificates for etcd."
            );
    }

    private static string RequireValue(ParseResult parsed, Option<string?> option) =>
        parsed.GetValue(option) is { Length: > 0 } value
            ? value
            : throw new RefusalException(
                $"{option.Name} is missing: {option.Description}.",
                "docs/operate/etcd.md shows how to set up etcd with everything that this command needs."
            );

    private static Option<string?> OptionWithVariable(string name, string description, string helpName, string variable) =>
        new(name)
        {
            Description = $"{description}; ${variable} if not given",
            HelpName = helpName,
            DefaultValueFactory = _ => Environment.GetEnvironmentVariable(variable),
        };
}
