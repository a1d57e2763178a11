namespace Strongroom.Deployment.Disk.Clients;

/// <summary>The files that clients read if no variable names their configuration.</summary>
/// <remarks>They are links, so a repeated `connect` updates them too.</remarks>
/// <param name="folder">Only tests choose another folder.</param>
public sealed class MachineDefault(string folder = MachineDefault.UsualFolder)
{
    public const string UsualFolder = "/opt/cloudhsm/etc";

    private static readonly string[] Clients = ["pkcs11", "openssl-provider", "dyn", "jce", "cli"];

    private IEnumerable<string> Files => Clients.Select(client => Path.Combine(folder, $"cloudhsm-{client}.cfg"));

    /// <summary>Makes DIR/client's configuration the default of all clients. Replaces links, but not files.</summary>
    /// <returns>The other configuration that was the default until now, or null.</returns>
    public string? Set(Layout layout)
    {
        var formerDefault = Files
            .Select(file => new FileInfo(file).LinkTarget)
            .FirstOrDefault(target => target is not null && target != ClientConfiguration.PathIn(layout));
        var regularFiles = Files.Where(file => new FileInfo(file) is { Exists: true, LinkTarget: null }).ToArray();
        if (regularFiles is not [])
        {
            throw new RefusalException(
                $"This machine already has a default configuration: {string.Join(", ", regularFiles)}.",
                "Move these files away, and repeat the command."
            );
        }

        try
        {
            CreateFolder(folder);
            foreach (var file in Files)
            {
                var draft = $"{file}.new";
                File.Delete(draft);
                File.CreateSymbolicLink(draft, ClientConfiguration.PathIn(layout));
                DurableFile.Rename(draft, file);
            }

            return formerDefault;
        }
        catch (UnauthorizedAccessException denied)
        {
            throw new RefusalException($"Can't write the default configuration into {folder}: permission denied.", "Repeat the command as root.", denied);
        }
    }

    // Creates a folder and its parents. All users can enter them whatever root's umask is, so that daemons can too.
    private static void CreateFolder(string path)
    {
        if (!Directory.Exists(path))
        {
            CreateFolder(Path.GetDirectoryName(path)!);
            Directory.CreateDirectory(path).UnixFileMode = PrivateFile.EveryoneExecutes;
        }
    }
}
