using Strongroom.Kms.Access;
using Strongroom.Kms.HsmCalls;
using Strongroom.Kms.Seeds;
using Strongroom.Kms.Tags;

namespace Strongroom.Kms.Keys;

/// <summary>SeedKey, which AWS does not have: creates one key of a seed file in the caller's account. An existing key gets the seed's aliases, policy and tags.</summary>
internal sealed class KeySeeding(
    RecordStore records,
    KeyAccess access,
    KeyCreation creation,
    KeyFleet fleet,
    TimeProvider time,
    Func<CancellationToken, Task<bool>>? takesSeeds,
    bool isDevelopment
)
{
    private KmsState State => records.State;

    public async Task<JsonObject> SeedAsync(AwsCall call, CancellationToken cancel)
    {
        if (takesSeeds is null || !await takesSeeds(cancel))
        {
            throw KmsErrors.Unsupported("Only a deployment for tests takes seeds.");
        }

        var seed = SeedKey.FromRequest(call.Input);
        var key = seed.ToRecord(call.Caller.AccountId, call.Region, time.GetUtcNow()) with { Tags = TagRules.Read(call.Input) };
        string[] regions = [key.Region, .. key.ReplicaRegions];
        AliasRecord[] aliases = // Only those that don't point to this key yet.
        [
            .. from region in regions
            from name in (seed.Aliases ?? []).Distinct()
            where State.Alias(region, key.Account, name)?.Key != key.Id
            select new AliasRecord(key.Account, region, name, key.Id, key.Created, key.Created),
        ];
        Authorise(call, key, regions, aliases);
        key = key with { Materials = await ImportMaterialsAsync(call, seed, key, cancel) };
        var isNew = State.Key(key.Name) is null;
        if (isNew)
        {
            await creation.WithIdAsync(key, key.Id, cancel); // Throws if the id is not free.
        }

        Array.ForEach(regions, region => CheckLimitAndConflicts(key with { Region = region }, isNew));
        var regionsToUpdate = isNew ? [] : regions;
        foreach (var region in regionsToUpdate)
        {
            WithSeed(call, State.StoredKey(new KeyName(region, key.Id))!, key); // Throws if the update is not allowed.
        }

        // CheckOnly ends before the policy's principals are checked, because their roles may not exist yet.
        if (call.Input.Flag("CheckOnly"))
        {
            return [];
        }

        if (isNew && key is { Materials: [], Origin: KeyRecord.FromKms })
        {
            key = key with { Materials = [await fleet.GenerateMaterialAsync(call.RequestId, key.Id, key.Spec, key.Usage, cancel)] };
        }

        var copies = Array.ConvertAll(regions, region => KeyPolicies.Apply(call, key with { Region = region }));
        await records.ChangeUnderLockAsync(key.Id, set => Put(call, set, copies, aliases, isNew), cancel);
        return [];
    }

    // Stores the aliases, and the key's record for each region. An existing key gets only the seed's policy and tags.
    private void Put(AwsCall call, ChangeSet set, KeyRecord[] copies, AliasRecord[] aliases, bool isNew)
    {
        foreach (var key in copies)
        {
            var old = set.Key(key.Name);
            if (isNew)
            {
                if (set.State.AnyKey(key.Id) is not null)
                {
                    throw KeyCreation.IdInUse(key.Id);
                }

                set.Put(key);
                continue;
            }

            if (old is null)
            {
                throw KmsErrors.Invalid("This key has just been deleted.");
            }

            var updated = WithSeed(call, old, key);
            if (updated != old)
            {
                set.Put(updated);
            }
        }

        Array.ForEach(aliases, set.Put);
    }

    // Returns the existing key with the seed's policy and tags. Throws if the caller may not change them.
    private KeyRecord WithSeed(AwsCall call, KeyRecord old, KeyRecord seeded)
    {
        var updated = old with { IsSeeded = old.IsSeeded || seeded.IsSeeded };
        var newPrincipals = seeded.PrincipalIds?.Except(old.PrincipalIds ?? []) ?? [];
        var hasNewPrincipal = newPrincipals.Any(); // For example, a role that was created again has a new id.
        if (call.Input.OptionalText("Policy") is { } policy && (policy != old.Policy || hasNewPrincipal))
        {
            Require("PutKeyPolicy");
            updated = updated with { Policy = policy, PrincipalIds = seeded.PrincipalIds };
        }

        if (seeded.Tags.Except(old.Tags).Any())
        {
            Require("TagResource");
            updated = updated with { Tags = TagRules.Merge(old.Tags, seeded.Tags) };
        }

        return updated;

        void Require(string operation)
        {
            call.Rights.Context["aws:RequestedRegion"] = [old.Region];
            ManagedKeys.RequireCustomerKey(old);
            AuthoriseChange(call, operation, State.Key(old.Name)!);
        }
    }

    // Seeding creates keys and aliases, so the caller also needs the permissions of those operations.
    private void Authorise(AwsCall call, KeyRecord key, string[] regions, AliasRecord[] aliases)
    {
        foreach (var region in regions)
        {
            call.AddResource(key.ArnIn(region));
            NewKeyAccess.Require(call, key with { Region = region }, "kms:SeedKey", "kms:CreateKeyWithId");
        }

        foreach (var alias in aliases)
        {
            var old = State.Alias(alias.Region, alias.Account, alias.Name);
            var operation = old is null ? "CreateAlias" : "UpdateAlias";
            call.Rights.Context["aws:RequestedRegion"] = [alias.Region];
            call.Rights.Require($"kms:{operation}", alias.Arn);
            AliasRecord[] newAndOld = [alias, old ?? alias]; // Both the new and the old target key must allow it.
            var targets = newAndOld.Select(entry => State.Key(new KeyName(entry.Region, entry.Key)));
            foreach (var target in targets.OfType<KnownKey>())
            {
                AuthoriseChange(call, operation, target);
            }
        }
    }

    // Development mode seeds at each start. It ignores the key policy, because a test may have left one that denies.
    private void AuthoriseChange(AwsCall call, string operation, KnownKey key)
    {
        if (isDevelopment)
        {
            call.Rights.Require($"kms:{operation}", key.Arn);
            return;
        }

        access.Authorise(call, operation, key, context: null);
    }

    private void CheckLimitAndConflicts(KeyRecord key, bool isNew)
    {
        if (isNew)
        {
            creation.RequireRoomFor(key);
            return;
        }

        // The seed's materials must be the key's first ones, in the same order. Rotations add materials at the end.
        var old = State.StoredKey(key.Name) ?? throw KmsErrors.Invalid($"The KMS has this id without a replica in {key.Region}.");
        var oldIds = old.Materials.Take(key.Materials.Length).Select(material => material.Id);
        var hasSameMaterials = key.Materials.Select(material => material.Id).SequenceEqual(oldIds);
        if ((old.Account, old.Spec, old.Usage) != (key.Account, key.Spec, key.Usage) || !hasSameMaterials)
        {
            throw KmsErrors.Invalid("The KMS has this id with another account, spec, usage or material. Use another id, or a new deployment.");
        }
    }

    private async Task<Material[]> ImportMaterialsAsync(AwsCall call, SeedKey seed, KeyRecord key, CancellationToken cancel)
    {
        List<Material> materials = [];
        foreach (var given in seed.ReadMaterials())
        {
            var material = await fleet.SeedAsync(call.RequestId, key, given, cancel);
            materials.RemoveAll(earlier => earlier.Id == material.Id); // Of duplicates, only the last one is kept.
            materials.Add(material);
        }

        // Each material after the first counts as a rotation.
        return [.. materials.Select((entry, index) => entry with { Rotated = index > 0 ? key.Created : null })];
    }
}
