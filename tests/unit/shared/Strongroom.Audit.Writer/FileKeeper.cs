using Strongroom.Hsm.Audit;

namespace Strongroom.Audit.Writer;

/// <summary>Stores heads in a file beside the log, in place of a cluster's store. The file is on a separate disk and always fsynced.</summary>
public sealed class FileKeeper(string path) : IAuditHeadKeeper
{
    public AuditHead? Newest => File.Exists(path) ? AuditHead.FromJson(File.ReadAllText(path)) : null;

    public Task KeepAsync(AuditHead head, CancellationToken cancel)
    {
        using (var file = new FileStream(path + ".tmp", FileMode.Create, FileAccess.Write))
        {
            file.Write(System.Text.Encoding.UTF8.GetBytes(head.ToJson()));
            file.Flush();
            Strongroom.Files.DiskSync.File(file.SafeFileHandle, path);
        }

        File.Move(path + ".tmp", path, overwrite: true);
        return Task.CompletedTask;
    }
}
