using Strongroom.Deployment.Hsms.Pool;

namespace Strongroom.Deployment.Disk.Hsms;

/// <summary>Reads and changes hosts.json.</summary>
internal sealed class PoolFile(Layout layout)
{
    private string RecordFile => Path.Combine(layout.Root, "hosts.json");

    /// <exception cref="RefusalException">hosts.json can't be read.</exception>
    public PoolRecord Read()
    {
        var record = File.Exists(RecordFile) ? VersionedFile.Read(RecordFile, PoolJson.Default.PoolRecord) : PoolRecord.Empty;
        if (record is not { Format: PoolRecord.CurrentFormat, Hosts: not null, Hsms: not null })
        {
            throw VersionedFile.Unusable(RecordFile, record?.Format, PoolRecord.CurrentFormat);
        }

        return record;
    }

    public void Change(Func<PoolRecord, PoolRecord> change)
    {
        layout.Create();
        using var heldLock = FileLock.Take(RecordFile + ".lock");
        PrivateFile.WriteJson(RecordFile, change(Read()), PoolJson.Default.PoolRecord);
    }
}
