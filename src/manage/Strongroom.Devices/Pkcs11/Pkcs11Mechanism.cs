using Strongroom.Pkcs11;

namespace Strongroom.Devices.Pkcs11;

/// <summary>A mechanism with its parameter.</summary>
/// <param name="Fields">The members of the parameter's C structure: a <c>ulong</c> for a number or a null pointer, a <c>byte[]</c> for a pointer.</param>
internal sealed record Pkcs11Mechanism(Ck.Mechanism Type, params object[] Fields)
{
    public static Pkcs11Mechanism OaepSha256 { get; } = new(Ck.Mechanism.RsaOaep, (ulong)Ck.Mechanism.Sha256, Ckg.Mgf1Sha256, Ckz.DataSpecified, 0UL, 0UL);

    public static Pkcs11Mechanism OaepSha1 { get; } = new(Ck.Mechanism.RsaOaep, (ulong)Ck.Mechanism.Sha1, Ckg.Mgf1Sha1, Ckz.DataSpecified, 0UL, 0UL);

    /// <summary>The HSM generates the IV, and returns it before ciphertext and tag.</summary>
    public static Pkcs11Mechanism GcmWithIvFirst { get; } = new(Ck.Mechanism.CloudHsmAesGcm, 0UL, 0UL, 0UL, 0UL, 0UL, 128UL);

    public static implicit operator Pkcs11Mechanism(Ck.Mechanism type) => new(type);

    /// <summary>CK_ECDH1_DERIVE_PARAMS: no KDF, no shared data (length and pointer 0), and the peer's point.</summary>
    public static Pkcs11Mechanism Ecdh(byte[] point) => new(Ck.Mechanism.Ecdh, Ckd.Null, 0UL, 0UL, (ulong)point.Length, point);
}
