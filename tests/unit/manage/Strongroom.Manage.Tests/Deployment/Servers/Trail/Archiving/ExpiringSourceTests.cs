using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Servers.Trail.Archiving;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Archiving;

public sealed class ExpiringSourceTests : IDisposable
{
    private const string Source = "trail-a";

    private readonly TemporaryDirectory _folder = new();
    private readonly LogRepository _store;

    public ExpiringSourceTests() => _store = new(new RegionRecord(1, _folder.Path), new byte[32], "cluster");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Stored => _folder[$"logs/cluster/{Source}"];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("2030-01-05.0001.jsonl.gz", 1, 1, 5)]
    [InlineData("2030-01-05.0001.jsonl.gz", 1, 9, 9)]
    [InlineData("2030-01-05.0001.jsonl", 0, 9, 9)]
    public async Task Part_ends_at_the_later_of_its_day_and_its_last_piece(string file, int total, int written, int end)
    {
        await PutAsync(total, file);
        var piece = Assert.Single(Directory.GetFiles(Stored, "*~*", SearchOption.AllDirectories));
        File.SetLastWriteTimeUtc(piece, new DateTime(2030, 1, written, 12, 0, 0, DateTimeKind.Utc));
        var source = await ListAsync();

        Assert.Single(await source.FindExpiredAsync((_, time) => time.Day == end, Cancel));
    }

    [Fact]
    public async Task New_log_does_not_expire_before_its_first_piece_arrives()
    {
        await _store.AddFolderAsync([Source], isListed: false, Cancel);
        await _store.AddFolderAsync([Source, "segment-00000001.log"], isListed: false, Cancel);
        var (source, now) = (await ListAsync(), new TestClock().Now);

        Assert.Empty(await source.FindExpiredAsync((_, end) => end < now, Cancel));
    }

    [Theory]
    [InlineData("jsonl.gz", "2030-01-01.0001")]
    [InlineData("marks", "")]
    public async Task Expiry_leaves_no_hole_and_keeps_the_last_expired_marks(string ending, string due)
    {
        await PutAsync(1, $"2030-01-01.0001.{ending}", "2030-01-02.0001.jsonl.gz", "2030-01-03.0001.jsonl.gz");
        var source = await ListAsync();

        var expired = await source.FindExpiredAsync((part, _) => part != "2030-01-02.0001", Cancel);

        Assert.Equal(due, string.Join(' ', expired));
    }

    [Fact]
    public async Task Log_that_has_expired_completely_leaves_no_folder()
    {
        await PutAsync(0, "2030-01-01.0001.jsonl", "2030-01-01.0001.marks");
        await PutAsync(1, "hsm-a.crt", "hsm-b.crt");
        var source = await ListAsync();

        await source.DeleteAsync(await source.FindExpiredAsync((_, _) => true, Cancel), Cancel);

        Assert.Empty(Directory.GetFileSystemEntries(_folder["logs/cluster"]));
    }

    [Fact]
    public async Task Sizes_count_only_records_and_Delete_keeps_the_certificates_and_the_newest_expired_marks()
    {
        await PutAsync(1, "hsm-a.crt", "2030-01-03.0001.jsonl.gz");
        await PutAsync(1, "2030-01-01.0001.jsonl.gz", "2030-01-01.0001.marks");
        await PutAsync(1, "2030-01-02.0001.jsonl.gz", "2030-01-02.0001.marks");
        var source = await ListAsync();
        Assert.Equal("1 1 1", string.Join(' ', source.Sizes.Select(size => size.Bytes)));

        await source.DeleteAsync(["2030-01-01.0001", "2030-01-02.0001"], Cancel);

        var (pieces, _) = await _store.ListFilesAsync(Source, Cancel);
        var left = pieces.Select(piece => piece.File).Order(StringComparer.Ordinal);
        Assert.Equal("2030-01-02.0001.marks 2030-01-03.0001.jsonl.gz hsm-a.crt", string.Join(' ', left));
    }

    private Task<ExpiringSource> ListAsync() => ExpiringSource.ListAsync(_store, Source, Cancel);

    private async Task PutAsync(int total, params string[] files)
    {
        await _store.AddFolderAsync([Source], isListed: Directory.Exists(Stored), Cancel);
        foreach (var file in files)
        {
            if (total == 0)
            {
                await _store.AddFolderAsync([Source, file], isListed: false, Cancel);
            }

            await _store.PutAsync(Source, new(file, 0, 1, total), [7], Cancel);
        }
    }
}
