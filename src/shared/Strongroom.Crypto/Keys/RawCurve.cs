namespace Strongroom.Crypto;

/// <summary>A curve whose keys are 32 raw bytes: Ed25519 (RFC 8032) or X25519 (RFC 7748).</summary>
public sealed class RawCurve
{
    /// <summary>Length of a private and of a public key, in bytes.</summary>
    public const int KeySize = 32;

    private RawCurve(byte number, string name, string oid, string[] otherNames)
    {
        Number = number;
        Name = name;
        Oid = Convert.FromHexString(oid);
        OtherNames = [.. otherNames.Select(Convert.FromHexString)];
    }

    /// <summary>For signatures.</summary>
    public static RawCurve Ed25519 { get; } = new(64, "ED25519", "06032B6570", ["130C656477617264733235353139", "06092B06010401DA470F01"]);

    /// <summary>For Diffie-Hellman.</summary>
    public static RawCurve X25519 { get; } =
        // OpenSC before 0.24 sends the last one, whose length byte is too large by one.
        new(65, "X25519", "06032B656E", ["130A63757276653235353139", "060A2B060104019755010501", "130B63757276653235353139"]);

    /// <summary>The number in our key encodings. Never reuse one, not even one of <see cref="EcCurve"/>.</summary>
    public byte Number { get; }

    /// <summary>The name in libcrypto.</summary>
    public string Name { get; }

    /// <summary>The object identifier in DER (RFC 8410).</summary>
    public byte[] Oid { get; }

    /// <summary>Other names in CKA_EC_PARAMS: PKCS#11's PrintableString, and OIDs from before RFC 8410.</summary>
    public IReadOnlyList<byte[]> OtherNames { get; }

    /// <summary>Whether CKA_EC_PARAMS names this curve.</summary>
    public bool IsNamedBy(ReadOnlySpan<byte> parameters)
    {
        foreach (var other in OtherNames)
        {
            if (parameters.SequenceEqual(other))
            {
                return true;
            }
        }

        return parameters.SequenceEqual(Oid);
    }

    public override string ToString() => Name;
}
