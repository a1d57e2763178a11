using System.Buffers;
using System.Buffers.Binary;

namespace Strongroom.Wire;

/// <summary>
/// Writes frames, one after the other, without allocating memory for each. Use one instance for each connection and direction; it is not
/// thread-safe. It wipes the encoder's buffer after each frame, because replies may contain plaintext and requests a password.
/// </summary>
public sealed class FrameWriter
{
    private const int HeadCount = 4;
    private const ulong FirstVersionWithCodes = 5;

    // The encoder does not clear its old buffer when it grows. So it starts with room for keys, passwords and the KMS's plaintexts.
    private const int FirstCapacity = 32 * 1024;
    private readonly FieldWriter _cbor = new(FirstCapacity);

    /// <summary>The connection's version of the protocol. Fields that later versions have added are left out. Default: the oldest.</summary>
    public ulong Version
    {
        get => _cbor.Version;
        set => _cbor.Version = value;
    }

    /// <exception cref="WireFormatException">the frame would be longer than the protocol allows</exception>
    public void Request<TRequest, TReply>(IBufferWriter<byte> output, ulong id, ulong epoch, ulong sequence, in TRequest request)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        WriteHead(TRequest.Count + TRequest.CountAdded(Version), id, (ulong)TRequest.Function, epoch, sequence);
        request.Write(_cbor);
        Finish(output);
    }

    /// <summary>Writes the reply to a successful request.</summary>
    /// <exception cref="WireFormatException">the frame would be longer than the protocol allows</exception>
    public void Reply<TReply>(IBufferWriter<byte> output, ulong id, ulong epoch, ulong sequence, in TReply reply)
        where TReply : IWireFields<TReply>
    {
        if (reply is PerformReply performed && PerformReplyFrame.TryWrite(output, id, epoch, sequence, performed))
        {
            return;
        }

        WriteHead(TReply.Count + TReply.CountAdded(Version), id, functionOrRv: 0, epoch, sequence);
        reply.Write(_cbor);
        Finish(output);
    }

    /// <summary>Writes the reply to a refused request.</summary>
    /// <param name="rv">a CKR_ value, not 0</param>
    /// <param name="sequence">the sequence of the last change that this HSM has applied</param>
    /// <param name="cause">the reason; the same text for each kind of refusal</param>
    public void Refusal(IBufferWriter<byte> output, ulong id, ulong rv, ulong epoch, ulong sequence, string cause) =>
        Refusal(output, id, rv, epoch, sequence, cause, RefusalCode.Other);

    /// <summary>Like the other overload, with a code for the versions of the protocol that have one.</summary>
    public void Refusal(IBufferWriter<byte> output, ulong id, ulong rv, ulong epoch, ulong sequence, string cause, RefusalCode code)
    {
        ArgumentOutOfRangeException.ThrowIfZero(rv);
        var hasCode = Version >= FirstVersionWithCodes;
        WriteHead(fieldCount: hasCode ? 2 : 1, id, rv, epoch, sequence);
        _cbor.WriteTextString(cause);
        if (hasCode)
        {
            _cbor.WriteUInt64((ulong)code);
        }

        Finish(output);
    }

    private void WriteHead(int fieldCount, ulong id, ulong functionOrRv, ulong epoch, ulong sequence)
    {
        _cbor.Reset();
        _cbor.WriteStartArray(HeadCount + fieldCount);
        _cbor.WriteUInt64(id);
        _cbor.WriteUInt64(functionOrRv);
        _cbor.WriteUInt64(epoch);
        _cbor.WriteUInt64(sequence);
    }

    private void Finish(IBufferWriter<byte> output)
    {
        _cbor.WriteEndArray();
        var size = _cbor.BytesWritten;
        if (size > ProtocolLimits.Frame)
        {
            throw new WireFormatException($"a frame of {size} bytes, at most {ProtocolLimits.Frame}");
        }

        var span = output.GetSpan(Frames.PrefixSize + size);
        BinaryPrimitives.WriteUInt32BigEndian(span, (uint)size);
        _cbor.Encode(span[Frames.PrefixSize..]);
        output.Advance(Frames.PrefixSize + size);
        _cbor.Reset(); // This clears the encoder's buffer. A test checks it, because .NET does not document it.
    }
}
