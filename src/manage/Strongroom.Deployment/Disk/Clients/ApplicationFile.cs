using System.Text;

namespace Strongroom.Deployment.Disk.Clients;

/// <summary>Writes the files that applications read. On a client, operators give their applications access to them, and a repeated `connect` must keep it.</summary>
internal static class ApplicationFile
{
    // All threads of a process use the same draft for a file. In quick tests, a command and the servers write these files from one process.
    private static readonly Lock Writing = new();

    /// <summary>Writes a file for applications, with the given mode.</summary>
    /// <remarks>In a folder installed from a bundle, an existing file keeps its owner, mode and ACL instead.</remarks>
    public static void Write(Layout layout, string path, string text, UnixFileMode mode = PrivateFile.OwnerOnly)
    {
        using var heldLock = Writing.EnterScope();
        if (File.Exists(path) && BundleFiles.IsInstalled(layout) && !new ClientFolder(layout).IsInDeployment)
        {
            DurableFile.Update(path, Encoding.UTF8.GetBytes(text));
            return;
        }

        PrivateFile.Write(path, text, mode);
    }

    public static void WriteIfChanged(Layout layout, string path, string text, UnixFileMode mode)
    {
        if (IfPresent.ReadText(path) != text)
        {
            Write(layout, path, text, mode);
        }
    }
}
