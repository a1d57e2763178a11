using System.Net.Sockets;

namespace Strongroom.Platform.Tests.Time;

public sealed class AnswerDeadlineTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    private readonly TestClock _clock = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1, 10)]
    [InlineData(0.5, 20)]
    [InlineData(0.125, 80)]
    [InlineData(0.001, 101)]
    public void Deadline_is_longer_when_the_machine_is_overloaded(double share, int seconds)
    {
        using var deadline = new AnswerDeadline(Limit, _clock, () => share, Cancel);

        _clock.Advance(TimeSpan.FromSeconds(seconds - 2));
        Assert.False(deadline.IsOver || deadline.Token.IsCancellationRequested);
        _clock.Advance(TimeSpan.FromSeconds(2));
        Assert.True(deadline.IsOver && deadline.Token.IsCancellationRequested);
    }

    [Theory]
    [InlineData(1, false, 1)]
    [InlineData(0.25, false, 5)]
    [InlineData(0.25, true, 1)]
    public async Task Query_that_gives_up_runs_again_only_when_the_machine_is_overloaded(double share, bool isRefused, int expected)
    {
        using var deadline = new AnswerDeadline(Limit, _clock, () => share, Cancel);
        var attempts = 0;

        var failure = await Assert.ThrowsAsync<IOException>(() => deadline.AskAsync<bool, IOException>(GiveUpAsync));

        Assert.Equal(("no answer", expected), (failure.Message, attempts));

        Task<bool> GiveUpAsync(CancellationToken cancel)
        {
            attempts++;
            _clock.Advance(TimeSpan.FromSeconds(9));
            cancel.ThrowIfCancellationRequested();
            throw new IOException("no answer", isRefused ? new SocketException((int)SocketError.ConnectionRefused) : null);
        }
    }

    [Theory]
    [InlineData("cpu  9|cpu0 4|cpu1 5|procs_running 1", 1)]
    [InlineData("cpu  9|cpu0 4|cpu1 5|procs_running 3", 1)]
    [InlineData("cpu  9|cpu0 4|cpu1 5|intr 7|procs_running 21|procs_blocked 50", 0.1)]
    [InlineData("procs_running 21", 1)]
    [InlineData("cpu0 4|procs_running many", 1)]
    [InlineData("", 1)]
    public void Share_is_the_processors_divided_by_the_other_running_threads(string lines, double share) =>
        Assert.Equal(share, ProcessorShare.Parse(lines.Split('|')));
}
