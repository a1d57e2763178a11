using System.Text.Json;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Endpoint;

namespace Strongroom.Deployment.Api.Records;

/// <summary>
/// cloudhsm-api.json. Each change replaces the whole file, and is durable before the API answers. So after a crash, the next process knows everything that the
/// API has promised. Only one process at a time can have the file open.
/// </summary>
public sealed class ApiFile : IDisposable
{
    private const long MaxFileLength = 64 << 20;

    private readonly string _path;
    private readonly DeploymentRecords _shared;
    private readonly FileStream _held;

    // Held during a change, so that changes happen one after the other. Readers need no lock: they read the current record, which is replaced as a whole.
    private readonly Lock _changing = new();
    private volatile ApiRecord _current;

    private ApiFile(Layout layout, FileStream held, ApiRecord current) =>
        (_path, _shared, _held, _current) = (layout.ApiFile, new EndpointFiles(layout).Records, held, current);

    public ApiRecord Current => _current;

    /// <summary>Whether <see cref="ChangeSettings"/> would commit settings that only this machine has, for example after an upgrade.</summary>
    public bool HasUnsharedSettings => ClusterChoices.Unshared(_current).Any() && ReadShared() is not null;

    /// <exception cref="DeploymentException">Another process has the file open, or it can't be read.</exception>
    public static ApiFile Open(Layout layout)
    {
        Directory.CreateDirectory(layout.Root);
        var held = Hold(layout);
        try
        {
            return new ApiFile(layout, held, Read(layout.ApiFile));
        }
        catch
        {
            held.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Replaces the record by the result of <paramref name="change"/>, which can refuse the change by throwing. If it returns the same record, nothing is
    /// written.
    /// </summary>
    /// <returns>The new record.</returns>
    public ApiRecord Change(Func<ApiRecord, ApiRecord> change)
    {
        lock (_changing)
        {
            var changed = change(_current);
            if (!ReferenceEquals(changed, _current))
            {
                PrivateFile.Write(_path, JsonSerializer.Serialize(changed, ApiJson.Default.ApiRecord) + "\n");
                _current = changed;
            }

            return changed;
        }
    }

    /// <summary>Like <see cref="Change"/>, but first commits the clusters' types, retentions and tags for all machines.</summary>
    /// <param name="change">May run several times.</param>
    /// <exception cref="IdentityException">The change was not committed, or it is not known whether it was.</exception>
    public ApiRecord ChangeSettings(Func<ApiRecord, ApiRecord> change) =>
        Change(record =>
        {
            if (_shared.Local.Revision == 0)
            {
                return ClusterChoices.MarkChanged(record, change(record));
            }

            var changed = record;
            _shared.Change(shared =>
            {
                var joined = ClusterChoices.Join(record, shared);
                (changed, shared) = ClusterChoices.Share(ClusterChoices.MarkChanged(joined, change(joined)), shared);
                return shared;
            });
            return changed;
        });

    /// <summary>Copies the settings that other machines have changed.</summary>
    public void FollowSettings()
    {
        if (_current is var current && !ReferenceEquals(Follow(current), current))
        {
            Change(Follow);
        }

        ApiRecord Follow(ApiRecord record) => ReadShared() is { } shared ? ClusterChoices.Follow(record, shared) : record;
    }

    public void Dispose() => _held.Dispose();

    // Null until a KMS has imported this machine's records. Backups must go on while the copy is damaged.
    private RecordSet? ReadShared()
    {
        try
        {
            return _shared.Local.Revision > 0 ? _shared.Read() : null;
        }
        catch (IdentityException)
        {
            return null;
        }
    }

    private static FileStream Hold(Layout layout)
    {
        try
        {
            return new FileStream(layout.ApiFile + ".lock", FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException error)
        {
            throw new DeploymentException(
                $"{layout.ApiFile} could not be locked; another process may serve the CloudHSM API of {layout.Root}: {error.Message}",
                inner: error
            );
        }
    }

    /// <summary>Reads the current record without opening the file for changes. Another process may have it open.</summary>
    public static ApiRecord ReadFrom(Layout layout) => Read(layout.ApiFile);

    private static ApiRecord Read(string path)
    {
        if (!File.Exists(path))
        {
            return ApiRecord.Empty;
        }

        if (new FileInfo(path).Length > MaxFileLength)
        {
            throw new DeploymentException($"{path} is larger than {MaxFileLength} bytes; it was not written by strongroom.");
        }

        try
        {
            var record = SavedJson.Read(path, ApiJson.Default.ApiRecord);
            return record switch
            {
                { Clusters: not null, Backups: not null, Format: ApiRecord.CurrentFormat } => record,
                { Format: > ApiRecord.CurrentFormat } => throw new DeploymentException(
                    $"{path} has format {record.Format}; this version knows {ApiRecord.CurrentFormat}.",
                    Problem.NewerFormat
                ),
                _ => throw new DeploymentException($"{path} is incomplete."),
            };
        }
        catch (JsonException error)
        {
            throw new DeploymentException($"{path} can't be read: {error.Message}", inner: error);
        }
    }
}
