using System.Formats.Cbor;
using System.Text.Json.Nodes;
using Strongroom.Aws.ApiModels;

namespace Strongroom.Aws.Requests;

/// <summary>Parses a CBOR request by the API's model, with the same result as <see cref="JsonInput"/>.</summary>
internal sealed class CborInput(ReadOnlyMemory<byte> body)
{
    // The strict mode refuses invalid UTF-8. It accepts indefinite lengths, and numbers that are longer than necessary.
    private readonly CborReader _reader = new(body, CborConformanceMode.Strict);
    private int _values;

    /// <exception cref="AwsException">SerializationException: the request is not CBOR or is too large, or a value has the wrong type.</exception>
    public static JsonObject Read(ReadOnlyMemory<byte> body, Shape shape)
    {
        if (body.IsEmpty)
        {
            return [];
        }

        try
        {
            var input = new CborInput(body);
            var read = input.ReadValue(shape) as JsonObject ?? throw Malformed("Start of structure or map expected.");
            return input._reader.BytesRemaining > 0 ? throw Malformed("There is data after the end of the request.") : read;
        }
        catch (Exception wrong) when (wrong is CborContentException or InvalidOperationException)
        {
            // CborReader throws InvalidOperationException for the reserved bytes FC to FE.
            throw Malformed("The request is not valid CBOR, or a member occurs twice.");
        }
        catch (OverflowException)
        {
            throw Malformed("A number is too large.");
        }
    }

    private static AwsException Malformed(string message) => new("SerializationException", message);

    private static bool IsInteger(CborReaderState found) => found is CborReaderState.UnsignedInteger or CborReaderState.NegativeInteger;

    private static bool IsNumber(CborReaderState found) =>
        IsInteger(found) || found is CborReaderState.HalfPrecisionFloat or CborReaderState.SinglePrecisionFloat or CborReaderState.DoublePrecisionFloat;

    private JsonNode? ReadValue(Shape shape)
    {
        if (++_values > RequestLimits.Values)
        {
            throw Malformed($"The request has more than {RequestLimits.Values} values.");
        }

        var state = Peek();
        return (state, shape.Kind) switch
        {
            // Smithy: servers read undefined as null.
            (CborReaderState.Null or CborReaderState.SimpleValue, _) => _reader.ReadSimpleValue() is CborSimpleValue.Null or CborSimpleValue.Undefined
                ? null
                : throw Malformed("The request has an unknown simple value."),
            (CborReaderState.StartMap, ShapeKind.Structure or ShapeKind.Map) => ReadMap(shape),
            (CborReaderState.StartArray, ShapeKind.List) => ReadList(shape.Item!),
            (CborReaderState.TextString or CborReaderState.StartIndefiniteLengthTextString, ShapeKind.String) => JsonValue.Create(_reader.ReadTextString()),
            (CborReaderState.ByteString or CborReaderState.StartIndefiniteLengthByteString, ShapeKind.Blob) => JsonText.Blob(_reader.ReadByteString()),
            (CborReaderState.Boolean, ShapeKind.Boolean) => JsonValue.Create(_reader.ReadBoolean()),
            (CborReaderState.Tag, ShapeKind.Timestamp) => _reader.ReadTag() == CborTag.UnixTimeSeconds && IsNumber(Peek())
                ? JsonValue.Create(ReadFiniteDouble())
                : throw Malformed("A timestamp must be a number with the tag 1."),
            (_, ShapeKind.Integer) when IsNumber(state) => JsonValue.Create(checked((int)ReadInteger())),
            (_, ShapeKind.Long) when IsNumber(state) => JsonValue.Create(ReadInteger()),
            (_, ShapeKind.Float or ShapeKind.Double) when IsNumber(state) => JsonValue.Create(ReadFiniteDouble()),
            _ => throw Malformed($"{state} can not be converted to a {shape.Kind}"),
        };
    }

    private JsonObject ReadMap(Shape shape)
    {
        var members = new JsonObject();
        _reader.ReadStartMap();
        for (var state = Peek(); state != CborReaderState.EndMap; state = Peek())
        {
            var name = state is CborReaderState.TextString or CborReaderState.StartIndefiniteLengthTextString
                ? _reader.ReadTextString()
                : throw Malformed("The name of a member is not a text string.");
            var memberShape = shape.Kind == ShapeKind.Map ? shape.Item : shape.Members.GetValueOrDefault(name);
            if (memberShape is null)
            {
                Skip();
            }
            else if (ReadValue(memberShape) is { } value && !members.TryAdd(name, value))
            {
                throw Malformed($"The member {name} occurs twice.");
            }
        }

        _reader.ReadEndMap();
        return members;
    }

    private JsonArray ReadList(Shape item)
    {
        var items = new JsonArray();
        _reader.ReadStartArray();
        while (Peek() != CborReaderState.EndArray)
        {
            if (ReadValue(item) is { } value)
            {
                items.Add(value);
            }
        }

        _reader.ReadEndArray();
        return items;
    }

    // Skips one value, with its tags and all that it contains. CborReader.SkipValue could do that too, but it would
    // throw the same exception for a value that is too deep as for a malformed one.
    private void Skip()
    {
        var depth = _reader.CurrentDepth;
        CborReaderState state;
        do
        {
            state = Peek();
            switch (state)
            {
                case CborReaderState.Tag:
                    _reader.ReadTag();
                    break;
                case CborReaderState.StartMap:
                    _reader.ReadStartMap();
                    break;
                case CborReaderState.EndMap:
                    _reader.ReadEndMap();
                    break;
                case CborReaderState.StartArray:
                    _reader.ReadStartArray();
                    break;
                case CborReaderState.EndArray:
                    _reader.ReadEndArray();
                    break;
                default:
                    _reader.SkipValue();
                    break;
            }
        } while (state == CborReaderState.Tag || _reader.CurrentDepth > depth);
    }

    private CborReaderState Peek() => _reader.CurrentDepth <= RequestLimits.Depth ? _reader.PeekState() : throw Malformed("The request is nested too deeply.");

    // As in JSON, 5.0 is also an integer.
    private long ReadInteger()
    {
        if (IsInteger(Peek()))
        {
            return _reader.ReadInt64();
        }

        var number = _reader.ReadDouble();
        return double.IsInteger(number) ? checked((long)number) : throw Malformed("A number is not an integer.");
    }

    private double ReadFiniteDouble()
    {
        var number = IsInteger(Peek()) ? _reader.ReadInt64() : _reader.ReadDouble();
        return double.IsFinite(number) ? number : throw Malformed("A number is not finite.");
    }
}
