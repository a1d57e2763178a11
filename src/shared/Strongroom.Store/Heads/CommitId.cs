using System.Buffers.Binary;
using Strongroom.Crypto;

namespace Strongroom.Store.Heads;

/// <summary>128 random bits that identify a commit. With it, a commit that the store did not answer can be found.</summary>
public readonly record struct CommitId(UInt128 Value)
{
    /// <summary>Length in bytes.</summary>
    public const int Length = 16;

    public static CommitId Generate()
    {
        Span<byte> bytes = stackalloc byte[Length];
        RandomSource.Fill(bytes);
        return Read(bytes);
    }

    public static CommitId Read(ReadOnlySpan<byte> bytes) => new(BinaryPrimitives.ReadUInt128BigEndian(bytes));

    public void Write(Span<byte> bytes) => BinaryPrimitives.WriteUInt128BigEndian(bytes, Value);
}
