using System.Buffers.Binary;

namespace Strongroom.Hsm.KmsKeys;

/// <summary>
/// SHA-256 of an encrypted token, which is its key in the cache. With the id as key, a caller could get another key by giving a wrong id.
/// </summary>
internal readonly record struct SealedName(UInt128 High, UInt128 Low)
{
    public static SealedName Of(ReadOnlySpan<byte> token)
    {
        Span<byte> hash = stackalloc byte[32];
        Digest.Compute(DigestAlgorithm.Sha256, token, hash);
        return new SealedName(BinaryPrimitives.ReadUInt128BigEndian(hash), BinaryPrimitives.ReadUInt128BigEndian(hash[16..]));
    }
}
