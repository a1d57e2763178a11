using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.Membership;

/// <summary>
/// The subkeys of the first epoch that must never change. Two of them identify repeated requests, and one is shared with the cluster's clones.
/// None encrypts a record. The cluster stores them before it destroys its first key, which can't be computed from them.
/// </summary>
internal sealed class LastingKeys(ClusterKeys keys, MembershipView membership)
{
    public const string Handle = "handle";
    public const string Attempt = "attempt";
    public const string Replica = "replica";

    public const string SealingPurpose = "lasting";
    private const ulong FirstEpoch = 1;

    // The order is part of the stored format.
    private static readonly string[] Purposes = [Handle, Attempt, Replica];

    /// <summary>Returns one of the keys. The caller must dispose it.</summary>
    public SecretBuffer Open(string purpose)
    {
        if (membership.Rotation is not { } stored)
        {
            return keys.Derive(purpose, FirstEpoch);
        }

        using var sealer = new Sealer(keys, SealingPurpose);
        using SecretBuffer all = sealer.OpenSecret(RotationRecord.Path, stored.Lasting);
        return SecretBuffer.CopyOf(SliceKey(all, purpose));
    }

    /// <summary>Returns the stored rotation record, or builds the first one, which contains these subkeys.</summary>
    public RotationRecord GetOrCreateRecord(DateTimeOffset now)
    {
        if (membership.Rotation is { } stored)
        {
            return stored;
        }

        using SecretBuffer all = SecretBuffer.Allocate(Purposes.Length * ClusterKeys.KeyLength);
        foreach (string purpose in Purposes)
        {
            using SecretBuffer key = Open(purpose);
            key.Span.CopyTo(SliceKey(all, purpose));
        }

        using var sealer = new Sealer(keys, SealingPurpose);
        return new RotationRecord(sealer.Seal(RotationRecord.Path, version: 0, all.Span), keys.CurrentEpoch, now);
    }

    private static Span<byte> SliceKey(SecretBuffer all, string purpose) =>
        all.Span.Slice(Array.IndexOf(Purposes, purpose) * ClusterKeys.KeyLength, ClusterKeys.KeyLength);
}
