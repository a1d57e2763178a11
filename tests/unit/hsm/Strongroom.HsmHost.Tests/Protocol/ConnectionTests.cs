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
