using System.Runtime.InteropServices;
using Strongroom.Deployment.Disk.Processes;

namespace Strongroom.Deployment.Processes;

/// <summary>
/// The systemd service that runs a DIR. The packages contain the services <c>strongroom</c> for /var/lib/strongroom, and <c>strongroom@NAME</c> for
/// /var/lib/strongroom-NAME.
/// </summary>
public static partial class ServiceUnit
{
    /// <summary>The folder of the service <c>strongroom</c>.</summary>
    public const string Home = "/var/lib/strongroom";

    private const string UnitSuffix = ".service";
    private const int Read = 4;
    private const int Write = 2;
    private const int Enter = 1;

    private static readonly string[] HiddenFolders = ["/home/", "/root/", "/tmp/", "/var/tmp/", "/run/user/"];
    private static readonly string[] ReadOnlyFolders = ["/usr/", "/boot/", "/efi/", "/etc/"];

    /// <summary>The service that can run DIR, even if it is not enabled; null if there is none, or if systemd does not run.</summary>
    public static string? FindInstalled(Layout layout)
    {
        var unit = (layout.Root == Home ? "strongroom" : "strongroom@") + UnitSuffix;
        return SystemdFiles.IsInstalled(unit) ? NameFor(layout.Root) : null;
    }

    /// <summary>Returns the name of a service's user. Null if that user does not exist, so that the service can't start.</summary>
    public static string? FindUser(string service)
    {
        var user = service.Replace('@', '-');
        return UnixUser.FindByName(user) is null ? null : user;
    }

    /// <summary>The service that starts DIR when the machine starts; null if there is none.</summary>
    public static string? FindEnabled(Layout layout) => NameFor(layout.Root) is { } name && SystemdFiles.IsEnabled(name + UnitSuffix) ? name : null;

    /// <summary>The service whose supervisor runs DIR now; null if a command started the supervisor, or if none runs.</summary>
    public static string? FindRunning(Layout layout)
    {
        using var supervisor = ProcessHandle.FindListeningOn(layout.SupervisorSocket);
        return supervisor is null ? null : FindByMainProcess(supervisor.Id);
    }

    /// <summary>The service whose main process has this id. Null if the process is not the main process of a service.</summary>
    public static string? FindByMainProcess(int pid)
    {
        // See systemd.exec(5). Other processes may inherit this variable, but they have another id.
        var isMainProcess = ProcFiles.ReadEnvironment(pid).Contains($"SYSTEMD_EXEC_PID={pid}");
        return isMainProcess ? UnitOf(ProcFiles.ReadControlGroups(pid)) : null;
    }

    /// <summary>Whether the command that runs now belongs to a service, for example as its <c>ExecStop</c>.</summary>
    public static bool ContainsThisProcess(string service) => UnitOf(ProcFiles.ReadOwnControlGroups()) == service;

    /// <summary>Whether the supervisor of DIR can read and write in a folder. Services often can't, because of settings such as ProtectSystem.</summary>
    /// <returns>Also true if no supervisor runs.</returns>
    public static bool CanWrite(Layout layout, string folder) => CanAccess(layout, folder, Read | Write | Enter);

    /// <summary>Whether the supervisor of DIR can read a file. Also true if no supervisor runs.</summary>
    public static bool CanRead(Layout layout, string file) => CanAccess(layout, file, Read);

    /// <summary>Gives the servers readable copies of these files, if the servers run as another user.</summary>
    /// <exception cref="RefusalException">The service can't read one of the files. Nothing is copied then.</exception>
    public static void LendToServers(Layout layout, IReadOnlyCollection<string> files)
    {
        if (files.FirstOrDefault(file => !CanRead(layout, file)) is { } unreadable)
        {
            throw new RefusalException(
                $"Nothing was changed: the service can't read {unreadable}. Its sandbox hides /home and /tmp.",
                "Move the file, for example to /etc/strongroom, and repeat the command."
            );
        }

        foreach (var file in files)
        {
            new LentFiles(layout).Lend(file);
        }
    }

    /// <summary>Returns the name of the service for a DIR. Null if no service can run that folder.</summary>
    internal static string? NameFor(string directory)
    {
        if (directory == Home)
        {
            return "strongroom";
        }

        var name = directory.StartsWith(Home + "-", StringComparison.Ordinal) ? directory[(Home.Length + 1)..] : "";
        return name.Length > 0 && !name.Contains('/') ? "strongroom@" + name : null;
    }

    /// <summary>Returns the folder that contains the file and is hidden by systemd's sandbox, or null.</summary>
    public static string? FindHiddenFolder(string file) => Array.Find(HiddenFolders, hidden => file.StartsWith(hidden, StringComparison.Ordinal));

    /// <summary>Whether systemd's sandbox hides a folder from the service, or makes it read-only.</summary>
    public static bool IsProtected(string folder) =>
        HiddenFolders.Concat(ReadOnlyFolders).Any(parent => (folder + "/").StartsWith(parent, StringComparison.Ordinal));

    private static bool CanAccess(Layout layout, string path, int mode)
    {
        using var supervisor = ProcessHandle.FindListeningOn(layout.SupervisorSocket);

        // This path shows the files as the supervisor sees them (proc(5)).
        return supervisor is null || access($"/proc/{supervisor.Id}/root{path}", mode) == 0;
    }

    // Returns the service's name without ".service", or null. It is the last part of a control group's path.
    private static string? UnitOf(IEnumerable<string> controlGroups) =>
        controlGroups.Select(Path.GetFileName).FirstOrDefault(name => name!.EndsWith(UnitSuffix, StringComparison.Ordinal))?[..^UnitSuffix.Length];

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int access(string path, int mode);
}
