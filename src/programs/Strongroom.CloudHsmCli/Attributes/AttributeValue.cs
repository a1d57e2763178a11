using System.Buffers.Binary;
using System.Formats.Asn1;
using System.Globalization;
using System.Text;

namespace Strongroom.CloudHsmCli.Attributes;

/// <summary>
/// Converts attribute values between their text and the encoding of PKCS#11 (CK_ULONG: 8 bytes little-endian; CK_BBOOL: 1 byte).
/// </summary>
internal static class AttributeValue
{
    private const int MaxText = 65536;

    /// <summary>Converts the value of NAME=VALUE to an attribute of a template.</summary>
    public static WireAttribute Parse(KeyAttribute attribute, string text) =>
        attribute.Form == AttributeForm.Template ? new(attribute.Type, null, ParseTemplate(text)) : new(attribute.Type, Encode(attribute, text), Nested: null);

    public static WireAttribute Flag(ulong type, bool value) => new(type, new[] { value ? (byte)1 : (byte)0 }, Nested: null);

    public static WireAttribute Number(ulong type, ulong value) => new(type, Encode(value), Nested: null);

    public static WireAttribute Text(ulong type, string value) => new(type, Encoding.UTF8.GetBytes(value), Nested: null);

    public static WireAttribute Bytes(ulong type, byte[] value) => new(type, value, Nested: null);

    public static ulong ReadNumber(ReadOnlySpan<byte> value) => value.Length == sizeof(ulong) ? BinaryPrimitives.ReadUInt64LittleEndian(value) : 0;

    public static JsonNode ToJson(KeyAttribute attribute, ReadOnlySpan<byte> value)
    {
        var number = ReadNumber(value);
        return attribute.Form switch
        {
            AttributeForm.Flag => JsonValue.Create(value is [not 0]),
            AttributeForm.Text => JsonValue.Create(Encoding.UTF8.GetString(value)),
            AttributeForm.Bytes => JsonValue.Create(Hex(value)),
            AttributeForm.Number => JsonValue.Create(number),
            AttributeForm.Class => NameOrNumber(KeyClass.All.FirstOrDefault(row => row.Number == number)?.Name),
            AttributeForm.KeyType => NameOrNumber(KeyKind.Of(number)?.Name),
            AttributeForm.Curve => JsonValue.Create(Curve.Of(value)?.Names[0] ?? Hex(value)),
            AttributeForm.Point => JsonValue.Create(Hex(WithoutOctetString(value))),
            AttributeForm.Mechanisms => JsonValue.Create(MechanismList.Print(value)),
            AttributeForm.Date => JsonValue.Create(Encoding.ASCII.GetString(value)),
            AttributeForm.ParameterSet => NameOrNumber(MlDsaParameters.All.FirstOrDefault(row => row.Number == number)?.Name),
            _ => throw new ArgumentOutOfRangeException(nameof(attribute)),
        };

        JsonValue NameOrNumber(string? name) => JsonValue.Create(name ?? $"0x{number:x}");
    }

    public static string Hex(ReadOnlySpan<byte> value) => "0x" + Convert.ToHexStringLower(value);

    public static byte[] ParseHex(string what, string text)
    {
        try
        {
            return Convert.FromHexString(text.StartsWith("0x", StringComparison.OrdinalIgnoreCase) ? text.AsSpan(2) : text);
        }
        catch (FormatException e)
        {
            throw new CommandRefusedException($"{what} is not hexadecimal (0x and pairs of digits): {text}", e);
        }
    }

    /// <summary>Returns the point in a CKA_EC_POINT, which is a DER OCTET STRING (PKCS#11 3.2, section 6.3.3).</summary>
    public static ReadOnlySpan<byte> WithoutOctetString(ReadOnlySpan<byte> value) =>
        AsnDecoder.TryReadPrimitiveOctetString(value, AsnEncodingRules.DER, out var content, out var consumed) && consumed == value.Length ? content : value;

    public static byte[] WithOctetString(ReadOnlySpan<byte> point)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        writer.WriteOctetString(point);
        return writer.Encode();
    }

    /// <summary>Returns all encodings that match a filter's value. "ec", for example, names two key types.</summary>
    public static byte[][] EncodeAlternatives(KeyAttribute attribute, string text) =>
        attribute.Form == AttributeForm.KeyType
            ? [.. RequireChoice(KeyKind.All, kind => kind.Name, attribute, text).Numbers.Select(Encode)]
            : [Encode(attribute, text)];

    /// <summary>Reads a template, for example for CKA_UNWRAP_TEMPLATE: one or more NAME=VALUE, separated by spaces or commas.</summary>
    public static WireAttribute[] ParseTemplate(string text) =>
        new AttributeList().Set(text.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)).ToArray();

    public static JsonObject PrintTemplate(WireAttribute[] members)
    {
        var json = new JsonObject();
        foreach (var member in members)
        {
            var definition = KeyAttribute.All.FirstOrDefault(attribute => attribute.Type == member.Type);
            var value = (member.Value ?? default).Span;
            json[definition?.Name ?? $"0x{member.Type:x}"] = definition is null ? Hex(value) : ToJson(definition, value);
        }

        return json;
    }

    private static byte[] Encode(KeyAttribute attribute, string text)
    {
        if (text.Length > MaxText)
        {
            throw new CommandRefusedException($"The value of {attribute.Name} is too long");
        }

        return attribute.Form switch
        {
            AttributeForm.Flag => [ParseFlag(attribute.Name, text) ? (byte)1 : (byte)0],
            AttributeForm.Text => Encoding.UTF8.GetBytes(text),
            AttributeForm.Bytes => ParseHex(attribute.Name, text),
            AttributeForm.Number => Encode(ParseNumber(attribute.Name, text)),
            AttributeForm.Class => Encode(RequireChoice(KeyClass.All, keyClass => keyClass.Name, attribute, text).Number),
            AttributeForm.KeyType => Encode(RequireChoice(KeyKind.All, kind => kind.Name, attribute, text).Number),
            AttributeForm.Curve => Curve.Named(text).Parameters,
            AttributeForm.Point => WithOctetString(ParseHex(attribute.Name, text)),
            AttributeForm.Mechanisms => [.. MechanismList.Parse(text).SelectMany(number => Encode(number))],
            AttributeForm.Date => ParseDate(attribute.Name, text),
            AttributeForm.ParameterSet => Encode(RequireChoice(MlDsaParameters.All, set => set.Name, attribute, text).Number),
            AttributeForm.Template => throw new CommandRefusedException($"{attribute.Name} can't be searched for"),
            _ => throw new ArgumentOutOfRangeException(nameof(attribute)),
        };
    }

    private static byte[] Encode(ulong number)
    {
        var bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, number);
        return bytes;
    }

    private static bool ParseFlag(string name, string text) =>
        text.ToLowerInvariant() switch
        {
            "true" => true,
            "false" => false,
            _ => throw new CommandRefusedException($"{name} must be true or false, not {text}"),
        };

    private static ulong ParseNumber(string name, string text) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new CommandRefusedException($"{name} is a number, not {text}");

    // CK_DATE has eight digits. The user may write hyphens between them.
    private static byte[] ParseDate(string name, string text)
    {
        var digits = text.Replace("-", "", StringComparison.Ordinal);
        var isDate = digits.Length == 8 && digits.All(char.IsAsciiDigit);
        return text.Length == 0 || isDate ? Encoding.ASCII.GetBytes(digits) : throw new CommandRefusedException($"{name} is a date, YYYY-MM-DD, not {text}");
    }

    private static T RequireChoice<T>(IReadOnlyList<T> choices, Func<T, string> nameOf, KeyAttribute attribute, string text)
        where T : class =>
        choices.FirstOrDefault(choice => nameOf(choice) == text)
        ?? throw new CommandRefusedException($"{attribute.Name} can't be {text}. Allowed values: {string.Join(", ", choices.Select(nameOf))}");
}
