using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace Strongroom.Files;

/// <summary>
/// Folders that two users share through an ACL, see acl(5). New files inherit the ACL, but their mode's group bits limit it. So code that creates a private
/// file in such a folder must take the mode from <see cref="ModeOf"/>.
/// </summary>
public static partial class SharedFolder
{
    private const string AccessAcl = "system.posix_acl_access";
    private const string DefaultAcl = "system.posix_acl_default";
    private const int NotPermitted = 1;
    private const int Missing = 2;
    private const int Denied = 13;
    private const int NotSupported = 95; // errno(3)
    private const int HeaderLength = 4;
    private const int EntryLength = 8;
    private const int AclLength = HeaderLength + (7 * EntryLength);
    private const ushort Read = 4;
    private const ushort Write = 2;
    private const ushort Enter = 1;
    private const UnixFileMode OwnerBits = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>Returns the mode for a new file or folder. In a shared folder, both users get the owner's rights.</summary>
    public static UnixFileMode ModeOf(string path, UnixFileMode mode) =>
        OperatingSystem.IsLinux() && Path.GetDirectoryName(Path.GetFullPath(path)) is { } folder && HasSharingAcl(folder, DefaultAcl)
            ? mode | (UnixFileMode)((int)(mode & OwnerBits) >> 3) // copies the owner's bits to the group bits (ACL mask)
            : mode;

    /// <summary>Whether the file or folder has an ACL of <see cref="Share"/>.</summary>
    public static bool IsShared(string path) => OperatingSystem.IsLinux() && HasSharingAcl(path, AccessAcl);

    /// <summary>Whether the folder's file system has ACLs.</summary>
    public static bool CanShare(string folder) => getxattr(folder, AccessAcl, [], 0) >= 0 || Marshal.GetLastPInvokeError() != NotSupported;

    /// <summary>Shares a folder and its contents. Skips links, and entries that belong to other users.</summary>
    /// <param name="owner">The id of the user who can read and write.</param>
    /// <param name="guest">The id of the other user.</param>
    /// <exception cref="IOException">The file system has refused an ACL.</exception>
    public static void Share(string folder, uint owner, uint guest, bool canWrite)
    {
        var rights = (ushort)(canWrite ? Read | Write : Read);
        ShareTree(new DirectoryInfo(folder), EncodeAcl(owner, guest, rights, Enter), EncodeAcl(owner, guest, rights, enter: 0));
    }

    /// <summary>Lets a guest read one file, or pass through one folder without listing it. Nothing inherits this right.</summary>
    /// <exception cref="IOException">The file system has refused the ACL.</exception>
    public static void Admit(string path, uint owner, uint guest) =>
        SetAcl(path, AccessAcl, Directory.Exists(path) ? EncodeAcl(owner, guest, rights: 0, Enter) : EncodeAcl(owner, guest, Read, enter: 0));

    // Sets the folder's own ACL last, so that the guest can't enter it before all its files are shared.
    private static void ShareTree(DirectoryInfo folder, byte[] folderAcl, byte[] fileAcl)
    {
        SetAcl(folder.FullName, DefaultAcl, folderAcl);
        foreach (var entry in ListOrEmpty(folder).Where(entry => entry.LinkTarget is null))
        {
            if (entry is DirectoryInfo subfolder)
            {
                ShareTree(subfolder, folderAcl, fileAcl);
            }
            else
            {
                SetAcl(entry.FullName, AccessAcl, fileAcl);
            }
        }

        SetAcl(folder.FullName, AccessAcl, folderAcl);
    }

    private static FileSystemInfo[] ListOrEmpty(DirectoryInfo folder)
    {
        try
        {
            return folder.GetFileSystemInfos();
        }
        catch (Exception unreadable) when (unreadable is DirectoryNotFoundException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private static void SetAcl(string path, string name, byte[] acl)
    {
        Span<byte> current = stackalloc byte[AclLength];
        var isSet = getxattr(path, name, current, AclLength) == AclLength && current.SequenceEqual(acl);
        if (isSet || setxattr(path, name, acl, AclLength, 0) == 0)
        {
            return;
        }

        var error = Marshal.GetLastPInvokeError();
        if (error is not (NotPermitted or Missing or Denied)) // Other users' files and deleted files are skipped.
        {
            throw new IOException($"Cannot set the ACL of {path}: {Marshal.GetPInvokeErrorMessage(error)}");
        }
    }

    // Recognizes our ACL by its two entries for groups, because chmod changes the other entries.
    private static bool HasSharingAcl(string path, string name)
    {
        Span<byte> acl = stackalloc byte[AclLength];
        var groupEntries = (HeaderLength + (3 * EntryLength))..(HeaderLength + (5 * EntryLength));
        var expected = EncodeAcl(owner: 0, guest: 0, rights: 0, enter: 0).AsSpan(groupEntries);
        return getxattr(path, name, acl, AclLength) == AclLength && acl[groupEntries].SequenceEqual(expected);
    }

    // Encodes an ACL as in linux/posix_acl_xattr.h. Each entry has a tag, rights and an id.
    private static byte[] EncodeAcl(uint owner, uint guest, ushort rights, ushort enter)
    {
        const uint NoId = uint.MaxValue;
        var ownerRights = Read | Write | enter;
        (ushort Tag, int Rights, uint Id)[] users = [(0x02, ownerRights, owner), (0x02, rights | enter, guest)];
        (ushort Tag, int Rights, uint Id)[] entries =
        [
            (0x01, ownerRights, NoId), // ACL_USER_OBJ
            .. users.OrderBy(user => user.Id), // ACL_USER
            (0x04, 0, NoId), // ACL_GROUP_OBJ
            (0x08, 0, 0), // ACL_GROUP: nothing for root's group. This tells our ACL from one that a person has set.
            (0x10, ownerRights, NoId), // ACL_MASK
            (0x20, 0, NoId), // ACL_OTHER
        ];
        var acl = new byte[AclLength];
        acl[0] = 2; // the version
        foreach (var (index, entry) in entries.Index())
        {
            var entryBytes = acl.AsSpan(HeaderLength + (EntryLength * index));
            BinaryPrimitives.WriteUInt16LittleEndian(entryBytes, entry.Tag);
            BinaryPrimitives.WriteUInt16LittleEndian(entryBytes[2..], (ushort)entry.Rights);
            BinaryPrimitives.WriteUInt32LittleEndian(entryBytes[4..], entry.Id);
        }

        return acl;
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint getxattr(string path, string name, Span<byte> value, nuint size);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int setxattr(string path, string name, ReadOnlySpan<byte> value, nuint size, int flags);
}
