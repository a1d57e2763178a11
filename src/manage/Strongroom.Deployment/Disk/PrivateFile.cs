using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Strongroom.Deployment.Disk;

/// <summary>Writes files completely or not at all. The files have the right permissions from the start.</summary>
public static class PrivateFile
{
    public const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    public const UnixFileMode OwnerOnlyDirectory = OwnerOnly | UnixFileMode.UserExecute;
    public const UnixFileMode Everyone = OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    /// <summary>0755, for scripts and folders that every user needs.</summary>
    internal const UnixFileMode EveryoneExecutes = Everyone | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>Replaces <paramref name="path"/> by a file that contains <paramref name="text"/> in UTF-8. The file is durable when this returns.</summary>
    public static void Write(string path, string text, UnixFileMode mode = OwnerOnly) => DurableFile.Replace(path, Encoding.UTF8.GetBytes(text), mode);

    internal static void WriteIfChanged(string path, string text)
    {
        if (IfPresent.ReadText(path) != text)
        {
            Write(path, text);
        }
    }

    internal static void WriteJson<T>(string path, T value, JsonTypeInfo<T> type) => Write(path, JsonSerializer.Serialize(value, type) + "\n");

    /// <summary>Opens a file for large content. Unlike <see cref="Write"/>, this is neither atomic nor durable.</summary>
    internal static FileStream Create(string path, FileMode mode = FileMode.Create)
    {
        var options = new FileStreamOptions
        {
            Mode = mode,
            Access = FileAccess.Write,
            UnixCreateMode = OwnerOnly,
        };
        return new FileStream(path, options);
    }

    /// <summary>Overwrites and deletes a file, if it exists. The target of a link stays. SSDs and copy-on-write file systems may keep the old blocks.</summary>
    public static void Shred(string path)
    {
        try
        {
            if (new FileInfo(path) is { Exists: true, LinkTarget: null } regularFile)
            {
                regularFile.UnixFileMode = OwnerOnly;
                using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
                RandomAccess.Write(file, new byte[RandomAccess.GetLength(file)], 0);
                DiskSync.Data(file, path);
            }
        }
        catch (IOException failed) when (failed is FileNotFoundException || DiskRoom.IsMissing(failed))
        {
            // Another process was faster, or a copy-on-write file system is full. Deleting is still possible.
        }

        File.Delete(path);
    }
}
