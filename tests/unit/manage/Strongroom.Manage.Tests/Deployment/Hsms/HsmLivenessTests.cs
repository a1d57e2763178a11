using Strongroom.Client;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Hsms;

public sealed class HsmLivenessTests
{
    [Theory]
    [InlineData(0, true, true, 1)] // answers at once
    [InlineData(1, true, true, 2)] // busy for a moment
    [InlineData(10, true, true, 11)] // busy for almost a minute
    [InlineData(0, false, false, 1)] // has no process
    [InlineData(1, false, false, 2)] // is killed during a query
    [InlineData(100, true, false, 12)] // hangs
    public async Task HSM_is_dead_only_without_a_process_or_after_a_minute_of_silence(int missed, bool runsAfterwards, bool isAlive, int queries)
    {
        var (clock, asked) = (new TestClock(), 0);

        var answer = new HsmLiveness(clock).AskAsync(QueryAsync, TestContext.Current.CancellationToken);
        while (clock.NextWaitAsync() is var pause && await Task.WhenAny(answer, pause) == pause)
        {
            clock.Advance(await pause);
        }

        var error = await Xunit.Record.ExceptionAsync(() => answer);
        Assert.Equal((isAlive ? null : typeof(HsmUnreachableException), queries), (error?.GetType(), asked));

        Task<bool> QueryAsync(CancellationToken cancel)
        {
            if (++asked > missed)
            {
                return runsAfterwards ? Task.FromResult(true) : throw new HsmUnreachableException("not running", mayHaveTakenEffect: false);
            }

            clock.Advance(TimeSpan.FromSeconds(5));
            throw new HsmUnreachableException("no answer", mayHaveTakenEffect: true);
        }
    }
}
