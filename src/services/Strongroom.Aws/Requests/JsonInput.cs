using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using Strongroom.Aws.ApiModels;

namespace Strongroom.Aws.Requests;

/// <summary>
/// Parses a request according to the API's model. Like AWS, it skips unknown members and treats null as absent.
/// It refuses duplicate members, because two parsers could use different ones.
/// </summary>
internal ref struct JsonInput(ReadOnlySpan<byte> body)
{
    private Utf8JsonReader _reader = new(body, new JsonReaderOptions { MaxDepth = RequestLimits.Depth });
    private int _values;

    /// <exception cref="AwsException">SerializationException: not JSON, too large, or a wrong type.</exception>
    public static JsonObject Read(ReadOnlySpan<byte> body, Shape shape)
    {
        if (body.IsEmpty)
        {
            return [];
        }

        if (!Utf8.IsValid(body))
        {
            throw Malformed("The request is not valid UTF-8.");
        }

        try
        {
            var input = new JsonInput(body);
            input._reader.Read();
            var read = input.ReadValue(shape) as JsonObject ?? throw Malformed("Start of structure or map expected.");
            return input._reader.Read() ? throw Malformed("There is data after the end of the request.") : read;
        }
        catch (JsonException)
        {
            throw Malformed("The request is not valid JSON, or nested too deeply.");
        }
        catch (InvalidOperationException)
        {
            throw Malformed("A string has an incomplete surrogate pair.");
        }
    }

    private JsonNode? ReadValue(Shape shape)
    {
        if (++_values > RequestLimits.Values)
        {
            throw Malformed($"The request has more than {RequestLimits.Values} values.");
        }

        return (_reader.TokenType, shape.Kind) switch
        {
            (JsonTokenType.Null, _) => null,
            (JsonTokenType.StartObject, ShapeKind.Structure or ShapeKind.Map) => ReadObject(shape),
            (JsonTokenType.StartArray, ShapeKind.List) => ReadList(shape.Item!),
            (JsonTokenType.String, ShapeKind.String) => JsonValue.Create(_reader.GetString()),
            (JsonTokenType.String, ShapeKind.Blob) => JsonText.Blob(
                _reader.TryGetBytesFromBase64(out var bytes) ? bytes : throw Malformed("A blob is not valid base64.")
            ),
            (JsonTokenType.True or JsonTokenType.False, ShapeKind.Boolean) => JsonValue.Create(_reader.GetBoolean()),
            (JsonTokenType.Number, ShapeKind.Integer) => JsonValue.Create((int)ReadInteger(int.MinValue, int.MaxValue)),
            (JsonTokenType.Number, ShapeKind.Long) => JsonValue.Create(ReadInteger(long.MinValue, long.MaxValue)),
            (JsonTokenType.Number, ShapeKind.Float or ShapeKind.Double or ShapeKind.Timestamp) => JsonValue.Create(ReadDouble()),
            (JsonTokenType.StartObject, _) => throw Malformed("Start of structure or map found where not expected."),
            (JsonTokenType.StartArray, _) => throw Malformed("Start of list found where not expected."),
            (var found, ShapeKind.Structure or ShapeKind.Map) => throw Malformed($"{AwsTokenName(found)} found where a structure or map is expected."),
            (var found, ShapeKind.List) => throw Malformed($"{AwsTokenName(found)} found where a list is expected."),
            var (found, wanted) => throw Malformed($"{AwsTokenName(found)} can not be converted to a {wanted}"),
        };
    }

    private JsonObject ReadObject(Shape shape)
    {
        var members = new JsonObject();
        while (_reader.Read() && _reader.TokenType != JsonTokenType.EndObject)
        {
            var name = _reader.GetString()!;
            _reader.Read();
            var member = shape.Kind == ShapeKind.Map ? shape.Item : shape.Members.GetValueOrDefault(name);
            if (member is null)
            {
                _reader.Skip();
            }
            else if (ReadValue(member) is { } value && !members.TryAdd(name, value))
            {
                throw Malformed($"The member {name} occurs twice.");
            }
        }

        return members;
    }

    private JsonArray ReadList(Shape item)
    {
        var items = new JsonArray();
        while (_reader.Read() && _reader.TokenType != JsonTokenType.EndArray)
        {
            // AWS ignores null in lists.
            if (ReadValue(item) is { } value)
            {
                items.Add(value);
            }
        }

        return items;
    }

    // 5.0 and 5e0 are also integers.
    private readonly long ReadInteger(long min, long max)
    {
        if (!_reader.TryGetInt64(out var number))
        {
            var fits = _reader.TryGetDecimal(out var exact) && decimal.IsInteger(exact) && exact >= min && exact <= max;
            number = fits ? (long)exact : throw Malformed("A number is not an integer, or is too large.");
        }

        return number >= min && number <= max ? number : throw Malformed("A number is too large.");
    }

    private readonly double ReadDouble() => _reader.TryGetDouble(out var value) && double.IsFinite(value) ? value : throw Malformed("A number is too large.");

    private static string AwsTokenName(JsonTokenType found) =>
        found switch
        {
            JsonTokenType.Number => "NUMBER_VALUE",
            JsonTokenType.String => "STRING_VALUE",
            JsonTokenType.True => "TRUE_VALUE",
            _ => "FALSE_VALUE",
        };

    private static AwsException Malformed(string message) => new("SerializationException", message);
}
