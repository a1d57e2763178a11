using Strongroom.Deployment;
using Strongroom.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class ChangeLockTests : EmptyDeployment
{
    private readonly TestClock _clock = new();
    private int _notices;

    [Fact]
    public async Task Second_command_says_once_that_it_waits_and_gives_up_after_ten_minutes()
    {
        using var first = await TakeAsync();
        Assert.Equal(0, _notices);

        var second = TakeAsync();
        await _clock.NextWaitAsync();
        _clock.Advance(TimeSpan.FromMinutes(10));
        await _clock.NextWaitAsync();
        _clock.Advance(TimeSpan.FromSeconds(1));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => second.WaitAsync(Waiting.Limit, Cancel));
        Assert.Contains("for 10 minutes", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(1, _notices);
    }

    [Fact]
    public async Task Second_command_continues_when_the_first_has_ended()
    {
        var first = await TakeAsync();
        var waiting = TakeAsync();
        Assert.False(waiting.IsCompleted);

        first.Dispose();
        _clock.Advance(await _clock.NextWaitAsync());

        using var second = await waiting.WaitAsync(Waiting.Limit, Cancel);
        Assert.Equal(1, _notices);
    }

    [Fact]
    public async Task Lock_creates_its_folder_and_a_waiting_command_can_be_cancelled()
    {
        var layout = new Layout(At("new"));
        using var first = await ChangeLock.TakeAsync(layout, _clock, Cancel).WaitAsync(Waiting.Limit, Cancel);

        var second = ChangeLock.TakeAsync(layout, _clock, new CancellationToken(canceled: true));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => second.WaitAsync(Waiting.Limit, Cancel));
    }

    [Fact]
    public void Lock_file_that_cannot_be_created_does_not_count_as_taken() =>
        Assert.Throws<DirectoryNotFoundException>(() => ChangeLock.TryOpenExclusively(At("missing/changes.lock")));

    private Task<IDisposable> TakeAsync() => ChangeLock.TakeAsync(Layout, _clock, Cancel, () => _notices++);
}
