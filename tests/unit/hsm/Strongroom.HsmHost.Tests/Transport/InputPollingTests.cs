namespace Strongroom.HsmHost.Transport;

public sealed class InputPollingTests
{
    // The client calls every 100 µs. Each row has the time of one look at the socket, and whether it finds input.
    [Theory]
    [InlineData(1, true, 10_000)]
    [InlineData(50, false, 18)]
    [InlineData(3000, true, 4)]
    public void Polling_continues_only_while_it_finds_input_and_keeps_its_core(int microseconds, bool hasInput, int expected)
    {
        var (clock, looks) = (new SteppedClock(), 0);
        var polling = new InputPolling(clock, _ =>
        {
            looks++;
            clock.Microseconds += microseconds;
            return hasInput;
        });
        for (var call = 0; call < 10_000; call++)
        {
            clock.Microseconds += 100;
            polling.PollForInput(0);
        }

        Assert.Equal(expected, looks);
    }

    private sealed class SteppedClock : TimeProvider
    {
        public long Microseconds { get; set; }

        public override long TimestampFrequency => 1_000_000;

        public override long GetTimestamp() => Microseconds;
    }
}
