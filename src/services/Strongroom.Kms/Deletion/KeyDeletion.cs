using Strongroom.Files;
using Strongroom.Kms.Access;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.HsmCalls;

namespace Strongroom.Kms.Deletion;

/// <summary>
/// ScheduleKeyDeletion and CancelKeyDeletion. The HSMs measure the waiting period too, and refuse to use the key as soon as the period
/// begins. So even an attacker who controls this server can't shorten the period, and an older copy of the records does not restore the key.
/// In the HSMs, a multi-Region key ends with its last region.
/// </summary>
internal sealed class KeyDeletion(KmsState kmsState, KeyAccess access, KeyChange changes, KeyFleet fleet, PassedTime passedTime, TimeProvider time)
{
    private const int MinDays = 7;
    private const int MaxDays = 30;

    public async Task<JsonObject> ScheduleAsync(AwsCall call, CancellationToken cancel)
    {
        var days = call.Input.Number("PendingWindowInDays") ?? MaxDays;
        var key = access.Require(call).Record;
        if (days is < MinDays or > MaxDays)
        {
            throw KmsErrors.Invalid(
                $"1 validation error detected: Value '{days}' at 'pendingWindowInDays' failed to satisfy constraint: Member must have value from {MinDays} to {MaxDays}"
            );
        }

        ManagedKeys.RequireCustomerKey(key);
        passedTime.Look();

        // The record is changed first. If this server stops now, the background work informs the HSMs later.
        key = await changes.ChangeAsync(key.Name, KeyNeed.NotEnding, Schedule, cancel);
        if (IsLastRegion(key, kmsState))
        {
            await fleet.SetDeletionAsync(call.RequestId, key.Id, days, key.Decisions, cancel);
        }

        var answer = new JsonObject
        {
            ["KeyId"] = key.Arn,
            ["DeletionDate"] = key.Deletion is { } deletion ? Members.Seconds(deletion) : null,
            ["KeyState"] = KeyStates.Of(key).ToString(),
            ["PendingWindowInDays"] = days,
        };
        return Members.Compact(answer);

        KeyRecord Schedule(KeyRecord old) =>
            old with
            {
                Decisions = old.Decisions + 1,
                DeletionWait = days,
                // A primary key gets its date only when its last replica is deleted.
                Deletion = old is { IsPrimary: true, ReplicaRegions.Length: > 0 } ? null : time.GetUtcNow().AddDays(days),
            };
    }

    public async Task<JsonObject> CancelAsync(AwsCall call, CancellationToken cancel)
    {
        var key = access.Require(call).Record;
        if (key.DeletionWait is null || key.IsBeingCreated)
        {
            throw KmsErrors.KeyInState(key.Arn, "not pending deletion");
        }

        // The background work deletes the key within a minute, and may have begun already.
        if (IsWaitOver(key, passedTime))
        {
            throw KmsErrors.NoKey(key.Arn);
        }

        await CancelAsync(key, call.RequestId, kmsState, changes, fleet, cancel);
        return new JsonObject { ["KeyId"] = key.Arn };
    }

    /// <summary>Cancels a deletion, first in the HSMs. As in AWS, the key is disabled afterwards.</summary>
    public static async Task CancelAsync(KeyRecord key, string request, KmsState state, KeyChange changes, KeyFleet fleet, CancellationToken cancel)
    {
        if (IsLastRegion(key, state))
        {
            await fleet.SetDeletionAsync(request, key.Id, days: 0, version: key.Decisions + 1, cancel);
        }

        await changes.ChangeAsync(key.Name, KeyNeed.None, Cancel, cancel);

        static KeyRecord Cancel(KeyRecord old) =>
            old.DeletionWait is null ? old : old with { Decisions = old.Decisions + 1, DeletionWait = null, Deletion = null, IsDisabled = true };
    }

    /// <summary>Whether a key's waiting period is over. Then its deletion can no longer be cancelled.</summary>
    public static bool IsWaitOver(KeyRecord key, PassedTime passed) =>
        key is { Deletion: { } end, DeletionWait: { } days }
        && passed.IsOver(end, key.IsBeingCreated ? KeyStoreKeyCreation.MaxCreationTime : TimeSpan.FromDays(days));

    /// <summary>Whether this record is the last one of a key in the KMS's own HSMs. A multi-Region key has one record for each region.</summary>
    public static bool IsLastRegion(KeyRecord key, KmsState state)
    {
        return key.Origin != KeyRecord.InCluster && !(key.IsMultiRegion && KeyChange.RegionsOf(key).Any(HasOtherRecord));

        bool HasOtherRecord(string region) => region != key.Region && state.Key(key.Name with { Region = region }) is not null;
    }
}
