using System.Text;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Manage.Tests.Deployment.Backups;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Reading;

/// <summary>Reads and copies a log in the repository. Each finished file contains its own name.</summary>
public sealed class ArchivedLogTests : IDisposable
{
    private const string Source = "trail-a";
    private const string First = "2026-03-01.0001";
    private const string Second = "2026-03-02.0001";
    private const string Third = "2026-03-03.0001";

    private readonly TemporaryDirectory _folder = new();
    private LogRepository _store;

    public ArchivedLogTests()
    {
        FolderRepository.Mark(_folder["store"]);
        _store = new(new RegionRecord(1, _folder["store"]), new byte[32], "cluster");
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Copy => _folder[$"copies/{Source}"];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Listing_has_only_whole_files_and_growing_ones_that_are_not_replaced()
    {
        await FinishAsync("a.jsonl.gz", "b.marks");
        await _store.PutAsync(Source, new("half.gz", 0, 1, 2), [1], Cancel);
        await GrowAsync("a.jsonl", 0, "old");
        await GrowAsync("b.marks", 0, "old");
        await GrowAsync("c.jsonl", 0, "one");
        await GrowAsync("c.jsonl", 3, "two");
        await GrowAsync("c.jsonl", 7, "after a hole");

        var log = await ArchivedLog.ListAsync(_store, Source, Cancel);

        Assert.Equal("c.jsonl", Assert.Single(log.Growing));
        Assert.Equal(7L, log.FindFinalLength("b.marks"));
        Assert.Null(log.FindFinalLength("c.jsonl"));
        Assert.Equal(("old", "b.marks", "onetwo"), (Read(log, "a.jsonl"), Read(log, "b.marks"), Read(log, "c.jsonl")));
        Assert.Throws<FileNotFoundException>(() => Read(log, "half.gz"));
    }

    [Fact]
    public async Task Missing_or_damaged_file_does_not_stop_other_reads()
    {
        await FinishAsync("a.gz", "b.gz", "c.gz");
        var log = await ArchivedLog.ListAsync(_store, Source, Cancel);
        File.Delete(Directory.GetFiles(log.Location, "a.gz*").Single());
        File.WriteAllBytes(Directory.GetFiles(log.Location, "b.gz*").Single(), new byte[50]);

        Assert.Throws<FileNotFoundException>(() => Read(log, "a.gz"));
        Assert.Throws<InvalidDataException>(() => Read(log, "b.gz"));
        Assert.Equal("c.gz", Read(log, "c.gz"));
    }

    [Fact]
    public async Task Repository_is_not_asked_again_after_an_outage()
    {
        var bucket = new TestBucket();
        await using var server = await BucketServer.StartAsync(bucket.AnswerAsync);
        _store = new(server.Settings, new byte[32], "cluster");
        await FinishAsync("a.gz");
        var log = await ArchivedLog.ListAsync(_store, Source, Cancel);
        Assert.Equal("a.gz", Read(log, "a.gz"));

        bucket.Fault = "can't read";
        var outage = Assert.Throws<IOException>(() => Read(log, "a.gz"));
        bucket.Fault = "";

        Assert.Equal(outage.Message, Assert.Throws<IOException>(() => Read(log, "a.gz")).Message);
    }

    [Theory]
    [InlineData(false, "", $"{First}.jsonl.gz {First}.marks {Second}.changes.gz {Second}.marks")]
    [InlineData(false, $"{First}.marks", $"{First}.marks {Second}.changes.gz {Second}.marks")]
    [InlineData(false, $"{Second}.jsonl.gz", $"{First}.jsonl.gz {First}.marks {Second}.jsonl.gz {Second}.marks")]
    [InlineData(true, "", "")]
    [InlineData(true, $"{First}.marks", $"{First}.marks")]
    [InlineData(true, $"{First}.jsonl.gz", $"{First}.jsonl.gz {First}.marks")]
    public async Task Copy_gets_the_fullest_form_of_each_needed_part_and_follows_the_growing_one(bool isCache, string present, string finished)
    {
        await FinishAsync("hsm-a.crt", $"{First}.jsonl.gz", $"{First}.changes.gz", $"{First}.marks", $"{Second}.changes.gz", $"{Second}.marks");
        await GrowAsync($"{Third}.jsonl", 0, "one");
        await GrowAsync($"{Third}.marks", 0, "mark");
        Directory.CreateDirectory(Copy);
        if (present is not "")
        {
            File.WriteAllText(Path.Combine(Copy, present), present.EndsWith(".marks", StringComparison.Ordinal) ? present[..4] : present);
        }

        var fetcher = new LogFetcher(_store, _folder["copies"]) { IsCache = isCache };
        await fetcher.FetchAsync(Source, Cancel);
        await GrowAsync($"{Third}.jsonl", 3, "two");
        await fetcher.FetchAsync(Source, Cancel);

        string[] contents = [.. finished.Split(' ', StringSplitOptions.RemoveEmptyEntries), "onetwo", "mark", "hsm-a.crt"];
        Assert.Equal(contents, Directory.GetFiles(Copy).Order(StringComparer.Ordinal).Select(file => File.ReadAllText(file)));
    }

    [Fact]
    public async Task Copy_gets_no_marks_until_all_lines_have_arrived()
    {
        await FinishAsync($"{First}.jsonl.gz", $"{First}.marks", $"{Second}.jsonl.gz", $"{Second}.marks");
        var stored = Directory.GetFiles(_folder[$"store/logs/cluster/{Source}"], $"{Second}.jsonl.gz*").Single();
        await File.WriteAllBytesAsync(stored, new byte[50], Cancel);

        var fetcher = new LogFetcher(_store, _folder["copies"]);
        await Assert.ThrowsAsync<IOException>(() => fetcher.FetchAsync(Source, Cancel));

        Assert.Empty(Directory.GetFiles(Copy, "*.marks"));
    }

    [Fact]
    public async Task Copy_begins_again_when_a_part_is_finished_during_the_listing()
    {
        var bucket = new TestBucket();
        var isArmed = false;
        await using var server = await BucketServer.StartAsync(async http =>
        {
            if (isArmed && $"{http.Request.Query["prefix"]}".Contains(Third, StringComparison.Ordinal))
            {
                isArmed = false;
                await FinishAsync($"{Third}.jsonl.gz");
            }

            await bucket.AnswerAsync(http);
        });
        _store = new(server.Settings, new byte[32], "cluster");
        await GrowAsync($"{Third}.jsonl", 0, "one");
        isArmed = true;

        await new LogFetcher(_store, _folder["copies"]).FetchAsync(Source, Cancel);

        Assert.Equal($"{Third}.jsonl.gz", Path.GetFileName(Assert.Single(Directory.GetFiles(Copy))));
    }

    private static string Read(ArchivedLog log, string name)
    {
        using var reader = new StreamReader(log.Open(name));
        return reader.ReadToEnd();
    }

    private async Task FinishAsync(params string[] names)
    {
        await _store.AddFolderAsync([Source], isListed: false, Cancel);
        foreach (var name in names)
        {
            await _store.PutAsync(Source, new(name, 0, name.Length, name.Length), Encoding.ASCII.GetBytes(name), Cancel);
        }
    }

    private async Task GrowAsync(string name, long offset, string text)
    {
        await _store.AddFolderAsync([Source, name], isListed: offset > 0, Cancel);
        await _store.PutAsync(Source, new(name, offset, text.Length, 0), Encoding.ASCII.GetBytes(text), Cancel);
    }
}
