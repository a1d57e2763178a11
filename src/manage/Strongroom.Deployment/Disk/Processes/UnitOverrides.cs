namespace Strongroom.Deployment.Disk.Processes;

/// <summary>An operator's changes of a service of the packages.</summary>
internal sealed class UnitOverrides(string service, string etc = "/etc")
{
    private readonly string _units = Path.Combine(etc, "systemd", "system");

    /// <summary>The file from which the service reads its stored passphrase. Null if there is none.</summary>
    public string? Credential => new[] { Path.Combine(etc, $"{service.Replace('@', '-')}.cred") }.FirstOrDefault(File.Exists);

    /// <summary>The unit files that the operator has copied into /etc. A package update does not change them.</summary>
    public string[] Copies => [.. IfPresent.ListFiles(_units, "strongroom*.service").Where(file => new FileInfo(file).LinkTarget is null)];

    public (string File, string Name, string Value)[] ReadDropIns()
    {
        var folder = Path.Combine(_units, $"{service}.service.d");
        return
        [
            .. from file in IfPresent.ListFiles(folder, "*.conf")
            from line in (SystemdFiles.ReadText(file) ?? "").Split('\n')
            let parts = line.Split('=', 2, StringSplitOptions.TrimEntries)
            where parts.Length == 2
            select (file, parts[0], parts[1]),
        ];
    }
}
