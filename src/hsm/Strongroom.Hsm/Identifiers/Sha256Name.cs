using System.Buffers.Binary;

namespace Strongroom.Hsm.Identifiers;

/// <summary>The SHA-256 of some bytes, as the key of a dictionary.</summary>
internal readonly record struct Sha256Name(UInt128 High, UInt128 Low)
{
    public static Sha256Name Of(ReadOnlySpan<byte> bytes)
    {
        Span<byte> hash = stackalloc byte[32];
        Digest.Compute(DigestAlgorithm.Sha256, bytes, hash);
        return new Sha256Name(BinaryPrimitives.ReadUInt128BigEndian(hash), BinaryPrimitives.ReadUInt128BigEndian(hash[16..]));
    }
}
