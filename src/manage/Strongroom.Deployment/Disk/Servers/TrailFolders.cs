using Strongroom.Audit;
using Strongroom.Kms;
using Strongroom.Trail;

namespace Strongroom.Deployment.Disk.Servers;

/// <summary>Where a machine has logs of calls, and for how long.</summary>
public sealed class TrailFolders(Layout layout)
{
    internal const int DefaultGigabytes = 16;

    // Until 0.5.0 only the KMS had a log. Programs that read it there find a link.
    private readonly string _formerFolder = KmsSetup.TrailIn(new KmsFiles(layout).Folder);

    /// <summary>Where the servers write the log.</summary>
    public string WriteFolder => Path.Combine(layout.Root, "trail");

    /// <summary>This machine's log.</summary>
    public string LocalLog => !Directory.Exists(WriteFolder) && Directory.Exists(_formerFolder) ? _formerFolder : WriteFolder;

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

    /// <summary>Moves an older release's log to DIR/trail, or links to it if that fails. Returns DIR/trail.</summary>
    public string Prepare()
    {
        if (!Path.Exists(WriteFolder) && Directory.Exists(_formerFolder))
        {
            try
            {
                if (new DirectoryInfo(_formerFolder).LinkTarget is not null)
                {
                    throw new IOException("It is on another disk."); // caught below, like a failed move
                }

                Directory.Move(_formerFolder, WriteFolder);
            }
            catch (IOException)
            {
                Directory.CreateSymbolicLink(WriteFolder, Path.GetRelativePath(layout.Root, _formerFolder));
            }

            DiskSync.Directory(layout.Root);
        }

        return WriteFolder;
    }

    /// <summary>Links DIR/kms/trail to DIR/trail, for programs that read the log at its former place.</summary>
    public void LinkFormerFolder()
    {
        if (File.Exists(layout.KmsFile) && Directory.Exists(WriteFolder) && !Path.Exists(_formerFolder))
        {
            Directory.CreateSymbolicLink(_formerFolder, "../trail");
        }
    }
}
