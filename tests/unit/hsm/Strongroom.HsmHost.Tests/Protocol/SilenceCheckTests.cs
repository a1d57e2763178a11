using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Strongroom.Client;
using Strongroom.Client.Connections;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

/// <summary>A connection to the home never answers. Only the test counts its silence, and new connections reach fake HSMs.</summary>
public sealed class SilenceCheckTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly LoneHsm _lone = new();
    private readonly HomeState _state = new();
    private readonly SilenceWatch _watch = new(_ => Task.CompletedTask, new TestClock());
    private readonly FakeHsm _other;
    private readonly Connector _connector;
    private readonly KnownHsms _hsms;
    private readonly Connection _silent;
    private readonly Task _atHome;
    private readonly Task _stateless;

    public SilenceCheckTests()
    {
        _other = new(_lone.Customer);
        _connector = new(_lone.Options with { Trust = ClusterTrust.FromKeys(_lone.Hsm.KeySha256, _other.KeySha256) });
        _hsms = new([_lone.Hsm.EndPoint], "", isSpread: false, new TestClock());
        _hsms.ApplyList([_lone.Hsm.Place, _other.Place]);
        _hsms.MoveHomeTo(_hsms.All[0]);
        _silent = new ScriptedStream().Connect(_hsms.All[0]);
        _watch.Add(_silent);
        _atHome = ScriptedStream.CallAsync(_silent, 1_000_000, CallKind.Home);
        _stateless = ScriptedStream.CallAsync(_silent, 1_000_001, CallKind.Anywhere);
        _silent.AddSilence(2 * Patience);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _watch.DisposeAsync();
        await _silent.DisposeAsync();
        _connector.Dispose();
        _other.Dispose();
        _lone.Dispose();
    }

    [Fact]
    public async Task Connection_is_replaced_when_its_HSM_answers_only_on_a_new_one()
    {
        _other.IsStopped = true;

        await ExamineAsync(outageAfter: null);

        Assert.Equal(("peer: the connection no longer answers", false), (await FailureOfAsync(_atHome), _silent.Hsm!.IsDown));
    }

    [Fact]
    public async Task Home_without_state_is_left_when_only_another_HSM_answers()
    {
        _lone.Hsm.IsStopped = true;

        await ExamineAsync(outageAfter: null);

        Assert.Equal(("peer: the HSM no longer answers", true), (await FailureOfAsync(_atHome), _silent.Hsm!.IsDown));
    }

    [Fact]
    public async Task Home_with_state_loses_its_stateless_calls_first_and_the_others_after_the_patience()
    {
        _lone.Hsm.IsStopped = true;
        _state.RecordSuccess(new CreateObjectRequest(3, 1, []), new CreateObjectReply(FakeHsm.SessionKey));
        var home = _silent.Hsm!;

        var examining = ExamineAsync(outageAfter: null);
        Assert.Equal("peer: the HSM no longer answers", await FailureOfAsync(_stateless));
        Assert.Equal((true, false, true), (_silent.IsOpen, home.IsDown, home.Connections.IsSilent));
        await Waiting.UntilAsync(() =>
        {
            _silent.AddSilence(Patience);
            return examining.IsCompleted;
        });

        await examining;
        Assert.Equal((false, true, false), (_silent.IsOpen, home.IsDown, home.Connections.IsSilent));
    }

    [Fact]
    public async Task All_connections_of_an_HSM_that_works_are_replaced_only_after_the_patience()
    {
        _other.IsStopped = true;
        var connections = _silent.Hsm!.Connections;
        await using var idle = new ScriptedStream().Connect(_silent.Hsm);
        connections.Add(idle);
        connections.IsSilent = true;

        var examining = ExamineAsync(outageAfter: null, patience: 3 * Patience);
        await Waiting.UntilAsync(() => !connections.IsSilent);
        Assert.Equal((true, true), (_silent.IsOpen, idle.IsOpen));

        _silent.AddSilence(2 * Patience);
        await examining;
        Assert.Equal((false, false), (_silent.IsOpen, idle.IsOpen));
    }

    [Fact]
    public async Task Home_with_state_is_left_without_patience_when_its_port_is_closed()
    {
        // This socket does not listen, so the machine refuses each connection.
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _silent.Hsm!.Location = new((IPEndPoint)closed.LocalEndPoint!);
        _state.RecordSuccess(new CreateObjectRequest(3, 1, []), new CreateObjectReply(FakeHsm.SessionKey));

        await ExamineAsync(outageAfter: null);

        Assert.Equal((false, true), (_silent.IsOpen, _silent.Hsm.IsDown));
    }

    [Fact]
    public async Task Silent_HSM_is_left_without_patience_when_another_HSM_has_the_state()
    {
        _lone.Hsm.IsStopped = true;
        _hsms.MoveHomeTo(_hsms.All[1]);
        _state.RecordSuccess(new CreateObjectRequest(3, 1, []), new CreateObjectReply(FakeHsm.SessionKey));

        await ExamineAsync(outageAfter: null);

        Assert.Equal((false, true), (_silent.IsOpen, _silent.Hsm!.IsDown));
    }

    [Fact]
    public async Task Calls_of_a_key_store_fail_when_no_HSM_has_answered_for_too_long()
    {
        _lone.Hsm.IsStopped = true;
        _other.IsStopped = true;

        await ExamineAsync(outageAfter: 2 * Patience);

        Assert.Equal(("peer: no HSM has answered for 120 s", false), (await FailureOfAsync(_atHome), _silent.Hsm!.IsDown));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Silent_HSM_gets_more_time_when_HSMs_were_slow_recently(bool isHome)
    {
        var (silent, stopped) = isHome ? (_lone.Hsm, _other) : (_other, _lone.Hsm);
        silent.IsSilent = true;
        stopped.IsStopped = true;
        var begun = Stopwatch.GetTimestamp();
        _connector.Hellos.Record(TimeSpan.FromMilliseconds(250));

        await ExamineAsync(outageAfter: 2 * Patience);

        // A probe waits four times as long as the slowest Hello. There is no upper limit, so a slow machine passes too.
        Assert.InRange(Stopwatch.GetElapsedTime(begun), TimeSpan.FromSeconds(1), TimeSpan.MaxValue);
    }

    private static async Task<string> FailureOfAsync(Task call) => (await Assert.ThrowsAsync<HsmUnreachableException>(() => call)).Message;

    private Task ExamineAsync(TimeSpan? outageAfter, TimeSpan? patience = null)
    {
        var scouts = new Scouts(_lone.Options, _connector, _hsms, _watch, Cancel);
        var limit = patience ?? Patience;
        var check = new SilenceCheck(limit, outageAfter, _connector, _hsms, _state, _watch, scouts, Cancel);
        return check.ExamineAsync(_silent);
    }
}
