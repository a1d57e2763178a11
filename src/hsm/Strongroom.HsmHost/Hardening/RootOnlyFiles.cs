using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace Strongroom.HsmHost.Hardening;

/// <summary>Finds files that a user other than root could change or replace. It follows links, and checks every folder on the way.</summary>
internal static partial class RootOnlyFiles
{
    private const int MaxLinks = 40;
    private const uint Root = 0;

    // With an ACL, the group's bits are the most that any named user or group has.
    private const UnixFileMode OthersWrite = UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;

    /// <summary>Returns the first part of an absolute path that is missing or that non-root users can change.</summary>
    public static string? FindChangeable(string path) => FindChangeablePart(path, MaxLinks);

    /// <summary>Like <see cref="FindChangeable"/>, for a folder and everything in it.</summary>
    public static string? FindChangeableIn(string folder) =>
        FindChangeable(folder)
        ?? Directory.EnumerateFileSystemEntries(folder, "*", SearchOption.AllDirectories).Select(FindChangeable).FirstOrDefault(found => found is not null);

    // Walks down from "/", and returns the first part that is missing, not owned by root, or changeable by others.
    private static string? FindChangeablePart(string path, int linksLeft)
    {
        var names = path.Split('/', StringSplitOptions.RemoveEmptyEntries);
        var reached = "/";
        if (!path.StartsWith('/'))
        {
            return path;
        }

        for (var i = 0; i < names.Length; i++)
        {
            if (ReadStatus(reached) is not (Root, var folderMode) || LetsOthersReplaceFiles(folderMode))
            {
                return reached;
            }

            var next = Path.GetFullPath(Path.Join(reached, names[i]));
            if (ReadStatus(next) is not (Root, _))
            {
                return next;
            }

            if (new FileInfo(next).LinkTarget is { } target)
            {
                var throughTarget = string.Join('/', [Path.Combine(reached, target), .. names[(i + 1)..]]);
                return linksLeft == 0 ? next : FindChangeablePart(throughTarget, linksLeft - 1);
            }

            reached = next;
        }

        var isRootOnly = ReadStatus(reached) is (Root, var mode) && (mode & OthersWrite) == 0;
        return isRootOnly ? null : reached;
    }

    // Only the owner can replace a file in a sticky folder such as /tmp.
    private static bool LetsOthersReplaceFiles(UnixFileMode folderMode) => (folderMode & OthersWrite) != 0 && !folderMode.HasFlag(UnixFileMode.StickyBit);

    private static (uint Owner, UnixFileMode Mode)? ReadStatus(string path)
    {
        const int WorkingDirectory = -100;
        const int NoFollow = 0x100;
        const int OwnerAt = 20; // The offsets of stx_uid and stx_mode in struct statx.
        const int ModeAt = 28;
        const int TypeModeAndOwner = 0xB; // statx(2)
        Span<byte> status = stackalloc byte[256];
        if (statx(WorkingDirectory, path, NoFollow, TypeModeAndOwner, status) != 0)
        {
            return null;
        }

        return (BinaryPrimitives.ReadUInt32LittleEndian(status[OwnerAt..]), (UnixFileMode)BinaryPrimitives.ReadUInt16LittleEndian(status[ModeAt..]));
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statx(int directory, string path, int flags, uint mask, Span<byte> status);
}
