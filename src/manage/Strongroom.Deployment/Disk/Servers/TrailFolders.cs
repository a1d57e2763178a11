using Strongroom.Audit;
using Strongroom.Trail;

namespace Strongroom.Deployment.Disk.Servers;

/// <summary>Where a machine has logs of calls, and for how long.</summary>
public sealed class TrailFolders(Layout layout)
{
    internal const int DefaultGigabytes = 16;

    /// <summary>This machine's log.</summary>
    public string LocalLog => Path.Combine(layout.Root, "trail");

    /// <summary>The unsigned log that the console had until 0.5.0.</summary>
    public string OldConsoleLog => Path.Combine(layout.Root, "console", "trail");

    /// <summary>Has a folder for each log that was fetched from the backup repository.</summary>
    public string Copies => Path.Combine(layout.Root, "other-logs");

    /// <summary>The events of commands, until the servers have added them to the log.</summary>
    public string Commands => Path.Combine(layout.Root, "commands");

    /// <summary>The retention in kms.json. Under a quorum, a longer one can be in effect.</summary>
    /// <remarks>The same applies to <see cref="MaxBytes"/>.</remarks>
    public TimeSpan Retention => TimeSpan.FromDays(new KmsFiles(layout).Read()?.TrailDays ?? TrailKeeping.DefaultDays);

    public long MaxBytes => (long)(new KmsFiles(layout).Read()?.TrailGigabytes ?? DefaultGigabytes) << 30;

    /// <summary>False after DIR was removed.</summary>
    internal bool HasDeployment => File.Exists(layout.DeploymentFile);

    /// <summary>Returns the folders of all logs of calls. This machine's log is first.</summary>
    internal string[] ListLogs()
    {
        var copies = IfPresent.ListFolders(Copies, TrailLink.IdPrefix + "*");
        string[] ofConsole = Directory.Exists(OldConsoleLog) ? [OldConsoleLog] : [];
        return [LocalLog, .. copies.Order(StringComparer.Ordinal), .. ofConsole];
    }
}
