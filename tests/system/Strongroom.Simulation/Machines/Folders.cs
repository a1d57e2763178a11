using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Strongroom.Simulation.Machines;

/// <summary>Copies folders that are in use. .NET's own functions take locks that would disturb the product.</summary>
internal static partial class Folders
{
    private const int ReadWrite = 0x80002; // O_RDWR | O_CLOEXEC

    public static SafeFileHandle OpenWithoutLock(string path) =>
        open(path, ReadWrite) is { IsInvalid: false } file ? file : throw new IOException($"{path}: {Marshal.GetLastPInvokeErrorMessage()}");

    public static void Delete(string folder)
    {
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>Replaces a folder by a copy of another one.</summary>
    public static void Copy(string from, string to) => Mirror(from, to, CopyFile);

    /// <summary>Replaces a folder by hard links to the files of another one.</summary>
    public static void Link(string from, string to) => Mirror(from, to, (file, name) => _ = link(file, name));

    public static void CopyFile(string from, string to)
    {
        using (var source = new FileStream(OpenWithoutLock(from), FileAccess.Read))
        using (var target = File.Create(to))
        {
            source.CopyTo(target);
        }

        File.SetUnixFileMode(to, File.GetUnixFileMode(from));
        File.SetLastWriteTimeUtc(to, File.GetLastWriteTimeUtc(from));
    }

    private static void Mirror(string from, string to, Action<string, string> copy)
    {
        Delete(to);
        Directory.CreateDirectory(to, File.GetUnixFileMode(from));

        // Each start creates the links, the sockets and SQLite's shared memory again.
        foreach (
            var entry in new DirectoryInfo(from).EnumerateFileSystemInfos().Where(entry => entry is { LinkTarget: null, Extension: not (".sock" or ".db-shm") })
        )
        {
            if (entry is DirectoryInfo)
            {
                Mirror(entry.FullName, Path.Combine(to, entry.Name), copy);
            }
            else
            {
                copy(entry.FullName, Path.Combine(to, entry.Name));
            }
        }
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle open(string path, int flags);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int link(string path, string name);
}
