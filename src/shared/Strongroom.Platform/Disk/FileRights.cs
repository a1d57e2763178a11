using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Strongroom.Files;

/// <summary>The owner, group, mode and ACL of a file.</summary>
[SupportedOSPlatform("linux")]
internal static partial class FileRights
{
    private const string Acl = "system.posix_acl_access";
    private const int MaxAclBytes = 1 << 16;
    private const uint Unchanged = uint.MaxValue;
    private const UnixFileMode OwnerBits = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const UnixFileMode Special = UnixFileMode.SetUser | UnixFileMode.SetGroup | UnixFileMode.StickyBit;

    // From statx(2). The layout is the same on every architecture.
    private const int WorkingDirectory = -100;
    private const uint UserAndGroup = 0x18;
    private const int StatusBytes = 256;
    private const int UserOffset = 20;
    private const int GroupOffset = 24;

    /// <summary>Gives a new file the rights of the file that it will replace.</summary>
    /// <exception cref="IOException">Some users would lose their access.</exception>
    public static void Copy(string path, SafeFileHandle draft) => Copy(path, draft, File.GetUnixFileMode(path) & ~Special);

    /// <summary>Lets all users who can replace files in the directory also write the draft.</summary>
    public static void AddWriters(string directory, SafeFileHandle draft)
    {
        var mode = File.GetUnixFileMode(directory);
        var writers = mode.HasFlag(UnixFileMode.StickyBit) ? UnixFileMode.None : mode & (UnixFileMode.GroupWrite | UnixFileMode.OtherWrite);
        Copy(directory, draft, File.GetUnixFileMode(draft) | writers);
    }

    // Gives the draft the mode, and the owner, group and ACL of `path`.
    private static void Copy(string path, SafeFileHandle draft, UnixFileMode mode)
    {
        var descriptor = (int)draft.DangerousGetHandle();
        Span<byte> status = stackalloc byte[StatusBytes];
        ThrowUnlessDone(statx(WorkingDirectory, path, 0, UserAndGroup, status) == 0, path);
        var user = BitConverter.ToUInt32(status[UserOffset..]);
        var group = BitConverter.ToUInt32(status[GroupOffset..]);

        // Only a group's members can give a file to that group. For a private file, the group does not matter.
        var isPrivate = (mode & ~OwnerBits) == UnixFileMode.None;
        var keptOwner = fchown(descriptor, user, group) == 0 || (isPrivate && fchown(descriptor, user, Unchanged) == 0);

        // A file that all users can read may get another owner. Its group is kept if possible.
        ThrowUnlessDone(keptOwner || mode.HasFlag(UnixFileMode.OtherRead), path);
        if (!keptOwner && fchown(descriptor, Unchanged, group) != 0)
        {
            mode &= ~UnixFileMode.GroupWrite; // The draft has another group.
        }

        var acl = new byte[MaxAclBytes];
        var length = getxattr(path, Acl, acl, MaxAclBytes);
        if (length > 0)
        {
            ThrowUnlessDone(fsetxattr(descriptor, Acl, acl, (nuint)length, 0) == 0, path);
        }
        else
        {
            // The draft may have inherited an ACL from its folder.
            _ = fremovexattr(descriptor, Acl);
        }

        File.SetUnixFileMode(draft, mode);
    }

    private static void ThrowUnlessDone(bool isDone, string path)
    {
        if (!isDone)
        {
            var cause = Marshal.GetLastPInvokeErrorMessage();
            throw new IOException($"Cannot keep the owner and permissions of {path}: {cause}. Repeat the command as root.");
        }
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statx(int directory, string path, int flags, uint mask, Span<byte> status);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fchown(int file, uint user, uint group);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint getxattr(string path, string name, Span<byte> value, nuint size);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int fsetxattr(int file, string name, ReadOnlySpan<byte> value, nuint size, int flags);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int fremovexattr(int file, string name);
}
