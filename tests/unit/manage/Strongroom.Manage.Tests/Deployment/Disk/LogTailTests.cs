using Strongroom.Deployment.Disk.Processes;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class LogTailTests
{
    [Fact]
    public async Task Line_is_passed_on_unchanged_regardless_of_how_it_is_read()
    {
        using var folder = new TemporaryDirectory();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var path = folder["log"];
        await File.WriteAllTextAsync(path, "before\n", stop.Token);
        var seen = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        var following = LogTail.FollowAsync(path, line => seen.TrySetResult(line), TimeProvider.System, stop.Token);

        // Each character has two bytes, and one extra byte comes first. So a read that ends at an even offset ends inside a character.
        var line = "a" + new string('é', 100_000);
        await File.AppendAllTextAsync(path, line + "\n", stop.Token);
        Assert.Equal(line, await seen.Task.WaitAsync(stop.Token));
        await stop.CancelAsync();
        await following;
    }

    [Fact]
    public async Task Following_loses_no_line_when_the_file_changes_or_is_emptied()
    {
        using var folder = new TemporaryDirectory();
        using var stop = new CancellationTokenSource();
        var clock = new TestClock();
        var newest = folder["a"];
        List<string> lines = [];
        await AppendAsync("before\n");
        var following = LogTail.FollowAsync(() => newest, lines.Add, clock, stop.Token);
        var pause = await clock.NextWaitAsync();

        await AppendAsync("end of a\n");
        newest = folder["b"];
        await AppendAsync("start of b\n");
        clock.Advance(pause);
        await clock.NextWaitAsync();
        File.Delete(newest);
        await AppendAsync("new\nla");
        clock.Advance(pause);
        await clock.NextWaitAsync();
        await AppendAsync("st\n");
        await stop.CancelAsync();
        await following;

        Assert.Equal(["end of a", "start of b", "new", "last"], lines);

        Task AppendAsync(string text) => File.AppendAllTextAsync(newest, text, TestContext.Current.CancellationToken);
    }

    [Theory]
    [InlineData("a\nb\nc\n", 2, "b c", 2)]
    [InlineData("a\nb", 5, "a b", 2)]
    [InlineData("", 5, "", 0)]
    public void Read_returns_the_last_lines(string text, int wanted, string lines, int count)
    {
        using var folder = new TemporaryDirectory();
        Assert.Empty(LogTail.Read(folder["log"], wanted));
        File.WriteAllText(folder["log"], text);

        var read = LogTail.Read(folder["log"], wanted);

        Assert.Equal((lines, count), (string.Join(' ', read), read.Length));
    }

    [Fact]
    public void Read_returns_the_end_of_a_long_file()
    {
        using var folder = new TemporaryDirectory();
        var line = new string('b', 900_000);
        File.WriteAllText(folder["log"], $"{new string('a', 900_000)}\n{line}\nlast\n");

        Assert.Equal([line, "last"], LogTail.Read(folder["log"], 2));
    }

    [Fact]
    public async Task Following_reads_all_of_a_new_file_before_it_starts_at_the_beginning_of_the_next()
    {
        using var folder = new TemporaryDirectory();
        using var stop = new CancellationTokenSource();
        var clock = new TestClock();
        var newest = folder["a"];
        List<int> lengths = [];
        var following = LogTail.FollowAsync(() => newest, line => lengths.Add(line.Length), clock, stop.Token);
        var pause = await clock.NextWaitAsync();

        // The first file needs two reads, and the second one is longer than the position in the first.
        await File.WriteAllTextAsync(newest, new string('a', 70_000) + "\n", stop.Token);
        newest = folder["b"];
        await File.WriteAllTextAsync(newest, new string('b', 80_000) + "\n", stop.Token);
        clock.Advance(pause);
        await clock.NextWaitAsync();
        await stop.CancelAsync();
        await following;

        Assert.Equal([70_000, 80_000], lengths);
    }
}
