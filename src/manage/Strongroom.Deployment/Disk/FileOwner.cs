using System.Runtime.InteropServices;

namespace Strongroom.Deployment.Disk;

/// <summary>Reads the owner of a file or folder, which .NET does not show.</summary>
public static partial class FileOwner
{
    private const int WorkingDirectory = -100; // AT_FDCWD
    private const int NoFollow = 0x100; // AT_SYMLINK_NOFOLLOW
    private const uint Owner = 0x18; // STATX_UID and STATX_GID
    private const int SizeOfStatx = 256;
    private const int OffsetOfUser = 20;
    private const int OffsetOfGroup = 24;

    /// <summary>Returns null if the path is missing or hidden. The last P/Invoke error then has the cause.</summary>
    /// <param name="followsLink">False to get the owner of a symbolic link itself.</param>
    public static (uint User, uint Group)? Find(string path, bool followsLink = true)
    {
        Span<byte> status = stackalloc byte[SizeOfStatx];
        if (statx(WorkingDirectory, path, followsLink ? 0 : NoFollow, Owner, ref status[0]) != 0)
        {
            return null;
        }

        return (MemoryMarshal.Read<uint>(status[OffsetOfUser..]), MemoryMarshal.Read<uint>(status[OffsetOfGroup..]));
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statx(int directory, string path, int flags, uint mask, ref byte found);
}
