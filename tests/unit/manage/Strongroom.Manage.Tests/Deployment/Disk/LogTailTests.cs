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
}
