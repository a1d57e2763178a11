using System.Buffers.Binary;
using System.Text.Json.Serialization;

namespace Strongroom.HsmHost.RootsOfTrust.Tpm;

/// <summary>An object or counter in a TPM's permanent memory.</summary>
/// <param name="Name">The hash of its public part. It distinguishes our entry from another program's entry at the same handle.</param>
internal sealed record TpmEntry(uint Handle, byte[] Name)
{
    private const uint HandleIsTaken = 0x14C;
    private const int MaxAttempts = 16;

    /// <summary>Whether the handle is an NV index (TPM_HT_NV_INDEX). Otherwise it is a persistent object.</summary>
    [JsonIgnore]
    public bool IsCounter => Handle >> 24 == 1;

    public bool IsSameAs(TpmEntry other) => Handle == other.Handle && Name.AsSpan().SequenceEqual(other.Name);

    /// <summary>Stores an entry at a random free handle, because other HSMs and programs use the same TPM.</summary>
    /// <param name="store">Stores the entry at a handle, and returns the TPM's response code.</param>
    public static uint StoreAtFreeHandle(TpmConnection tpm, uint first, uint count, Func<uint, uint> store)
    {
        Span<byte> random = stackalloc byte[sizeof(uint)];
        for (var attempt = 1; ; attempt++)
        {
            RandomSource.Fill(random);
            var handle = first + (BinaryPrimitives.ReadUInt32BigEndian(random) % count);
            var code = store(handle);
            if (TpmConnection.BaseCodeOf(code) != HandleIsTaken || attempt == MaxAttempts)
            {
                tpm.Check(code);
                return handle;
            }
        }
    }

    public override string ToString() => $"0x{Handle:x8}:{Convert.ToHexString(Name)}";
}
