using System.Text.Json;
using Strongroom.Deployment.Hsms.Pool;

namespace Strongroom.Deployment.Disk.Hsms;

/// <summary>Reads and changes hosts.json.</summary>
internal sealed class PoolFile(Layout layout)
{
    private string RecordFile => Path.Combine(layout.Root, "hosts.json");

    /// <exception cref="RefusalException">hosts.json can't be read.</exception>
    public PoolRecord Read()
    {
        try
        {
            return !File.Exists(RecordFile)
                ? PoolRecord.Empty
                : SavedJson.Read(RecordFile, PoolJson.Default.PoolRecord) switch
                {
                    { Format: PoolRecord.CurrentFormat, Hosts: not null, Hsms: not null } record => record,
                    { Format: > PoolRecord.CurrentFormat } record => throw new RefusalException(
                        $"{RecordFile} has format {record.Format}; this version knows {PoolRecord.CurrentFormat}.",
                        Problem.NewerFormat
                    ),
                    _ => throw new RefusalException($"{RecordFile} is incomplete."),
                };
        }
        catch (JsonException error)
        {
            throw new RefusalException($"{RecordFile} can't be read: {error.Message}", inner: error);
        }
    }

    public void Change(Func<PoolRecord, PoolRecord> change)
    {
        layout.Create();
        using var alone = FileLock.Take(RecordFile + ".lock");
        var changed = change(Read());
        PrivateFile.Write(RecordFile, JsonSerializer.Serialize(changed, PoolJson.Default.PoolRecord) + "\n");
    }
}
