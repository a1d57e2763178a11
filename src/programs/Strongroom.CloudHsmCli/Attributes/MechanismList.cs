using System.Globalization;
using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Attributes;

/// <summary>The text of CKA_ALLOWED_MECHANISMS: "aes-key-wrap", or hexadecimal numbers of mechanisms joined by "+".</summary>
internal static class MechanismList
{
    private const string KeyWrapName = "aes-key-wrap";

    private static readonly ulong[] KeyWrap =
    [
        Ckm.AesKeyWrap,
        Ckm.AesKeyWrapPad,
        Ckm.AesKeyWrapKwp,
        Ckm.CloudhsmAesKeyWrapNoPad,
        Ckm.CloudhsmAesKeyWrapPkcs5Pad,
        Ckm.CloudhsmAesKeyWrapZeroPad,
    ];

    public static IEnumerable<ulong> Parse(string text) => text == KeyWrapName ? KeyWrap : text.Split('+').Select(ParseNumber);

    public static string Print(ReadOnlySpan<byte> value)
    {
        ulong[] numbers = [.. value.ToArray().Chunk(sizeof(ulong)).Select(bytes => AttributeValue.ReadNumber(bytes))];
        return numbers.SequenceEqual(KeyWrap) ? KeyWrapName : string.Join('+', numbers.Select(number => $"0x{number:x}"));
    }

    private static ulong ParseNumber(string text) =>
        text.StartsWith("0x", StringComparison.Ordinal)
        && ulong.TryParse(text.AsSpan(2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new CommandRefusedException($"allowed-mechanisms can't be {text}. Give {KeyWrapName}, or numbers such as 0x2109+0x210b");
}
