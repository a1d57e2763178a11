using System.Formats.Cbor;

namespace Strongroom.Wire;

/// <summary>
/// Reads frames, one after the other, without allocating memory for each. Use one instance for each connection and direction; it is not
/// thread-safe. It accepts only the subset of CBOR that docs/reference/protocol.md describes (RFC 8949 4.2.1: definite lengths, shortest integers,
/// nothing after the array).
/// </summary>
public sealed class FrameReader
{
    private const int HeadCount = 4;

    // Canonical mode refuses indefinite lengths and integers that are not in their shortest form.
    private readonly FieldReader _cbor = new(CborConformanceMode.Canonical);
    private int _fieldCount;

    /// <summary>The connection's version of the protocol, which decides the fields that a request may have. Default: the oldest.</summary>
    public ulong Version
    {
        get => _cbor.Version;
        set => _cbor.Version = value;
    }

    /// <summary>Starts to read a request. Call <see cref="Fields{T}"/> next.</summary>
    /// <exception cref="WireFormatException">the frame is not a request</exception>
    public RequestHead Request(ReadOnlyMemory<byte> frame)
    {
        try
        {
            StartFrame(frame, isReply: false);
            return new RequestHead(_cbor.ReadUInt64(), (Function)_cbor.ReadUInt64(), _cbor.ReadUInt64(), _cbor.ReadUInt64());
        }
        catch (Exception e) when (IsMalformed(e))
        {
            throw new WireFormatException("request: " + e.Message, e);
        }
    }

    /// <summary>Starts to read a reply. Next call <see cref="Fields{T}"/> after CKR_OK, otherwise <see cref="Refusal"/>.</summary>
    /// <exception cref="WireFormatException">the frame is not a reply</exception>
    public ReplyHead Reply(ReadOnlyMemory<byte> frame)
    {
        try
        {
            StartFrame(frame, isReply: true);
            return new ReplyHead(Id: _cbor.ReadUInt64(), Rv: _cbor.ReadUInt64(), Epoch: _cbor.ReadUInt64(), Sequence: _cbor.ReadUInt64());
        }
        catch (Exception e) when (IsMalformed(e))
        {
            throw new WireFormatException("reply: " + e.Message, e);
        }
    }

    /// <summary>Reads the fields after the head. Unknown fields are skipped in a reply, and refused in a request. Byte strings are slices of the frame.</summary>
    /// <exception cref="WireFormatException">the fields are not those of <typeparamref name="T"/></exception>
    public T Fields<T>()
        where T : IWireFields<T>
    {
        if (_fieldCount < T.Count)
        {
            throw new WireFormatException($"{typeof(T).Name}: {_fieldCount} fields, not {T.Count}");
        }

        try
        {
            var fields = T.Read(_cbor);
            EndFrame();
            return fields;
        }
        catch (Exception e) when (IsMalformed(e))
        {
            throw new WireFormatException($"{typeof(T).Name}: {e.Message}", e);
        }
    }

    /// <summary>Reads why a request was refused.</summary>
    /// <exception cref="WireFormatException">the text is missing or longer than 1024 bytes</exception>
    public string Cause() => Refusal().Cause;

    /// <summary>Reads why a request was refused, in words and as a code. Version 4 of the protocol has no code.</summary>
    /// <exception cref="WireFormatException">the text is missing or longer than 1024 bytes</exception>
    public (string Cause, RefusalCode? Code) Refusal()
    {
        try
        {
            var cause = Wire.Fields.Text(_cbor, 1024, "refusal");
            var code = _fieldCount > 1 ? (RefusalCode?)_cbor.ReadUInt64() : null;
            EndFrame();
            return (cause, code);
        }
        catch (Exception e) when (IsMalformed(e))
        {
            throw new WireFormatException("refusal: " + e.Message, e);
        }
    }

    /// <summary>Drops the reference to the last frame, so that an idle connection does not keep its memory.</summary>
    public void Release() => _cbor.Reset(ReadOnlyMemory<byte>.Empty);

    private void StartFrame(ReadOnlyMemory<byte> frame, bool isReply)
    {
        _cbor.Reset(frame);
        _cbor.IsReply = isReply;
        var count = _cbor.ReadStartArray().GetValueOrDefault(-1);
        if (count < HeadCount)
        {
            throw new WireFormatException("not an array of at least 4 items");
        }

        _fieldCount = count - HeadCount;
    }

    private void EndFrame()
    {
        Wire.Fields.End(_cbor, "frame");
        if (_cbor.BytesRemaining != 0)
        {
            throw new WireFormatException($"{_cbor.BytesRemaining} bytes follow the array");
        }
    }

    // The exceptions that CborReader throws if the bytes are not CBOR, an item has the wrong type or a number is too large.
    private static bool IsMalformed(Exception e) => e is CborContentException or InvalidOperationException or OverflowException;
}
