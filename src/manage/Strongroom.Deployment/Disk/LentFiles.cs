using System.Security.Cryptography;
using System.Text;

namespace Strongroom.Deployment.Disk;

/// <summary>
/// DIR/lent: copies of the owner's certificates and keys that the servers need, and that their user can only read. The control plane keeps the copies up to
/// date. The servers can change their own settings, so a path from these must never be lent: it could name an HSM's file.
/// </summary>
public sealed class LentFiles(Layout layout)
{
    private const string SourceEnding = ".source";
    private const int MaxLength = 1 << 20;

    internal string Folder { get; } = Path.Combine(layout.Root, "lent");

    /// <summary>Returns the path that the servers must use for a file of their settings.</summary>
    public string Find(string file)
    {
        var copy = PathOfCopy(Folder, file);
        return File.Exists(copy) ? copy : file;
    }

    /// <summary>Copies a file for the servers, and returns the path that they must use.</summary>
    /// <remarks>Servers without a user of their own get no copy, and use the file itself.</remarks>
    public string Lend(string file)
    {
        if (!Directory.Exists(Folder))
        {
            return file;
        }

        using var heldLock = TakeLock();
        var copy = PathOfCopy(Folder, file);

        // Always note the source, so that Refresh can make the copy if the servers get their own user later.
        PrivateFile.Write(copy + SourceEnding, file);
        if (!layout.HasServersUser)
        {
            return file;
        }

        UpdateCopy(file, copy);
        return copy;
    }

    /// <summary>Creates DIR/lent unless it exists, and notes the files of which the servers will get copies.</summary>
    /// <remarks>Call it before the servers get their own user, because they can edit their settings afterwards.</remarks>
    /// <param name="findTrusted">Returns the files that the servers' settings name now.</param>
    internal void CreateFolderOnce(Func<IEnumerable<string>> findTrusted)
    {
        using var heldLock = TakeLock();
        if (Directory.Exists(Folder))
        {
            return;
        }

        var draft = Folder + ".new";
        PrivateFiles.CreateDirectory(draft);
        foreach (var file in findTrusted())
        {
            PrivateFile.Write(PathOfCopy(draft, file) + SourceEnding, file);
        }

        Directory.Move(draft, Folder);
        DiskSync.DirectoryOf(Folder);
    }

    /// <summary>Updates the copies, for example after a certificate was renewed.</summary>
    public void Refresh()
    {
        if (!layout.HasServersUser || !Directory.Exists(Folder))
        {
            return;
        }

        using var heldLock = TakeLock();
        foreach (var sourceNote in Directory.GetFiles(Folder, "*" + SourceEnding))
        {
            UpdateCopy(file: File.ReadAllText(sourceNote), copy: sourceNote[..^SourceEnding.Length]);
        }
    }

    /// <summary>Deletes the copies of unused files.</summary>
    /// <param name="lentSince">Newer copies stay, because a command copies a file before the settings name it.</param>
    internal void KeepOnly(IEnumerable<string> used, DateTime lentSince)
    {
        using var heldLock = TakeLock();

        // Each copy has a note, named like the copy plus SourceEnding.
        var usedNotes = used.Select(file => PathOfCopy(Folder, file) + SourceEnding);
        foreach (var sourceNote in Directory.GetFiles(Folder, "*" + SourceEnding).Except(usedNotes))
        {
            if (File.GetLastWriteTimeUtc(sourceNote) < lentSince)
            {
                File.Delete(sourceNote[..^SourceEnding.Length]);
                File.Delete(sourceNote);
            }
        }
    }

    /// <summary>Lends the same files under their new paths. <paramref name="relocate"/> returns null for a file that has not moved.</summary>
    internal void Move(Func<string, string?> relocate)
    {
        foreach (var file in IfPresent.ListFiles(Folder, "*" + SourceEnding).Select(File.ReadAllText).ToArray())
        {
            if (relocate(file) is { } moved)
            {
                Lend(moved);
                TakeBack(file);
            }
        }
    }

    internal void TakeBack(string file)
    {
        using var heldLock = TakeLock();
        File.Delete(PathOfCopy(Folder, file));
        File.Delete(PathOfCopy(Folder, file) + SourceEnding);
    }

    private static void UpdateCopy(string file, string copy)
    {
        var content = TryReadBytes(file);
        if (content is null)
        {
            File.Delete(copy);
        }
        else if (TryReadBytes(copy) is not { } copied || !copied.AsSpan().SequenceEqual(content))
        {
            DurableFile.Replace(copy, content, PrivateFile.OwnerOnly);
        }
    }

    // Returns null if the file can't be read. The servers then get no copy, try the file itself, and report the error.
    private static byte[]? TryReadBytes(string file)
    {
        try
        {
            using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            var content = new byte[stream.CanSeek ? Math.Min(stream.Length, MaxLength) : 0];
            stream.ReadExactly(content);
            return content;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private IDisposable TakeLock() => FileLock.Take(Folder + ".lock");

    private static string PathOfCopy(string folder, string file) =>
        Path.Combine(folder, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(file)))[..32]);
}
