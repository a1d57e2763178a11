using Strongroom.Client;
using Strongroom.Client.Connections;
using Strongroom.Wire;

namespace Strongroom.Node.Data;

/// <summary>The .NET client's connection when it is closed while calls are being written to it.</summary>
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

    /// <summary>A stream without input, whose writes end only when the test lets them.</summary>
    private sealed class StuckStream : Stream
    {
        public TaskCompletionSource Writing { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource LetGo { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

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
            await Task.Delay(Timeout.Infinite, cancellationToken);
            return 0;
        }

        public override void Flush() { }

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
    }
}
