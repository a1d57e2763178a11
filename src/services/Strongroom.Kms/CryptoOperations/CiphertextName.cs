namespace Strongroom.Kms.CryptoOperations;

/// <summary>
/// The start of a symmetric ciphertext, which names its key and material. The HSM checks the rest.
/// The layout is described in docs/reference/kms-formats.md.
/// </summary>
internal sealed record CiphertextName(string Key, string Material)
{
    /// <summary>The length of this beginning in bytes.</summary>
    public const int Size = MaterialOffset + MaterialSize;

    /// <summary>The formats: encrypted by the KMS's HSMs, a customer's cluster, or the HSMs and then a proxy.</summary>
    public const byte InHsms = 1;
    public const byte InCluster = 2;
    public const byte BehindProxy = 3;

    private const int IdOffset = 2;
    private const int MaterialOffset = 18;
    private const int MaterialSize = 32;
    private const int IvAndTagSize = 28;
    private const int SaltSize = 32;
    private const string MultiRegionPrefix = "mrk-";

    /// <returns>Null if the data is not a ciphertext of this KMS.</returns>
    public static CiphertextName? Read(ReadOnlySpan<byte> ciphertext)
    {
        var minLength = Size + IvAndTagSize + (ciphertext is [InHsms, ..] ? SaltSize : 0);
        var hasFormatAndRegionFlag = ciphertext is [InHsms or InCluster or BehindProxy, 0 or 1, ..];
        if (ciphertext.Length < minLength || !hasFormatAndRegionFlag)
        {
            return null;
        }

        var isMultiRegion = ciphertext[1] == 1;
        var keyGuid = new Guid(ciphertext.Slice(IdOffset, MaterialOffset - IdOffset), bigEndian: true);
        var key = isMultiRegion ? $"{MultiRegionPrefix}{keyGuid:N}" : keyGuid.ToString("D");
        return new CiphertextName(key, Convert.ToHexStringLower(ciphertext.Slice(MaterialOffset, MaterialSize)));
    }

    /// <summary>Returns the beginning of a ciphertext that the KMS assembles itself.</summary>
    public static byte[] Write(byte format, string key, string material)
    {
        var isMultiRegion = key.StartsWith(MultiRegionPrefix, StringComparison.Ordinal);
        var id = Guid.Parse(isMultiRegion ? key[MultiRegionPrefix.Length..] : key).ToByteArray(bigEndian: true);
        return [format, isMultiRegion ? (byte)1 : (byte)0, .. id, .. Convert.FromHexString(material)];
    }
}
