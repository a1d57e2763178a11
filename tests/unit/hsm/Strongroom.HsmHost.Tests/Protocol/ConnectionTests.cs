using Strongroom.Client;
using Strongroom.Client.Connections;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

/// <summary>The .NET client's connection when it ends.</summary>
public sealed class ConnectionTests
{
    private static readonly TimeSpan Within = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task Calls_fail_as_unreachable_when_the_connection_closes_during_their_write()
    {
        var stream = new StuckStream();
        var connection = new Connection(stream, "peer", new SeenPosition());
        var written = Task.Run(() => connection.CallAsync<EchoRequest, EchoReply>(1, new(new byte[8]), Within, TestContext.Current.CancellationToken));
        await stream.Writing.Task.WaitAsync(Within, TestContext.Current.CancellationToken);
        var queued = Task.Run(() => connection.CallAsync<EchoRequest, EchoReply>(2, new(new byte[8]), Within, TestContext.Current.CancellationToken));
        await connection.DisposeAsync();
        stream.LetGo.SetResult();
        await Assert.ThrowsAsync<HsmUnreachableException>(() => written);
        await Assert.ThrowsAsync<HsmUnreachableException>(() => queued);
    }

    [Theory]
    [InlineData("retired")]
    [InlineData("retired during a call")]
    [InlineData("given up")]
    [InlineData("broken by a write")]
    public async Task Stream_is_closed_when_the_connection_ends_without_being_disposed(string end)
    {
        var stream = new StuckStream();
        await using var connection = new Connection(stream, "peer", new SeenPosition());
        using var leaving = new CancellationTokenSource();
        var call = end == "retired" ? Task.CompletedTask : connection.CallAsync<EchoRequest, EchoReply>(1, new(new byte[8]), Within, leaving.Token);
        switch (end)
        {
            case "retired":
                connection.Retire();
                break;
            case "retired during a call":
                connection.Retire();
                Assert.False(stream.IsDisposed);
                await leaving.CancelAsync();
                break;
            case "given up":
                connection.GiveUp("no answer");
                break;
            default:
                stream.LetGo.SetResult();
                break;
        }

        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.True(stream.IsDisposed);
    }

    [Fact]
    public async Task Call_fails_with_the_first_cause_although_closing_causes_another()
    {
        var stream = new StuckStream();
        await using var connection = new Connection(stream, "peer", new SeenPosition());
        stream.WhenDisposed = () => connection.GiveUp("a consequence");
        var call = connection.CallAsync<EchoRequest, EchoReply>(1, new(new byte[8]), Within, CancellationToken.None);

        connection.GiveUp("the cause");

        Assert.Equal("peer: the cause", (await Assert.ThrowsAsync<HsmUnreachableException>(() => call)).Message);
    }

    [Fact]
    public async Task Replies_reach_their_calls_in_any_order_and_advance_the_position()
    {
        var (stream, hsm, busy) = (new ScriptedStream(), ScriptedStream.NewHsm(), 0);
        await using var connection = stream.Connect(hsm);
        hsm.Connections.Add(connection);
        connection.OnFirstCall = () => busy++;
        Assert.Equal(TimeSpan.Zero, connection.AddSilence(Within));
        var upkeep = ScriptedStream.CallAsync(connection, 1, CallKind.Upkeep);
        var home = ScriptedStream.CallAsync(connection, 2, CallKind.Home);
        var anywhere = ScriptedStream.CallAsync(connection, 3, CallKind.Anywhere);
        await Waiting.UntilAsync(() => stream.Requests.Count == 3);
        connection.AddSilence(Within);
        Assert.Equal((3, 2, 1, 2 * Within), (connection.PendingCalls, connection.Load, busy, connection.AddSilence(Within)));
        Assert.NotEqual(0, connection.UnansweredBytes);

        stream.Reply(99, epoch: 5, sequence: 7);
        stream.Reply(3);
        Assert.Equal(3, (await anywhere).Data.Span[0]);
        Assert.Equal((2, TimeSpan.Zero, 0L), (connection.ReadCount, connection.Silence, connection.UnansweredBytes));
        Assert.True(hsm.Pace.EstimateMilliseconds(1) > 0);

        stream.Refuse(2, 0x21);
        stream.Refuse(1, (ulong)Status.Behind);
        Assert.Equal("Echo: no (CKR 0x00000021)", (await Assert.ThrowsAsync<HsmRefusedException>(() => home)).Message);
        await Assert.ThrowsAsync<HsmBehindException>(() => upkeep);
        Assert.Equal((0, 0, true), (connection.PendingCalls, connection.Load, connection.IsUsable));

        _ = ScriptedStream.CallAsync(connection, 4, CallKind.Home);
        await Waiting.UntilAsync(() => stream.Requests.Count == 4);
        Assert.Equal(new RequestHead(4, Function.Echo, 5, 7), stream.Requests.Last());
    }

    [Fact]
    public async Task Only_calls_that_were_sent_may_have_taken_effect()
    {
        var (stream, log) = (new ScriptedStream(), new ClientLog());
        await using var connection = stream.Connect(ScriptedStream.NewHsm(), log);
        var home = ScriptedStream.CallAsync(connection, 1, CallKind.Home);
        var anywhere = ScriptedStream.CallAsync(connection, 2, CallKind.Anywhere);

        connection.GiveUpStatelessCalls("silent");
        Assert.Equal(("peer: silent", true), await FailureOfAsync(anywhere));

        connection.Retire();
        Assert.Equal((true, false), (connection.IsOpen, connection.IsUsable));
        Assert.Equal(("peer: the connection was replaced", false), await FailureOfAsync(ScriptedStream.CallAsync(connection, 3, CallKind.Home)));

        var ping = ScriptedStream.CallAsync(connection, 4, CallKind.Upkeep);
        stream.End();
        Assert.Equal(("peer: the HSM closed the connection", true), await FailureOfAsync(home));
        Assert.Equal(("peer: the HSM closed the connection", true), await FailureOfAsync(ping));
        Assert.Equal(("peer: the HSM closed the connection", false), await FailureOfAsync(ScriptedStream.CallAsync(connection, 5, CallKind.Home)));
        await Waiting.UntilAsync(() => !log.Lines.IsEmpty);
        Assert.Equal("The connection to peer was lost during 1 calls: the HSM closed the connection", Assert.Single(log.Lines));
    }

    [Fact]
    public async Task Connection_stays_usable_after_a_request_that_is_too_long_or_late()
    {
        var stream = new ScriptedStream();
        await using var connection = stream.Connect(ScriptedStream.NewHsm());
        var tooLong = new HelloRequest(new ulong[17], new byte[32], "");

        await Assert.ThrowsAsync<HsmRefusedException>(() => connection.CallAsync<HelloRequest, HelloReply>(1, tooLong, Within, CancellationToken.None));
        var late = connection.CallAsync<EchoRequest, EchoReply>(2, new(default), TimeSpan.Zero, CancellationToken.None);

        Assert.Equal(("peer: no answer to Echo within 0 s", true), await FailureOfAsync(late));
        await Waiting.UntilAsync(() => !stream.Requests.IsEmpty);
        Assert.Equal((2UL, true), (Assert.Single(stream.Requests).Id, connection.IsUsable));
    }

    private static async Task<(string, bool)> FailureOfAsync(Task call)
    {
        var failure = await Assert.ThrowsAsync<HsmUnreachableException>(() => call.WaitAsync(Waiting.Limit, TestContext.Current.CancellationToken));
        return (failure.Message, failure.MayHaveTakenEffect);
    }

    /// <summary>A stream without input, whose writes end only when the test lets them.</summary>
    private sealed class StuckStream : Stream
    {
        public TaskCompletionSource Writing { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource LetGo { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool IsDisposed { get; private set; }

        public Action? WhenDisposed { get; set; }

        public override bool CanRead => true;

        public override bool CanSeek => false;

        public override bool CanWrite => true;

        public override long Length => throw new NotSupportedException();

        public override long Position
        {
            get => throw new NotSupportedException();
            set => throw new NotSupportedException();
        }

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Writing.TrySetResult();
            await LetGo.Task;
            throw new IOException("the connection is gone");
        }

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await Waiting.ForeverAsync(cancellationToken);
            return 0;
        }

        public override void Flush() { }

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
            IsDisposed = true;
            WhenDisposed?.Invoke();
            base.Dispose(disposing);
        }
    }
}
