using System.Buffers.Binary;
using static Strongroom.Audit.AuditOperation;

namespace Strongroom.Audit;

/// <summary>
/// The events that a full log must not lose. Before the HSM deletes the only copy of such an event, it logs the event again as
/// <see cref="AuditKept"/>. That event has the same fields. Its digest has the original's operation (2 bytes), number (8) and time (8).
/// </summary>
public static class ChangeEvents
{
    private const ulong SessionBit = 1UL << 62;
    private const uint Ok = 0;
    private const uint DeviceError = 0x30; // also means that the store has not confirmed a change

    public static bool IsSessionObject(ulong handle) => (handle & SessionBit) != 0;

    /// <summary>Whether an event has or may have changed the cluster, or has let a stored key leave the HSM.</summary>
    /// <remarks>Only what is listed here is a use, so that a new operation is kept.</remarks>
    public static bool IsChange(EventRecord e) =>
        e.Result is Ok or DeviceError
        && e.Operation switch
        {
            >= Login and <= CloseSession => false,
            >= Encrypt and <= SeedRandom => false,
            SealData or OpenData or UseKeyToken or AttestKey or DestroySessionObject => false,
            AuditCut or AuditRead or AuditSummary => false,

            // Programs create and export session objects as often as they use keys. A copy can lead to the export of its stored original.
            CreateObject or ModifyObject or GenerateKey or UnwrapKey or DeriveKey or DecapsulateKey or ReadSecretValue => IsStored(e.Key),
            WrapKey or EncapsulateKey => IsStored(e.SecondKey),
            GenerateKeyPair or CopyObject => IsStored(e.Key) || IsStored(e.SecondKey),
            _ => true,
        };

    /// <summary>Returns the digest field of the <see cref="AuditKept"/> event for a change.</summary>
    public static AuditDigest DescribeOriginal(EventRecord change)
    {
        Span<byte> field = new byte[AuditDigest.Size];
        BinaryPrimitives.WriteUInt16LittleEndian(field, (ushort)change.Operation);
        BinaryPrimitives.WriteUInt64LittleEndian(field[2..], change.Sequence);
        BinaryPrimitives.WriteInt64LittleEndian(field[10..], AuditTime.ToMicroseconds(change.Time));
        return AuditDigest.From(field);
    }

    /// <summary>Returns the event that an <see cref="AuditKept"/> event repeats. Null for any other event.</summary>
    public static EventRecord? FindOriginal(EventRecord e)
    {
        if (e is not { Operation: AuditKept, Digest: { } digest })
        {
            return null;
        }

        ReadOnlySpan<byte> field = digest;
        return e with
        {
            Operation = (AuditOperation)BinaryPrimitives.ReadUInt16LittleEndian(field),
            Sequence = BinaryPrimitives.ReadUInt64LittleEndian(field[2..]),
            Time = AuditTime.FromMicroseconds(BinaryPrimitives.ReadInt64LittleEndian(field[10..])),
            Digest = null,
        };
    }

    private static bool IsStored(ulong? handle) => handle is { } given && !IsSessionObject(given);
}
