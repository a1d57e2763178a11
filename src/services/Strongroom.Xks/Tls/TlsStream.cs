using System.IO.Pipelines;
using Strongroom.Tls;

namespace Strongroom.Xks.Tls;

/// <summary>The plaintext of a TLS connection. One read and one write can run at the same time. Only asynchronous calls are supported.</summary>
internal sealed class TlsStream(TlsSession session, IDuplexPipe network) : Stream
{
    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <exception cref="IOException">The handshake has failed, and the client got the alert.</exception>
    public async Task AcceptAsync(CancellationToken cancel)
    {
        bool isDone;
        do
        {
            if (!await ReceiveAsync(cancel))
            {
                throw new IOException("The client has closed the connection.");
            }

            try
            {
                isDone = session.Accept();
            }
            finally
            {
                await FlushAsync(cancel);
            }
        } while (!isDone);
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            if (session.Read(buffer.Span) is { } length)
            {
                return length;
            }

            if (!await ReceiveAsync(cancellationToken))
            {
                return 0;
            }
        }
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        session.Write(buffer.Span);
        return ValueTask.CompletedTask;
    }

    public override async Task FlushAsync(CancellationToken cancellationToken)
    {
        session.Send(network.Output);
        await network.Output.FlushAsync(cancellationToken);
    }

    public override void Write(byte[] buffer, int offset, int count) => session.Write(buffer.AsSpan(offset, count));

    // Kestrel calls this when it completes its writer. The connection is flushed once more before it ends.
    public override void Flush() { }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    // Returns false at the end of the connection.
    private async ValueTask<bool> ReceiveAsync(CancellationToken cancel)
    {
        var read = await network.Input.ReadAsync(cancel);
        var isOpen = !read.Buffer.IsEmpty || !read.IsCompleted;
        session.Receive(read.Buffer);
        network.Input.AdvanceTo(read.Buffer.End);
        return isOpen;
    }
}
