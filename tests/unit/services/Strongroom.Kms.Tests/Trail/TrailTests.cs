using System.Text;
using Strongroom.Trail;

namespace Strongroom.Kms.Tests.Trail;

/// <summary>The files of the trail: their parts and their chain.</summary>
public sealed class TrailTests : IDisposable
{
    private const int MaxPart = 1000;
    private readonly string _folder = Directory.CreateTempSubdirectory("trail-").FullName;
    private readonly TestClock _time = new(new DateTimeOffset(2026, 3, 1, 23, 0, 0, TimeSpan.Zero));

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Long_log_continues_in_a_new_part_and_on_a_new_day()
    {
        Write(0, 20);
        _time.Advance(TimeSpan.FromHours(2));
        Write(20, 3);

        // A clock that went back changes nothing in the order of the files.
        _time.Jump(-TimeSpan.FromDays(5));
        Write(23, 3);
        Assert.Equal(["2026-03-01.0001.jsonl", "2026-03-01.0002.jsonl", "2026-03-02.0001.jsonl"], Names());
        Assert.Equal(
            Enumerable.Range(0, 26).Select(Event),
            TrailSearch.All.Read(_folder).Select(line => line[..line.IndexOf(",\"chain\"", StringComparison.Ordinal)] + "}")
        );
        Assert.Equal((26L, null), Verify());
    }

    [Fact]
    public void Incomplete_last_line_is_ignored()
    {
        Write(0, 3);
        File.AppendAllText(Path.Combine(_folder, Names()[0]), """{"event":"cut o""");
        Assert.Equal((3L, null), Verify());
        Write(3, 2);
        Assert.Equal((5L, null), Verify());
    }

    [Fact]
    public void Calls_fail_until_the_next_part_can_be_created()
    {
        using (var log = new TrailLog(_folder, MaxPart, _time))
        {
            Append(log, Event(0));
            _time.Advance(TimeSpan.FromDays(1));
            var next = Path.Combine(_folder, "2026-03-02.0001.jsonl");
            File.CreateSymbolicLink(next, Path.Combine(_folder, "nowhere", "file"));
            Assert.ThrowsAny<IOException>(() => Append(log, Event(1)));
            Assert.ThrowsAny<IOException>(() => Append(log, Event(1)));
            File.Delete(next);
            Append(log, Event(1));
        }

        // The disk was full when this part was created, and the process ended.
        File.WriteAllText(Path.Combine(_folder, "2026-03-02.0002.jsonl"), "");
        Write(2, 1);
        Assert.Equal((3L, null), Verify());
    }

    [Fact]
    public void A_long_line_is_found_at_the_end()
    {
        var line = $$"""{"event":"{{new string('x', 300_000)}}"}""";
        using (var log = new TrailLog(_folder, 1 << 20, _time))
        {
            Append(log, line);
        }

        Write(0, 1);
        Assert.Equal((2L, null), Verify());
    }

    [Theory]
    [InlineData("3", "4")] // changed
    [InlineData("{\"event\":3", null)] // removed
    public void Changed_log_fails_verification(string from, string? to)
    {
        Write(0, 6);
        var file = Path.Combine(_folder, Names()[0]);
        var lines = File.ReadAllLines(file);
        File.WriteAllLines(
            file,
            to is null
                ? lines.Where(line => !line.StartsWith(from, StringComparison.Ordinal))
                : lines.Select(line => line.Replace($"\"event\":{from}", $"\"event\":{to}", StringComparison.Ordinal))
        );
        Assert.Equal(3, Verify().Events);
        Assert.Contains("line 5", Verify().Break, StringComparison.Ordinal);
    }

    [Fact]
    public void Finished_parts_are_compressed()
    {
        Write(0, 40);
        Compress();
        Assert.All(Names()[..^1], name => Assert.EndsWith(".jsonl.gz", name, StringComparison.Ordinal));
        Assert.EndsWith(".jsonl", Names()[^1], StringComparison.Ordinal);
        Write(40, 10);
        Assert.Equal((50L, null), Verify());
    }

    [Fact]
    public void Parts_that_are_compressed_while_the_log_is_read_are_read_too()
    {
        Write(0, 40);
        using var read = TrailSearch.All.Read(_folder).GetEnumerator();
        Assert.True(read.MoveNext());
        Compress();
        var events = 1;
        while (read.MoveNext())
        {
            events++;
        }

        Assert.Equal(40, events);
    }

    [Fact]
    public void The_newest_calls_are_the_last_ones_of_all_parts()
    {
        Write(0, 40);
        File.AppendAllText(Path.Combine(_folder, Names()[^1]), """{"event":"cut o""");
        foreach (var compressed in (bool[])[false, true])
        {
            if (compressed)
            {
                Compress();
            }

            Assert.All([0, 1, 2, 9, 10, 11, 39, 40, 99], count =>
                Assert.Equal(TrailSearch.All.Read(_folder).TakeLast(count), TrailSearch.All.ReadNewest(new TrailSource(_folder), count, CancellationToken.None))
            );
        }
    }

    [Fact]
    public void Reading_the_newest_calls_takes_the_same_memory_in_a_log_ten_times_as_long()
    {
        Assert.Equal(Enumerable.Range(990, 10).Select(Event), Read(1_000, out var few));
        Assert.Equal(Enumerable.Range(9_990, 10).Select(Event), Read(10_000, out var many));
        Assert.InRange(many, few / 2, 2 * few);

        string[] Read(int length, out long bytes)
        {
            using (var log = new TrailLog(_folder, long.MaxValue, _time))
            {
                for (var number = TrailSearch.All.Read(_folder).Count(); number < length; number++)
                {
                    Append(log, Event(number));
                }
            }

            TrailSearch.All.ReadNewest(new TrailSource(_folder), 10, CancellationToken.None);
            bytes = GC.GetAllocatedBytesForCurrentThread();
            var newest = TrailSearch.All.ReadNewest(new TrailSource(_folder), 10, CancellationToken.None);
            bytes = GC.GetAllocatedBytesForCurrentThread() - bytes;
            return [.. newest.Select(line => line[..line.IndexOf(",\"chain\"", StringComparison.Ordinal)] + "}")];
        }
    }

    [Fact]
    public void Event_with_reserved_space_is_written_when_others_cannot_be()
    {
        using (var log = new TrailLog(_folder, MaxPart, _time))
        {
            Append(log, Event(0));
            using var place = log.Reserve(100);
            _time.Advance(TimeSpan.FromDays(1));
            File.CreateSymbolicLink(Path.Combine(_folder, "2026-03-02.0001.jsonl"), Path.Combine(_folder, "nowhere", "file"));
            Assert.ThrowsAny<IOException>(() => Append(log, Event(1)));
            Assert.ThrowsAny<IOException>(() => log.Reserve(100));
            place.Append(Encoding.UTF8.GetBytes(Event(1)));
        }

        File.Delete(Path.Combine(_folder, "2026-03-02.0001.jsonl"));
        Assert.Equal((2L, null), Verify());
    }

    [Fact]
    public async Task Concurrent_calls_are_all_logged_or_fail()
    {
        const int Threads = 8,
            Each = 200;
        var log = new TrailLog(_folder, 1 << 20, _time);
        var queue = new TrailQueue(log);
        Task AppendAll() =>
            Task.WhenAll(
                Enumerable
                    .Range(0, Threads)
                    .Select(thread =>
                        Task.Run(() =>
                            Task.WhenAll(
                                Enumerable
                                    .Range(thread * Each, Each)
                                    .Select(number => queue.AppendAsync(Encoding.UTF8.GetBytes(Event(number)), areOthersBusy: true))
                            )
                        )
                    )
            );
        using (log)
        {
            await AppendAll();
        }

        Assert.Equal((Threads * Each, null), Verify());
        Assert.Equal(
            Enumerable.Range(0, Threads * Each).Select(Event).Order(StringComparer.Ordinal),
            TrailSearch.All.Read(_folder).Select(line => line[..line.IndexOf(",\"chain\"", StringComparison.Ordinal)] + "}").Order(StringComparer.Ordinal)
        );

        await Assert.ThrowsAsync<ObjectDisposedException>(AppendAll);
        Assert.Equal((Threads * Each, null), Verify());
    }

    // Reopens the log each time, as a restarted server does.
    private void Write(int first, int count)
    {
        using var log = new TrailLog(_folder, MaxPart, _time);
        foreach (var number in Enumerable.Range(first, count))
        {
            Append(log, Event(number));
        }
    }

    private static void Append(TrailLog log, string line) => log.Append(Encoding.UTF8.GetBytes(line), [Encoding.UTF8.GetByteCount(line)]);

    private static string Event(int number) => $$"""{"event":{{number}}}""";

    private string[] Names() => [.. TrailPart.ListIn(_folder).Select(part => Path.GetFileName(part.File))];

    private void Compress() => new TrailKeeping(_folder, _ => false, _ => { }).Run(long.MaxValue, CancellationToken.None);

    private (long Events, string? Break) Verify() => TrailVerifier.Run(_folder, new([])) is var verdict ? (verdict.Calls, verdict.Break) : default;
}
