using System.Collections.Concurrent;
using Strongroom.Client.Connections;

namespace Strongroom.HsmHost.Protocol;

public sealed class SilenceWatchTests
{
    private readonly TestClock _clock = new();

    [Fact]
    public async Task Silent_connection_has_one_examination_at_a_time()
    {
        var (examined, done) = (new ConcurrentQueue<Connection>(), new TaskCompletionSource());
        var watch = new SilenceWatch(Examine, _clock);
        var stream = new ScriptedStream();
        await using var silent = stream.Connect(ScriptedStream.NewHsm());
        await using var idle = new ScriptedStream().Connect(ScriptedStream.NewHsm());
        await using var late = new ScriptedStream().Connect(ScriptedStream.NewHsm());
        watch.Add(silent);
        watch.Add(idle);

        // The timer stops without calls, and must start again.
        var answered = ScriptedStream.CallAsync(silent, 1, CallKind.Home);
        stream.Reply(1);
        await answered;
        Tick();
        _ = ScriptedStream.CallAsync(silent, 2, CallKind.Home);
        silent.AddSilence(TimeSpan.FromMilliseconds(200));
        Tick();
        Tick();
        Assert.Same(silent, Assert.Single(examined));

        done.SetResult();
        await Waiting.UntilAsync(() =>
        {
            Tick();
            return examined.Count > 1;
        });
        await watch.DisposeAsync();
        watch.Add(late);
        Assert.Equal((false, false, false), (silent.IsOpen, idle.IsOpen, late.IsOpen));

        void Tick() => _clock.Advance(TimeSpan.FromMilliseconds(100));

        Task Examine(Connection connection)
        {
            examined.Enqueue(connection);
            return done.Task;
        }
    }
}
