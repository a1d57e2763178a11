using System.Text.Json;
using Strongroom.Deployment.Backups.Catalog;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>DIR/cloudhsm-api.json, and the list of replaced accounts whose entries need a new owner.</summary>
internal sealed class ApiRecordFile(Layout layout)
{
    private const long MaxFileLength = 64 << 20;

    /// <summary>Makes this process the only writer.</summary>
    public IDisposable Lock()
    {
        Directory.CreateDirectory(layout.Root);
        try
        {
            return new FileStream(layout.ApiFile + ".lock", FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException error)
        {
            throw new RefusalException(
                $"{layout.ApiFile} could not be locked; another process may serve the CloudHSM API of {layout.Root}: {error.Message}",
                inner: error
            );
        }
    }

    public ApiRecord Read()
    {
        var path = layout.ApiFile;
        if (!File.Exists(path))
        {
            return ApiRecord.Empty;
        }

        if (new FileInfo(path).Length > MaxFileLength)
        {
            throw new RefusalException($"{path} is larger than {MaxFileLength} bytes; it was not written by strongroom.");
        }

        try
        {
            var record = SavedJson.Read(path, ApiJson.Default.ApiRecord);
            return record switch
            {
                { Clusters: not null, Backups: not null, Format: ApiRecord.CurrentFormat } => record,
                { Format: > ApiRecord.CurrentFormat } => throw new RefusalException(
                    $"{path} has format {record.Format}; this version knows {ApiRecord.CurrentFormat}.",
                    Problem.NewerFormat
                ),
                _ => throw new RefusalException($"{path} is incomplete."),
            };
        }
        catch (JsonException error)
        {
            throw new RefusalException($"{path} can't be read: {error.Message}", inner: error);
        }
    }

    public void Write(ApiRecord record) => PrivateFile.Write(layout.ApiFile, JsonSerializer.Serialize(record, ApiJson.Default.ApiRecord) + "\n");

    /// <summary>Returns the accounts of an endpoint that a restore has replaced. Returns null if there is no such list.</summary>
    public string[]? ReadReplacedAccounts() => File.Exists(layout.ReplacedAccountsFile) ? File.ReadAllLines(layout.ReplacedAccountsFile) : null;

    public void WriteReplacedAccounts(IEnumerable<string> accounts) => PrivateFile.Write(layout.ReplacedAccountsFile, string.Join('\n', accounts) + "\n");

    public void DeleteReplacedAccounts() => File.Delete(layout.ReplacedAccountsFile);
}
