using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace Strongroom.CloudHsmCli.Configuration;

/// <summary>
/// Keeps ordinary users from changing the machine's configuration, which decides where passwords are sent. By default, every user can create
/// files and folders anywhere in %ProgramData%, and then owns them.
/// </summary>
[SupportedOSPlatform("windows")]
internal static class WindowsDataFolder
{
    // Nothing is inherited. SYSTEM and administrators have full control, and users can read.
    private const string Acl = "D:P(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)(A;OICI;FRFX;;;BU)";

    private const FileSystemRights ReplaceRights =
        FileSystemRights.Delete | FileSystemRights.DeleteSubdirectoriesAndFiles | FileSystemRights.ChangePermissions | FileSystemRights.TakeOwnership;
    private const FileSystemRights ChangeRights = ReplaceRights | FileSystemRights.WriteData | FileSystemRights.AppendData;

    /// <summary>Creates the data folder, or takes write access to it away from other users.</summary>
    /// <param name="file">The file that will be written. If it is outside the data folder, nothing is done.</param>
    public static void Prepare(string file)
    {
        var folder = new DirectoryInfo(DefaultPaths.DataFolder);
        if (!IsIn(folder, file))
        {
            return;
        }

        using var identity = WindowsIdentity.GetCurrent();
        if (!new WindowsPrincipal(identity).IsInRole(WindowsBuiltInRole.Administrator))
        {
            throw new CommandRefusedException($"Only administrators can change {file}. Run this program as administrator, or use --config-file PATH");
        }

        // Leave the parent folder's ACL unchanged, because it decides who can write logs.
        folder.Parent!.Create();
        CheckWithParents(folder.Parent, ReplaceRights);
        var acl = new DirectorySecurity();
        acl.SetSecurityDescriptorSddlForm(Acl, AccessControlSections.Access);
        folder.Create(acl);
        var hasTrustedOwner = FindUntrustedUser(folder, rights: 0) is null;
        var needsNewAcl = hasTrustedOwner && FindUntrustedUser(folder, ChangeRights) is not null;
        if (needsNewAcl)
        {
            folder.SetAccessControl(acl);
        }

        CheckWithParents(folder, ChangeRights);
        foreach (var entry in folder.EnumerateFiles("*.cfg"))
        {
            Check(entry.FullName);
        }
    }

    /// <summary>Refuses a file in %ProgramData%\Amazon\CloudHSM that another ordinary user can change or replace.</summary>
    public static void Check(string file)
    {
        if (File.Exists(file) && IsIn(Directory.GetParent(DefaultPaths.DataFolder)!, file))
        {
            CheckWithParents(new FileInfo(file), ChangeRights);
        }
    }

    private static bool IsIn(DirectoryInfo folder, string file) =>
        Path.GetFullPath(file).StartsWith(folder.FullName + '\\', StringComparison.OrdinalIgnoreCase);

    private static void CheckWithParents(FileSystemInfo entry, FileSystemRights rights)
    {
        var programData = new DirectoryInfo(Environment.GetFolderPath(Environment.SpecialFolder.CommonApplicationData));
        while (IsIn(programData, entry.FullName))
        {
            if (FindUntrustedUser(entry, rights) is { } user)
            {
                throw new CommandRefusedException(
                    $"{entry.FullName} is not trusted, because {user} owns it or can change it. Check its content. Then run as administrator: "
                        + $"takeown /a /f \"{entry.FullName}\" and icacls \"{entry.FullName}\" /reset"
                );
            }

            entry = Directory.GetParent(entry.FullName)!;
            rights = ReplaceRights; // Others may add files to a parent, but must not be able to replace its entries.
        }
    }

    // Finds an untrusted user who owns the entry or has one of these rights. Null if there is none.
    private static SecurityIdentifier? FindUntrustedUser(FileSystemInfo entry, FileSystemRights rights)
    {
        using var identity = WindowsIdentity.GetCurrent();
        FileSystemSecurity acl = entry is DirectoryInfo folder ? folder.GetAccessControl() : ((FileInfo)entry).GetAccessControl();
        SecurityIdentifier?[] trusted = [identity.User, new(WellKnownSidType.LocalSystemSid, null), new(WellKnownSidType.BuiltinAdministratorsSid, null)];
        var grantees = acl.GetAccessRules(includeExplicit: true, includeInherited: true, typeof(SecurityIdentifier))
            .Cast<FileSystemAccessRule>()
            .Where(rule => rule.AccessControlType == AccessControlType.Allow && !rule.PropagationFlags.HasFlag(PropagationFlags.InheritOnly))
            .Where(rule => (rule.FileSystemRights & rights) != 0)
            .Select(rule => rule.IdentityReference);
        var owner = acl.GetOwner(typeof(SecurityIdentifier));
        return grantees.Prepend(owner).OfType<SecurityIdentifier>().Except(trusted).FirstOrDefault();
    }
}
