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

        var both = Task.WhenAll(gate.WaitForAnswerAsync(cancel), gate.WaitForAnswerAsync(cancel));
        var hasWaited = !both.IsCompleted;
        var hasLeft = gate.WaitForAnswerAsync(new CancellationToken(canceled: true)).IsCanceled;
        answer.Set();
        await both;
        await gate.WaitForAnswerAsync(cancel);

        Assert.Equal((true, 2), (hasWaited, calls));
        Assert.True(hasLeft);
        Assert.Same(FolderGate.Of(At("store")), FolderGate.Of(At("store") + "/"));
    }

    [Fact]
    public async Task Missing_folder_counts_as_an_answer_and_has_its_own_gate()
    {
        await FolderGate.Of(At("missing")).WaitForAnswerAsync(Cancel);

        Assert.NotSame(FolderGate.Of(At("store")), FolderGate.Of(At("missing")));
    }
}
