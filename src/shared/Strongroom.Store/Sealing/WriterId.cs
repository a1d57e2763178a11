using System.Buffers.Binary;
using Strongroom.Crypto;

namespace Strongroom.Store.Sealing;

/// <summary>Identifies the process that encrypted a record. A process generates 128 random bits when it starts to encrypt, and again after
/// <see cref="Sealer.SealsPerWriter"/> encryptions. The key is derived from this id, so that no two processes use the same key.</summary>
public readonly record struct WriterId(UInt128 Value)
{
    /// <summary>Length in bytes.</summary>
    public const int Length = 16;

    public static WriterId Generate()
    {
        Span<byte> bytes = stackalloc byte[Length];
        RandomSource.Fill(bytes);
        return Read(bytes);
    }

    public static WriterId Read(ReadOnlySpan<byte> bytes) => new(BinaryPrimitives.ReadUInt128BigEndian(bytes));

    public void Write(Span<byte> bytes) => BinaryPrimitives.WriteUInt128BigEndian(bytes, Value);
}
