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

        var record = VersionedFile.Read(path, ApiJson.Default.ApiRecord);
        if (record is not { Clusters: not null, Backups: not null, Format: ApiRecord.CurrentFormat })
        {
            throw VersionedFile.Unusable(path, record?.Format, ApiRecord.CurrentFormat);
        }

        return record;
    }

    public void Write(ApiRecord record) => PrivateFile.WriteJson(layout.ApiFile, record, ApiJson.Default.ApiRecord);

    /// <summary>Returns the accounts of an endpoint that a restore has replaced. Returns null if there is no such list.</summary>
    public string[]? ReadReplacedAccounts() => File.Exists(layout.ReplacedAccountsFile) ? File.ReadAllLines(layout.ReplacedAccountsFile) : null;

    public void WriteReplacedAccounts(IEnumerable<string> accounts) => PrivateFile.Write(layout.ReplacedAccountsFile, string.Join('\n', accounts) + "\n");

    public void DeleteReplacedAccounts() => File.Delete(layout.ReplacedAccountsFile);
}
