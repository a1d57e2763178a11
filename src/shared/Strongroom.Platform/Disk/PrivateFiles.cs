using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace Strongroom.Files;

/// <summary>Creates files and directories that other users can't open, not even for a moment. Existing ones keep their permissions.</summary>
/// <remarks>In a <see cref="SharedFolder"/>, both of its users can open them.</remarks>
public static class PrivateFiles
{
    /// <summary>Opens a file for writing.</summary>
    /// <param name="mode">The mode of a new file. On Windows, the file gets an ACL for this user, and for administrators if the group may read.</param>
    public static FileStream Open(string path, FileStreamOptions options, UnixFileMode mode)
    {
        ArgumentNullException.ThrowIfNull(options);
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = SharedFolder.ModeOf(path, mode);
            return new FileStream(path, options);
        }

        var acl = RestrictToOwner(new FileSecurity(), InheritanceFlags.None);
        if (mode.HasFlag(UnixFileMode.GroupRead))
        {
            acl.AddAccessRule(new(new SecurityIdentifier(WellKnownSidType.BuiltinAdministratorsSid, null), FileSystemRights.Modify, AccessControlType.Allow));
        }

        var rights = options.Access == FileAccess.Write ? FileSystemRights.Write : FileSystemRights.Read | FileSystemRights.Write;

        // FileInfo.Create needs a buffer size of 1, not 0, to turn buffering off.
        var file = new FileInfo(path).Create(options.Mode, rights, options.Share, Math.Max(options.BufferSize, 1), options.Options, acl);
        if (options.Mode == FileMode.Append && file.CanSeek)
        {
            file.Seek(0, SeekOrigin.End);
        }

        return file;
    }

    /// <summary>Creates a directory that only this user can open.</summary>
    public static void CreateDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            RestrictToOwner(new DirectorySecurity(), InheritanceFlags.ContainerInherit | InheritanceFlags.ObjectInherit).CreateDirectory(path);
        }
        else
        {
            Directory.CreateDirectory(path, SharedFolder.ModeOf(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute));
        }
    }

    [SupportedOSPlatform("windows")]
    private static T RestrictToOwner<T>(T acl, InheritanceFlags inheritance)
        where T : FileSystemSecurity
    {
        using var identity = WindowsIdentity.GetCurrent();
        acl.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        acl.AddAccessRule(new(identity.User!, FileSystemRights.FullControl, inheritance, PropagationFlags.None, AccessControlType.Allow));
        return acl;
    }
}
