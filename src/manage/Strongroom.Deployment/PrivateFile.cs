using System.Text;

namespace Strongroom.Deployment;

/// <summary>Writes files completely or not at all. The files have the right permissions from the start.</summary>
public static class PrivateFile
{
    public const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    public const UnixFileMode OwnerOnlyDirectory = OwnerOnly | UnixFileMode.UserExecute;
    public const UnixFileMode Everyone = OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    /// <summary>Replaces <paramref name="path"/> by a file that contains <paramref name="text"/> in UTF-8. The file is durable when this returns.</summary>
    public static void Write(string path, string text, UnixFileMode mode = OwnerOnly) => DurableFile.Replace(path, Encoding.UTF8.GetBytes(text), mode);
}
