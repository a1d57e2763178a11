using System.Buffers.Binary;
using Google.Protobuf;

namespace Strongroom.Store.Etcd.Gate;

/// <summary>Sends messages on a gate's socket. Each begins with its length in four bytes.</summary>
internal static class GateFrames
{
    public static async Task WriteAsync(Stream stream, IMessage message, CancellationToken cancel)
    {
        var frame = new byte[sizeof(int) + message.CalculateSize()];
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - sizeof(int));
        message.WriteTo(frame.AsSpan(sizeof(int)));
        await stream.WriteAsync(frame, cancel);
    }

    /// <exception cref="IOException">The connection has ended, or the message is not valid.</exception>
    public static async Task<T> ReadAsync<T>(Stream stream, MessageParser<T> parser, int maxLength, CancellationToken cancel)
        where T : IMessage<T>
    {
        var header = new byte[sizeof(int)];
        await stream.ReadExactlyAsync(header, cancel);
        var length = BinaryPrimitives.ReadUInt32BigEndian(header);
        if (length > maxLength)
        {
            throw new IOException($"The message has {length} bytes, but the limit is {maxLength}.");
        }

        var message = new byte[length];
        await stream.ReadExactlyAsync(message, cancel);
        return parser.ParseFrom(message);
    }
}
