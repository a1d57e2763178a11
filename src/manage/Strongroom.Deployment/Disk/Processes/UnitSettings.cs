namespace Strongroom.Deployment.Disk.Processes;

/// <summary>A summary of a service's unit file and drop-ins (systemd.unit(5)). Comments, empty lines and the names of the files don't count.</summary>
/// <param name="All">A hash of all settings.</param>
/// <param name="Inherited">A hash of the settings that an HSM or etcd gets only at its start, such as limits, groups and the sandbox.</param>
/// <param name="ReplacesMainProcess">Whether systemd starts the main process again after a failure, and leaves its children running.</param>
internal sealed record UnitSettings(string All, string Inherited, bool ReplacesMainProcess)
{
    private const string OperatorFolder = "etc/systemd/system";

    // An earlier folder wins. The folders of `systemctl set-property` are left out, because systemd applies that to running processes.
    private static readonly string[] Folders =
    [
        OperatorFolder,
        "run/systemd/system",
        "run/systemd/generator",
        "usr/local/lib/systemd/system",
        "lib/systemd/system",
        "usr/lib/systemd/system",
    ];

    // The beginnings of the settings that a running child does not lack. Every other setting counts as inherited.
    private static readonly string[] NotInherited =
    [
        // HSMs and etcd get none of the service's variables, credentials and streams.
        .. "Environment PassEnvironment UnsetEnvironment LoadCredential SetCredential ImportCredential Standard Syslog Log".Split(' '),
        // How systemd starts and stops the main process.
        .. "Type= ExecCondition ExecStart ExecReload ExecStop Restart Timeout Kill Send Notify Watchdog SuccessExitStatus OOMPolicy".Split(' '),
        // systemd applies these to the control group, and so to running processes.
        .. "MemoryMin MemoryLow MemoryHigh MemoryMax MemorySwapMax CPUQuota CPUWeight AllowedCPUs IOWeight TasksMax IPAddress Device".Split(' '),
    ];

    /// <param name="unit">The service's name, without ".service".</param>
    /// <param name="root">Tests pass another folder.</param>
    /// <param name="editedBefore">Leaves out the operator's drop-ins that were written later.</param>
    public static UnitSettings Read(string unit, string root = "/", DateTime? editedBefore = null)
    {
        bool IsLater(string file) =>
            file.StartsWith(Path.Combine(root, OperatorFolder), StringComparison.Ordinal) && File.GetLastWriteTimeUtc(file) > editedBefore;

        var unitFile = ListNames(unit).SelectMany(name => Folders.Select(folder => Path.Combine(root, folder, name))).Where(File.Exists).Take(1);
        var settings = unitFile.Concat(ListDropIns(unit, root).Where(file => !IsLater(file))).SelectMany(ReadSettings).ToArray();
        string[] ofService = [.. settings.Where(setting => setting.Section == "[Service]").Select(setting => setting.Line)];

        IEnumerable<string> ValuesOf(string name) =>
            ofService.Where(line => line.StartsWith(name + "=", StringComparison.Ordinal)).Select(line => line[(name.Length + 1)..]);

        var variableFiles =
            from value in ValuesOf("EnvironmentFile")
            where value != ""
            select DescribeFile(Path.Join(root, value.TrimStart('-').Replace("%i", unit.Split('@')[^1], StringComparison.Ordinal)));
        return new(
            Hash([.. settings.Select(setting => setting.Line), .. variableFiles]),
            Hash(ofService.Where(line => !Array.Exists(NotInherited, beginning => line.StartsWith(beginning, StringComparison.Ordinal)))),
            ValuesOf("Restart").LastOrDefault() is "on-failure" or "always" && ValuesOf("KillMode").LastOrDefault() == "process"
        );
    }

    /// <summary>Returns the drop-ins in the order in which systemd applies them. Of several files with one name, only the first counts.</summary>
    public static IEnumerable<string> ListDropIns(string unit, string root)
    {
        string[] folders = [.. Folders.Select(folder => Path.Combine(root, folder))];
        var prefix = unit.Split('@')[0];
        var groups = Enumerable.Range(0, prefix.Length).Reverse().Where(index => prefix[index] == '-').Select(dash => prefix[..(dash + 1)]);
        string[] names = [.. ListNames(unit), .. groups.SelectMany(group => ListNames(group + unit[prefix.Length..]).Append($"{group}.service"))];
        var ofUnit = folders.SelectMany(folder => names.Select(name => Path.Combine(folder, $"{name}.d")));
        var ofAllServices = folders.Select(folder => Path.Combine(folder, "service.d"));
        return ofUnit.Concat(ofAllServices).SelectMany(ListReadable).DistinctBy(Path.GetFileName).OrderBy(Path.GetFileName, StringComparer.Ordinal);
    }

    // Returns the unit's name, and then that of its template.
    private static string[] ListNames(string unit) => unit.Split('@') is [var template, _] ? [$"{unit}.service", $"{template}@.service"] : [$"{unit}.service"];

    private static string[] ListReadable(string folder)
    {
        try
        {
            return Array.FindAll(IfPresent.ListFiles(folder, "*.conf"), file => !Path.GetFileName(file).StartsWith('.'));
        }
        catch (Exception hidden) when (hidden is IOException or UnauthorizedAccessException)
        {
            return [folder]; // Counts like a file that can't be read.
        }
    }

    private static IEnumerable<(string Section, string Line)> ReadSettings(string file)
    {
        var text = SystemdFiles.ReadText(file) ?? $"[Service]\nUnreadable={DescribeFile(file)}";
        var lines = text.Split('\n', StringSplitOptions.TrimEntries).Where(line => line is not ['#' or ';', ..]);
        var section = "";
        foreach (var line in string.Join('\n', lines).Replace("\\\n", " ", StringComparison.Ordinal).Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            if (line.StartsWith('['))
            {
                section = line;
                continue;
            }

            yield return (section, string.Join('=', line.Split('=', 2, StringSplitOptions.TrimEntries)));
        }
    }

    // Often only root can read a file with a proxy's password. The time of its last change then stands for its content.
    private static string DescribeFile(string file) => SystemdFiles.ReadText(file) ?? (Path.Exists(file) ? $"{File.GetLastWriteTimeUtc(file).Ticks}" : "");

    // FNV-1a. With SHA-256, the launchers would load libcrypto, and each update of OpenSSL would restart etcd.
    private static string Hash(IEnumerable<string> lines)
    {
        const ulong Basis = 0xCBF29CE484222325;
        const ulong Prime = 0x100000001B3;
        return $"{string.Join('\n', lines).Aggregate(Basis, (hash, character) => unchecked((hash ^ character) * Prime)):x16}";
    }
}
