using Strongroom.Kms.Access;
using Strongroom.Kms.Databases;

namespace Strongroom.Kms.Keys;

/// <summary>Changes one key, as most operations do.</summary>
internal sealed class KeyChange(RecordStore records, KeyAccess access, NeededKeys needed)
{
    /// <summary>Changes the key that the request names, if the caller has permission.</summary>
    public async Task<JsonObject> ChangeAsync(AwsCall call, Func<KeyRecord, KeyRecord> change, CancellationToken cancel)
    {
        var key = access.Require(call).Record;
        ManagedKeys.RequireCustomerKey(key);
        await ChangeAsync(key.Name, OperationRule.Of(call.Operation).Need, change, cancel);
        return [];
    }

    /// <summary>Changes a key. If it is a multi-Region key, the properties that all its regions share change in all of them at once.</summary>
    /// <param name="need">The state that the key must still have.</param>
    public Task<KeyRecord> ChangeAsync(KeyName name, KeyNeed need, Func<KeyRecord, KeyRecord> change, CancellationToken cancel)
    {
        return records.ChangeAsync(PutIfChanged, cancel);

        KeyRecord PutIfChanged(ChangeSet set)
        {
            var old = set.Key(name) ?? throw KmsErrors.NoKey(name.Id);
            KeyStates.Require(set.State.Key(name)!.Record, need);
            var changed = change(old);
            if (changed != old)
            {
                needed.Check(set, set.State.Key(name)!.Record, changed);
                set.Put(changed);
                UpdateOtherRegions(set, changed);
            }

            return changed;
        }
    }

    public static IEnumerable<string> RegionsOf(KeyRecord key) => [key.PrimaryRegion!, .. key.ReplicaRegions];

    public static IEnumerable<KeyRecord> InOtherRegions(ChangeSet set, KeyRecord key)
    {
        var regions = key.IsMultiRegion ? RegionsOf(key).Where(region => region != key.Region) : [];
        return regions.Select(region => set.Key(key.Name with { Region = region })).OfType<KeyRecord>();
    }

    /// <summary>Copies the primary's list of materials for a replica. Each region imports its own tokens.</summary>
    /// <param name="regional">The replica's current materials. Their tokens and expiry dates are kept.</param>
    public static Material[] WithOwnTokens(Material[] primary, Material[] regional) =>
        [
            .. from material in primary
            let earlier = Array.Find(regional, other => other.Id == material.Id)
            select material with
            {
                Token = earlier?.Token ?? [],
                ValidTo = earlier?.ValidTo,
            },
        ];

    private static void UpdateOtherRegions(ChangeSet set, KeyRecord changed)
    {
        foreach (var replica in InOtherRegions(set, changed))
        {
            var synced = WithSharedProperties(replica, changed);
            if (synced != replica)
            {
                set.Put(synced);
            }
        }
    }

    // All regions share generated material. Imported material is imported in each region, so only the primary's
    // list of materials is shared, without its tokens.
    private static Material[] SharedMaterials(KeyRecord replica, KeyRecord changed)
    {
        if (changed.Origin != KeyRecord.Imported)
        {
            return changed.Materials;
        }

        return changed.IsPrimary ? WithOwnTokens(changed.Materials, replica.Materials) : replica.Materials;
    }

    private static KeyRecord WithSharedProperties(KeyRecord replica, KeyRecord changed) =>
        replica with
        {
            Materials = SharedMaterials(replica, changed),
            Decisions = Math.Max(replica.Decisions, changed.Decisions),
            RotationDays = changed.RotationDays,
            NextRotation = changed.NextRotation,
            PrimaryRegion = changed.PrimaryRegion,
            PrimaryAccount = changed.PrimaryAccount,
            ReplicaRegions = changed.ReplicaRegions,
        };
}
