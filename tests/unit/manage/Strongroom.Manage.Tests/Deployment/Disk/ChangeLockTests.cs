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

    private Task<IDisposable> TakeAsync() => ChangeLock.TakeAsync(Layout, _clock, Cancel, () => _notices++);
}
