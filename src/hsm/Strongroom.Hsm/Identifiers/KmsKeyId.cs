using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Strongroom.Hsm.Identifiers;

/// <summary>The id of a KMS key, in AWS's format: a UUID, or <c>mrk-</c> and 32 hexadecimal digits for a multi-Region key.</summary>
public sealed record KmsKeyId
{
    /// <summary>Bytes of the binary form: 0 (UUID) or 1 (multi-Region), then 128 bits in the text's order.</summary>
    public const int Size = 17;

    private const string MultiRegionPrefix = "mrk-";
    private readonly Guid _number;
    private readonly string _text;

    private KmsKeyId(bool isMultiRegion, Guid number)
    {
        IsMultiRegion = isMultiRegion;
        _number = number;
        _text = isMultiRegion ? $"{MultiRegionPrefix}{number:N}" : number.ToString("D", CultureInfo.InvariantCulture);
    }

    public bool IsMultiRegion { get; }

    /// <summary>Parses an id in lower case. AWS returns ids only in this form.</summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out KmsKeyId? id)
    {
        bool isMultiRegion = text.StartsWith(MultiRegionPrefix, StringComparison.Ordinal);
        string digits = isMultiRegion ? text[MultiRegionPrefix.Length..] : text;
        string format = isMultiRegion ? "N" : "D";
        id = Guid.TryParseExact(digits, format, out Guid number) ? new KmsKeyId(isMultiRegion, number) : null;
        return id is not null && id.ToString() == text;
    }

    public void Write(Span<byte> output)
    {
        output[0] = IsMultiRegion ? (byte)1 : (byte)0;
        _number.TryWriteBytes(output[1..], bigEndian: true, out _);
    }

    public override string ToString() => _text;
}
