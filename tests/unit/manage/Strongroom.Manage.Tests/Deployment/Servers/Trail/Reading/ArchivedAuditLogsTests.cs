using System.Text;
using Strongroom.Audit.Reading;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Deployment.Servers.Trail.Reading;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Reading;

public sealed class ArchivedAuditLogsTests : IDisposable
{
    private const string First = "segment-00000001.log.gz";
    private const string Second = "segment-00000002.log";

    private readonly TemporaryDirectory _folder = new();
    private readonly AuditArchive _archive = new();
    private readonly LogRepository _store;

    public ArchivedAuditLogsTests() => _store = new(new RegionRecord(1, _folder.Path), new byte[32], "cluster");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Segments_of_each_HSM_are_read_from_their_fullest_pieces_as_far_as_they_are_needed()
    {
        await PutAsync("hsm-a", First, total: 9, (0, "x"));
        await PutAsync("hsm-a", First, total: 5, (0, "abc"), (2, "cde"));
        await PutAsync("hsm-b", Second, total: 0, (0, "fg"), (2, "hi"));
        await PutAsync("trail-a", First, total: 1, (0, "t"));

        await ArchivedAuditLogs.AddRepositoryCopiesAsync(_archive, _store, Cancel);

        Assert.Equal("hsm-a 1 abcde; hsm-b 2 fghi", await ReadAsync(3));
        Assert.Equal("hsm-a 1 abc; hsm-b 2 fg", await ReadAsync(2));
        Assert.Empty(_archive.Certificates);
        Assert.Null(_archive.Unreachable);
    }

    [Fact]
    public async Task Newest_branch_gives_the_certificates_and_an_empty_branch_hides_nothing()
    {
        await PutAsync("hsm-a", "hsm.crt", total: 3, (0, "old"));
        await PutAsync("hsm-a", First, total: 1, (0, "a"));
        await PutAsync("hsm-a.2", "hsm.crt", total: 3, (0, "ne"), (2, "w"));
        using var certificates = new MemoryStream();

        await ArchivedAuditLogs.AddRepositoryCopiesAsync(_archive, _store, Cancel);
        await _archive.Certificates["hsm-a"](certificates, Cancel);

        Assert.Equal("new", Encoding.UTF8.GetString(certificates.ToArray()));
        Assert.Equal("hsm-a 1 a", await ReadAsync(long.MaxValue));
    }

    [Fact]
    public async Task Segment_ends_before_its_first_damaged_piece()
    {
        await PutAsync("hsm-a", First, total: 3, (0, "a"), (1, "b"), (2, "c"));
        await File.WriteAllBytesAsync(_folder[$"logs/cluster/hsm-a/{First}~1~1~3"], new byte[64], Cancel);

        await ArchivedAuditLogs.AddRepositoryCopiesAsync(_archive, _store, Cancel);

        Assert.Equal("hsm-a 1 a", await ReadAsync(long.MaxValue));
    }

    private async Task PutAsync(string source, string file, long total, params (int Offset, string Text)[] pieces)
    {
        await _store.AddFolderAsync([source], isListed: Directory.Exists(_folder[$"logs/cluster/{source}"]), Cancel);
        if (total == 0)
        {
            await _store.AddFolderAsync([source, file], isListed: false, Cancel);
        }

        foreach (var (offset, text) in pieces)
        {
            await _store.PutAsync(source, new(file, offset, text.Length, total), Encoding.UTF8.GetBytes(text), Cancel);
        }
    }

    private async Task<string> ReadAsync(long neededBytes)
    {
        List<string> segments = [];
        foreach (var segment in _archive.Segments)
        {
            using var content = new MemoryStream();
            await segment.CopyAsync(content, neededBytes, Cancel);
            segments.Add($"{segment.Hsm} {segment.Number} {Encoding.UTF8.GetString(content.ToArray())}");
        }

        return string.Join("; ", segments.Order(StringComparer.Ordinal));
    }
}
