namespace Strongroom.CloudHsmCli.Configuration;

/// <summary>
/// configure-cli, configure-pkcs11 and the other configure tools: write the configuration of a component in
/// CloudHSM's format, with the cluster's id and a pin for its key. The key is read from the HSM at the given address. It must be certified
/// by the customer's CA. Without an address or a cluster, the tools change settings in the existing file.
/// </summary>
internal static class ConfigureTool
{
    public static async Task<int> RunAsync(Component component, string[] args)
    {
        Option[] options = [.. ConfigureOptions.ClusterOptions(component), .. ConfigureOptions.LogOptions, ConfigureOptions.File];
        var root = new RootCommand($"Write the configuration of {component.Name}. Example: {component.Tool} -a 10.0.0.9 --hsm-ca-cert customerCA.crt")
        {
            HelpName = OperatingSystem.IsWindows() ? component.Tool : null,
        };
        Array.ForEach(options, root.Add);
        root.SetAction((parsed, cancel) => SetAsync(component, parsed, cancel));
        var add = new Command("add-cluster", $"Add a cluster. Example: {component.Tool} add-cluster --cluster-id cluster-1234567abcd -a 10.0.0.9");
        Array.ForEach<Option>([.. ConfigureOptions.ClusterOptions(component), ConfigureOptions.File], add.Add);
        add.SetAction((parsed, cancel) => AddAsync(component, parsed, cancel));
        var remove = new Command("remove-cluster", $"Remove a cluster. Example: {component.Tool} remove-cluster --cluster-id cluster-1234567abcd");
        remove.Add(ConfigureOptions.ClusterId);
        remove.Add(ConfigureOptions.File);
        remove.SetAction((parsed, cancel) => Task.FromResult(Remove(component, parsed, cancel)));
        root.Add(add);
        root.Add(remove);
        var parsed = root.Parse(args);
        try
        {
            return await parsed.InvokeAsync(new InvocationConfiguration { EnableDefaultExceptionHandler = false });
        }
        catch (Exception e) when (IsExpected(e))
        {
            await Console.Error.WriteLineAsync($"{component.Tool}: {e.Message}");
            return 1;
        }
    }

    private static bool IsExpected(Exception failure) =>
        failure is CommandRefusedException or HsmUnreachableException or HsmNotTrustedException
        || failure is IOException or UnauthorizedAccessException or PlatformNotSupportedException or System.Text.Json.JsonException;

    // Configures one cluster. If the file has one cluster, it is replaced. If it has several, the match is updated.
    private static async Task<int> SetAsync(Component component, ParseResult parsed, CancellationToken cancel)
    {
        var file = Open(component, parsed);
        var clusterId = parsed.GetValue(ConfigureOptions.ClusterId);
        var namesApi = (parsed.GetValue(ConfigureOptions.Region) ?? parsed.GetValue(ConfigureOptions.Endpoint)) is not null;
        if (clusterId is null && namesApi)
        {
            throw new CommandRefusedException(
                $"{ConfigureOptions.Region.Name} and {ConfigureOptions.Endpoint.Name} say where to ask for a cluster's addresses: name the cluster with {ConfigureOptions.ClusterId.Name} ID"
            );
        }

        if (!ConfiguredCluster.NamesCluster(parsed))
        {
            return await ChangeSettingsAsync(component, parsed, file, cancel);
        }

        var existing = file.Find(clusterId) ?? file.Find(clusterId: null);
        var probed = await ConfiguredCluster.FindAsync(parsed, existing, cancel);
        var entry = file.Find(probed.Id);
        if (entry is null && file.Clusters.Count > 1)
        {
            throw new CommandRefusedException(
                $"{file.FullName} has {file.Clusters.Count} clusters and {probed.Id} is not one of them. Add it with: {component.Tool} add-cluster --cluster-id {probed.Id}"
            );
        }

        if (entry is null && file.Clusters is [var only])
        {
            if (probed.MayMatch(only))
            {
                entry = only; // Keeps the settings of an entry that only lacked the cluster's id.
            }
            else
            {
                file.Remove(only);
            }
        }

        probed.WriteTo(entry ?? file.Add(probed.Id), component, parsed);
        file.ChangeLog(component, ConfigureOptions.LogChanges(parsed));
        return Save(file, probed, cancel);
    }

    private static async Task<int> AddAsync(Component component, ParseResult parsed, CancellationToken cancel)
    {
        var file = Open(component, parsed);
        if (!ConfiguredCluster.NamesCluster(parsed))
        {
            throw new CommandRefusedException("Name the cluster: --cluster-id ID, with -a ADDRESS if the CloudHSM API does not know it");
        }

        var existing = parsed.GetValue(ConfigureOptions.ClusterId) is { } clusterId ? file.Find(clusterId) : null;
        var probed = await ConfiguredCluster.FindAsync(parsed, existing, cancel);
        probed.WriteTo(file.Find(probed.Id) ?? file.Add(probed.Id), component, parsed);
        file.ChangeLog(component, new Dictionary<string, string>());
        return Save(file, probed, cancel);
    }

    private static int Remove(Component component, ParseResult parsed, CancellationToken cancel)
    {
        var file = Open(component, parsed);
        var id = parsed.GetValue(ConfigureOptions.ClusterId) ?? throw new CommandRefusedException("Name the cluster: --cluster-id ID");
        var cluster = file.Find(id) ?? throw new CommandRefusedException($"{file.FullName} has no cluster {id}");
        file.Remove(cluster);
        return Save(file, $"Removed {id} from {file.FullName}", cancel);
    }

    private static async Task<int> ChangeSettingsAsync(Component component, ParseResult parsed, ConfigurationFile file, CancellationToken cancel)
    {
        if (file.IsNew)
        {
            throw new CommandRefusedException($"There is no {file.FullName} yet. Give the address of at least one HSM: -a ADDRESS");
        }

        foreach (var cluster in file.Clusters)
        {
            await ConfiguredCluster.ChangeAsync(cluster, component, parsed, cancel);
        }

        file.ChangeLog(component, ConfigureOptions.LogChanges(parsed));
        return Save(file, $"Wrote {file.FullName}", cancel);
    }

    private static ConfigurationFile Open(Component component, ParseResult parsed)
    {
        var defaultPath = Environment.GetEnvironmentVariable(component.Variable) is { Length: > 0 } variable ? variable : component.DefaultPath;
        var path = Path.GetFullPath(parsed.GetValue(ConfigureOptions.File) ?? defaultPath);
        if (OperatingSystem.IsWindows())
        {
            WindowsDataFolder.Prepare(path);
        }

        return ConfigurationFile.Open(path);
    }

    private static int Save(ConfigurationFile file, ConfiguredCluster cluster, CancellationToken cancel) =>
        Save(file, $"Wrote {file.FullName}: {cluster.Id}, key SHA-256 {cluster.KeySha256}", cancel);

    // Returns the exit status.
    private static int Save(ConfigurationFile file, string report, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        file.Save();
        Console.Out.WriteLine(report);
        return 0;
    }
}
