using System.Text;
using Strongroom.Audit;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Trail;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail;

/// <summary>A trail on its way through the repository for backups to another machine.</summary>
public sealed class LogExchangeTests : IDisposable
{
    private const string Source = "trail-a";

    private readonly TemporaryDirectory _folder = new();
    private readonly TrailLog _log;
    private readonly TrailMarker _marker;
    private readonly LogRepository _repository;
    private int _calls;

    public LogExchangeTests()
    {
        _log = new(_folder["own"], long.MaxValue, TimeProvider.System);
        _marker = MarkerOf(_log);
        _repository = new(new RegionRecord(1, Directory.CreateDirectory(_folder["store"]).FullName), new byte[32], "cluster");
    }

    private string Copy => Path.Combine(_folder["copies"], Source);

    private string Stored => Path.Combine(_folder["store"], "logs", "cluster", Source);

    public void Dispose()
    {
        _log.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Copy_follows_the_log_and_keeps_the_fullest_form()
    {
        for (var round = 0; round < 3; round++)
        {
            await CallAsync();
            await ExchangeAsync();
        }

        foreach (var maxBytes in (long[])[long.MaxValue, 1])
        {
            await CallAsync();
            _log.BeginPart();
            await CallAsync();
            var keeping = new TrailKeeping(_log.Folder, _ => false, _ => { });
            keeping.Run(long.MaxValue, CancellationToken.None);
            await ExchangeAsync();
            var (calls, names) = (TrailSearch.All.Read(_log.Folder).ToArray(), NamesIn(_log.Folder).ToArray());
            keeping.Run(maxBytes, CancellationToken.None);
            await ExchangeAsync();

            Assert.Equal(calls, TrailSearch.All.Read(Copy));
            Assert.Equal(names, NamesIn(Copy));
            Assert.Equal(2, Directory.GetDirectories(Stored).Length);
        }

        Assert.DoesNotContain(Directory.GetFiles(Stored), file => file.Contains(".changes.gz", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Copy_survives_a_false_form_and_deletions_in_the_store()
    {
        await CallAsync();
        await ExchangeAsync();
        var part = TrailPart.ListIn(_log.Folder)[0];
        await _repository.PutAsync(Source, new($"{part.Name}.jsonl.gz", 0, 3, 3), [1, 2, 3], CancellationToken.None);
        await FetchAsync();
        Directory.Delete(Stored, recursive: true);
        await FetchAsync();

        Assert.Equal(TrailSearch.All.Read(_log.Folder), TrailSearch.All.Read(Copy));
    }

    [Fact]
    public async Task Changed_piece_is_refused()
    {
        await CallAsync();
        await ExchangeAsync();
        Directory.Delete(Copy, recursive: true);
        var piece = Directory.GetFiles(Stored, "*~*", SearchOption.AllDirectories)[0];
        await File.AppendAllTextAsync(piece, "x", TestContext.Current.CancellationToken);

        Assert.Contains("is damaged", (await Assert.ThrowsAsync<IOException>(FetchAsync)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, false)]
    [InlineData(5, false)]
    [InlineData(0, true)]
    [InlineData(5, true)]
    public async Task Older_disk_neither_continues_nor_replaces_the_stored_log(int calls, bool isCompressed)
    {
        await CallAsync();
        var snapshot = Directory.CreateDirectory(_folder["snapshot"]).FullName;
        Array.ForEach(Directory.GetFiles(_log.Folder), file => File.Copy(file, Path.Combine(snapshot, Path.GetFileName(file))));
        await CallAsync();
        await ExchangeAsync();
        var stored = Directory.GetFiles(Stored, "*", SearchOption.AllDirectories).ToDictionary(file => file, File.ReadAllBytes);

        using var older = new TrailLog(snapshot, long.MaxValue, TimeProvider.System);
        var marker = MarkerOf(older);
        for (var call = 0; call < calls; call++)
        {
            await CallAsync(older, marker);
        }

        if (isCompressed)
        {
            older.BeginPart();
            await CallAsync(older, marker);
            new TrailKeeping(snapshot, _ => false, _ => { }).Run(long.MaxValue, CancellationToken.None);
        }

        for (var restart = 0; restart < 2; restart++)
        {
            await new LogShipper(_repository, Source).RunAsync(LocalLogs.ListCallFiles(snapshot), _ => false, CancellationToken.None);
        }

        Assert.Equal(stored, Directory.GetFiles(Stored, "*", SearchOption.AllDirectories).ToDictionary(file => file, File.ReadAllBytes));
        Assert.Equal([Source, $"{Source}.2"], (await _repository.ListSourcesAsync(CancellationToken.None)).Order(StringComparer.Ordinal));
        await new LogFetcher(_repository, _folder["copies"]).FetchAsync($"{Source}.2", CancellationToken.None);
        Assert.Equal(TrailSearch.All.Read(snapshot), TrailSearch.All.Read($"{Copy}.2"));
    }

    private static TrailMarker MarkerOf(TrailLog log)
    {
        var signature = new MarkSignature(default, "hsm-a", new AuditHead("cluster", Source, 0, 1, default, DateTimeOffset.UnixEpoch, new byte[1]));
        return new(log, (_, _) => Task.FromResult<MarkSignature?>(signature), TimeProvider.System) { Writer = () => ("a", "") };
    }

    private static IEnumerable<string?> NamesIn(string folder) => Directory.GetFiles(folder).Select(Path.GetFileName).Order(StringComparer.Ordinal);

    private Task CallAsync() => CallAsync(_log, _marker);

    private Task CallAsync(TrailLog log, TrailMarker marker)
    {
        var line = Encoding.UTF8.GetBytes($$"""{"call":{{++_calls}},"readOnly":{{(_calls % 2 == 0 ? "true" : "false")}}}""");
        log.Append(line, [line.Length]);
        return marker.RunAsync(isLast: true, CancellationToken.None);
    }

    // A new shipper each time stands for a restart.
    private async Task ExchangeAsync()
    {
        await new LogShipper(_repository, Source).RunAsync(LocalLogs.ListCallFiles(_log.Folder), _ => false, CancellationToken.None);
        await FetchAsync();
    }

    private async Task FetchAsync() => await new LogFetcher(_repository, _folder["copies"]).FetchAsync(Source, CancellationToken.None);
}
