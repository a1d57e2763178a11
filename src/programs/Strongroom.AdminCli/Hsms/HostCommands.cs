using Strongroom.Deployment.Hsms.Pool;

namespace Strongroom.AdminCli.Hsms;

/// <summary><c>strongroom host create</c>, <c>list</c> and <c>delete</c> manage the other machines on which the API operation CreateHsm can create HSMs.</summary>
internal static class HostCommands
{
    private static readonly Argument<string> Address = new("ADDRESS") { Description = "IP address of that machine, at which applications reach its HSMs" };
    private static readonly Option<string> Reach = NewOption.Required(
        "--reach",
        "the command that runs a shell command line on that machine, such as ssh; words are separated by spaces",
        "COMMAND"
    );
    private static readonly Option<string> RemoteDirectory = NewOption.WithDefault(
        "--remote-dir",
        "directory of the deployment on that machine",
        "DIR",
        "/srv/strongroom"
    );
    private static readonly Option<string> Ca = NewOption.Required("--etcd-ca", "on that machine: the CA of etcd's members (PEM)", "FILE");
    private static readonly Option<string> Certificate = NewOption.Required("--etcd-cert", "on that machine: its certificate for etcd (PEM)", "FILE");
    private static readonly Option<string> Key = NewOption.Required("--etcd-key", "on that machine: the certificate's key (PEM)", "FILE");

    public static Command Create() =>
        ExampleHelp.Group(
            "host",
            "Offer other machines to the CloudHSM API, which then creates HSMs on them (docs/operate/etcd.md).",
            "strongroom host list",
            DeploymentCommand.Create(
                "create",
                "Let the CloudHSM API create HSMs on another machine: CreateHsm for this zone then uses that machine. Works for clusters in etcd whose HSMs have the root of trust file. Strongroom must be installed there, and this user must be allowed to run it.",
                "strongroom host create 10.0.0.12 --zone b --reach \"ssh strongroom@10.0.0.12\" --etcd-ca /etc/etcd/ca.crt --etcd-cert /etc/etcd/hsm-host.crt --etcd-key /etc/etcd/hsm-host.key",
                AddAsync,
                Address,
                HsmMembersCommand.Zone,
                Reach,
                RemoteDirectory,
                Ca,
                Certificate,
                Key
            ),
            DeploymentCommand.Create(
                "list",
                "List the other machines on which the CloudHSM API creates HSMs.",
                "strongroom host list",
                ListHosts,
                CommandLineOptions.Json
            ),
            DeploymentCommand.Create("delete", "Stop creating HSMs on a machine.", "strongroom host delete 10.0.0.12", RemoveHost, Address)
        );

    private static async Task AddAsync(ParseResult parsed, CancellationToken cancel)
    {
        var address = Clusters.AddressOption.Parse(parsed.GetValue(Address));
        var host = new PoolHost(
            address.ToString(),
            parsed.GetValue(HsmMembersCommand.Zone)!,
            parsed.GetValue(Reach)!.Split(' ', StringSplitOptions.RemoveEmptyEntries),
            parsed.GetValue(RemoteDirectory)!,
            parsed.GetValue(Ca)!,
            parsed.GetValue(Certificate)!,
            parsed.GetValue(Key)!
        );
        var hosts = new PoolHosts(parsed.Layout(), TimeProvider.System);
        await hosts.AddAsync(host, cancel);
        Screen.Done($"HSMs in zone {host.Zone} are made on {host.Address}");
        foreach (var cluster in hosts.PassphraseClusters)
        {
            Screen.Warning($"This does not apply to {cluster.Cluster}, whose HSMs wait for a passphrase. Create them there with `strongroom hsm enroll`.");
        }
    }

    // The command of --reach is left out, because it can contain a password.
    private static void ListHosts(ParseResult parsed)
    {
        var pool = new PoolHosts(parsed.Layout(), TimeProvider.System).Read();
        Cell HsmsOf(PoolHost host) => Cell.List(pool.Hsms.Where(hsm => hsm.Host == host.Address).Select(hsm => hsm.Hsm));
        Cell[] RowOf(PoolHost host) => [host.Address, host.Zone, host.Directory, HsmsOf(host)];
        Results.Print(parsed, ["address", "zone", "directory", "HSMs"], pool.Hosts, RowOf);
    }

    private static void RemoveHost(ParseResult parsed)
    {
        new PoolHosts(parsed.Layout(), TimeProvider.System).Remove(parsed.GetValue(Address)!);
        Screen.Done($"{parsed.GetValue(Address)} gets no more HSMs");
    }
}
