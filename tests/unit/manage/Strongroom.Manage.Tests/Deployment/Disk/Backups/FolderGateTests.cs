using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class FolderGateTests : EmptyDeployment
{
    [Fact]
    public async Task Requests_share_the_call_that_hangs_and_a_later_one_asks_again()
    {
        var (calls, cancel) = (0, Cancel);
        using var answer = new ManualResetEventSlim();
        var gate = new FolderGate(() =>
        {
            Interlocked.Increment(ref calls);
            answer.Wait(cancel);
        });

        var both = Task.WhenAll(gate.PassAsync(cancel), gate.PassAsync(cancel));
        var hasWaited = !both.IsCompleted;
        answer.Set();
        await both;
        await gate.PassAsync(cancel);

        Assert.Equal((true, 2), (hasWaited, calls));
        Assert.Same(FolderGate.Of(At("store")), FolderGate.Of(At("store") + "/"));
    }
}
