using System.Buffers;
using System.Collections.Concurrent;
using System.Net;
using System.Threading.Channels;
using Strongroom.Client.Connections;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

/// <summary>The stream of a client's connection, without a socket. It is silent until the test replies.</summary>
internal sealed class ScriptedStream : MemoryStream
{
    private readonly Channel<byte[]> _input = Channel.CreateUnbounded<byte[]>();

    public ConcurrentQueue<RequestHead> Requests { get; } = new();

    /// <summary>Returns an HSM to which nobody connects.</summary>
    public static KnownHsm NewHsm() => new(new IPEndPoint(IPAddress.Loopback, 0));

    public static Task<EchoReply> CallAsync(Connection connection, ulong id, CallKind kind) =>
        connection.CallAsync<EchoRequest, EchoReply>(id, new(default), Waiting.Limit, TestContext.Current.CancellationToken, kind);

    /// <summary>Returns a usable connection over this stream.</summary>
    public Connection Connect(KnownHsm hsm, ClientLog? log = null)
    {
        var visit = new InstanceLogin().VisitOf("hsm");
        visit.Confirm(0);
        return new(this, "peer", new SeenPosition())
        {
            Hsm = hsm,
            Visit = visit,
            Logger = log ?? new ClientLog(),
        };
    }

    /// <summary>Answers an Echo with its id.</summary>
    public void Reply(byte id, ulong epoch = 1, ulong sequence = 1)
    {
        var frame = new ArrayBufferWriter<byte>();
        new FrameWriter().Reply(frame, id, epoch, sequence, new EchoReply(new[] { id }));
        _input.Writer.TryWrite(frame.WrittenSpan.ToArray());
    }

    public void Refuse(ulong id, ulong rv)
    {
        var frame = new ArrayBufferWriter<byte>();
        new FrameWriter().Refusal(frame, id, rv, 1, 1, "no");
        _input.Writer.TryWrite(frame.WrittenSpan.ToArray());
    }

    public void End() => _input.Writer.TryWrite([]);

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var bytes = await _input.Reader.ReadAsync(cancellationToken);
        bytes.AsMemory().CopyTo(buffer);
        return bytes.Length;
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var written = new ReadOnlySequence<byte>(buffer);
        while (Frames.TryTake(ref written, out var frame))
        {
            Requests.Enqueue(new FrameReader().Request(frame.ToArray()));
        }

        return ValueTask.CompletedTask;
    }
}
