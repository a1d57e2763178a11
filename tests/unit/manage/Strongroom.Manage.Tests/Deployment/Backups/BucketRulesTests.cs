using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;

namespace Strongroom.Manage.Tests.Deployment.Backups;

/// <summary>Notices, repeated uploads and batches in a bucket without versions, such as R2.</summary>
public sealed class BucketRulesTests : IAsyncLifetime
{
    private readonly TemporaryDirectory _folder = new();
    private readonly TestBucket _bucket = new();
    private ScriptedServer _server = null!;
    private IBackupRepository _repository = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        var credentials = Path.Combine(_folder.Path, "credentials");
        await File.WriteAllTextAsync(credentials, "[default]\naws_access_key_id = id\naws_secret_access_key = secret\n", Cancel);
        _server = await ScriptedServer.StartAsync(_bucket.AnswerAsync);
        _repository = BackupRepositories.Open(
            new RegionRecord(RegionRecord.CurrentFormat, "s3://bucket/p") { S3Endpoint = _server.Url.ToString(), Credentials = credentials }
        );
    }

    public async ValueTask DisposeAsync()
    {
        _repository.Dispose();
        await _server.DisposeAsync();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("", Notices.Deleting)]
    [InlineData("can't delete", Notices.Deleting)]
    [InlineData("locks", Notices.Deleting)]
    [InlineData("locks", Notices.Replaced)]
    [InlineData("locks", ".expiring")]
    public async Task Notice_can_be_announced_and_withdrawn_repeatedly(string fault, string ending)
    {
        _bucket.Fault = fault;
        foreach (var announces in (bool[])[true, false, false, true, true, false, true])
        {
            await (announces ? _repository.AnnounceAsync("a" + ending, Cancel) : _repository.WithdrawAsync("a" + ending, Cancel));
            Assert.Equal(announces, (await _repository.ListByNameAsync(Cancel)).HasNotice("a" + ending));
        }

        // The lock has ended.
        _bucket.Fault = "";
        await _repository.WithdrawAsync("a" + ending, Cancel);
        Assert.False((await _repository.ListByNameAsync(Cancel)).HasNotice("a" + ending));
    }

    [Theory]
    [InlineData("a.backup~x")]
    [InlineData("a.json~x")]
    public void Successor_replaces_no_backup_and_no_manifest(string name) =>
        Assert.Equal(name, Assert.Single(Notices.KeepNewestNotices([new(name, 0, default)])).Name);

    [Fact]
    public async Task Locked_file_can_be_uploaded_again_but_not_changed_or_deleted()
    {
        _bucket.Fault = "locks";
        await _repository.UploadAsync("a", [1], Cancel);
        await _repository.UploadAsync("a", [1], Cancel);
        await Assert.ThrowsAsync<OverwriteRefusedException>(() => _repository.UploadAsync("a", [2], Cancel));
        Assert.True((await Assert.ThrowsAsync<DeletionRefusedException>(() => _repository.DeleteAsync("a", Cancel))).IsLocked);
    }

    [Theory]
    [InlineData("", 2500, 0, 12)]
    [InlineData("", 1, 0, 2)]
    [InlineData("refuses batches", 5, 0, 12)]
    [InlineData("locks", 2500, 2500, 3)]
    [InlineData("can't delete", 2500, 2500, 3)]
    public async Task Many_files_are_deleted_with_few_requests(string fault, int files, int left, int requests)
    {
        _bucket.Fault = fault;

        var refusal = await Record.ExceptionAsync(() => _repository.DeleteAllAsync(Fill(files), Cancel));

        Assert.Equal(left > 0 ? typeof(DeletionRefusedException) : null, refusal?.GetType());
        Assert.Equal((left, requests), (_bucket.Objects.Count, _bucket.Requests));
    }

    [Fact]
    public async Task File_that_a_batch_keeps_is_deleted_alone()
    {
        _bucket.Withheld = "p/2";
        await _repository.DeleteAllAsync(Fill(5), Cancel);
        Assert.Equal((0, 6), (_bucket.Objects.Count, _bucket.Requests));
    }

    private string[] Fill(int files)
    {
        string[] names = [.. Enumerable.Range(0, files).Select(number => $"{number}")];
        Array.ForEach(names, name => _bucket.Objects["p/" + name] = []);
        return names;
    }
}
