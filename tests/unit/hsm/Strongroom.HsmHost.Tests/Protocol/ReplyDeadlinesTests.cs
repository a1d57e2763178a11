using System.Collections.Concurrent;
using Strongroom.Client.Connections;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

public sealed class ReplyDeadlinesTests
{
    [Fact]
    public void Only_an_overdue_call_fails_and_only_after_a_last_chance()
    {
        var clock = new TestClock();
        var overdue = new PendingCall<EchoReply>(Function.Echo) { DueAt = 0 };
        var patient = new PendingCall<EchoReply>(Function.Echo) { DueAt = ReplyDeadlines.DueAfter(TimeSpan.FromHours(1)) };
        var endless = new PendingCall<EchoReply>(Function.Echo) { DueAt = ReplyDeadlines.DueAfter(Timeout.InfiniteTimeSpan) };
        var pending = new ConcurrentDictionary<ulong, PendingCall>
        {
            [1] = patient,
            [2] = overdue,
            [3] = endless,
        };
        using var deadlines = new ReplyDeadlines(pending, clock);
        deadlines.Watch(patient);
        deadlines.Watch(overdue);
        deadlines.Watch(endless);

        clock.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal((true, false, false, 3), (overdue.IsLate, patient.IsLate, endless.IsLate, pending.Count));

        overdue.DueAt = 0;
        clock.Advance(TimeSpan.FromMilliseconds(250));
        Assert.IsType<TimeoutException>(overdue.Task.Exception?.InnerException);
        Assert.Equal([1UL, 3UL], pending.Keys.Order());
    }
}
