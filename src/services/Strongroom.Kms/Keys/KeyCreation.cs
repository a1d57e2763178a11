using Strongroom.Kms.Access;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.HsmCalls;
using Strongroom.Kms.Seeds;
using Strongroom.Kms.Tags;

namespace Strongroom.Kms.Keys;

/// <summary>
/// CreateKey, and the keys of services, which are created when a client first asks for them. Also CreateKeyWithId, which AWS does not have:
/// a migration uses it to keep a key's ARN.
/// </summary>
internal sealed class KeyCreation(RecordStore records, KmsState state, KeyStoreKeyCreation inStores, KeyFleet fleet, TimeProvider time, bool isDevelopment)
{
    private const int MaxKeys = 100_000;

    public async Task<JsonObject> CreateAsync(AwsCall call, CancellationToken cancel)
    {
        var key = ReadNewKey(call);
        var chosenId = call.Input.OptionalText("NewKeyId");
        NewKeyAccess.Require(call, key, chosenId is null ? [] : ["kms:CreateKeyWithId"]);
        chosenId ??= isDevelopment ? LocalStackTags.IdOf(key) : null;
        key = chosenId is null ? key : await WithIdAsync(key, chosenId, cancel);

        // This comes after the permission checks, so that callers who can't create keys learn nothing about the key stores.
        key = inStores.CheckAndAssignStore(call, key);
        key = KeyPolicies.Apply(call, key);
        key = await GenerateAndStoreAsync(call, key, isChosenId: chosenId is not null, cancel);
        return new JsonObject { ["KeyMetadata"] = KeyDocument.Of(key, state) };
    }

    /// <summary>Creates the key of alias/aws/SERVICE in the caller's account.</summary>
    public async Task CreateManagedAsync(AwsCall call, string service, CancellationToken cancel)
    {
        var alias = ManagedKeys.AliasOf(service);
        var now = time.GetUtcNow();
        var key = NewRecord(call, KeyKinds.Symmetric, KeyKinds.EncryptDecrypt) with
        {
            Service = service,
            Policy = ManagedKeys.PolicyOf(service, call.Caller.AccountId, call.Region),
            Description = ManagedKeys.Describe(service),
            RotationDays = 365,
            NextRotation = now.AddDays(365),
        };
        key = key with { Materials = [await fleet.GenerateMaterialAsync(call.RequestId, key.Id, key.Spec, key.Usage, cancel)] };
        await records.ChangeAsync(PutUnlessAliasExists, cancel);

        // Another request may have created the alias meanwhile.
        // The key and its alias are committed together, because nobody could delete a leftover managed key.
        void PutUnlessAliasExists(ChangeSet set)
        {
            if (set.Alias(key.Region, key.Account, alias) is null)
            {
                set.Put(key);
                set.Put(new AliasRecord(key.Account, key.Region, alias, key.Id, now, now));
            }
        }
    }

    public void RequireRoomFor(KeyRecord key)
    {
        if (state.KeysOf(key.Region, key.Account).Count >= MaxKeys)
        {
            throw KmsErrors.LimitExceeded($"An account has at most {MaxKeys} keys in a region.");
        }
    }

    public static AwsException IdInUse(string id) => KmsErrors.AlreadyExists($"The key id {id} is in use in this deployment.");

    // Returns the key with a chosen id, which must be unused in all accounts and regions. The HSMs know keys only by
    // their id, so deleting a second key with the same id would also end the first one.
    public async Task<KeyRecord> WithIdAsync(KeyRecord key, string id, CancellationToken cancel)
    {
        if (!KmsKeyReference.IsId(id, key.IsMultiRegion))
        {
            throw KmsErrors.Invalid("NewKeyId must be a UUID in lower case, or mrk- and 32 hexadecimal digits for a multi-Region key.");
        }

        if (key.Origin is not (KeyRecord.FromKms or KeyRecord.Imported))
        {
            throw KmsErrors.Unsupported("A key in a custom key store can't have a chosen id.");
        }

        if (state.AnyKey(id) is not null)
        {
            throw IdInUse(id);
        }

        // Migrations recognize a deleted copy by this message.
        if (await fleet.KnowsDeletionAsync(id, cancel))
        {
            throw KmsErrors.AlreadyExists($"The key id {id} belonged to a deleted key.");
        }

        return key with
        {
            Id = id,
        };
    }

    private async Task<KeyRecord> GenerateAndStoreAsync(AwsCall call, KeyRecord key, bool isChosenId, CancellationToken cancel)
    {
        RequireRoomFor(key);
        if (isDevelopment && LocalStackTags.MaterialOf(key) is { } material)
        {
            key = key with
            {
                Materials = [await fleet.SeedAsync(call.RequestId, key, material, cancel)],
                Tags = Array.FindAll(key.Tags, tag => tag.Key != LocalStackTags.Material),
            };
        }
        else if (key.Origin == KeyRecord.FromKms)
        {
            key = key with { Materials = [await fleet.GenerateMaterialAsync(call.RequestId, key.Id, key.Spec, key.Usage, cancel)] };
        }

        if (key.Store is not null)
        {
            return await inStores.MakeAsync(call, key, cancel);
        }

        return await (isChosenId ? records.ChangeUnderLockAsync(key.Id, Put, cancel) : records.ChangeAsync(Put, cancel));

        KeyRecord Put(ChangeSet set)
        {
            if (isChosenId && set.State.AnyKey(key.Id) is not null)
            {
                throw IdInUse(key.Id);
            }

            set.Put(key);
            return key;
        }
    }

    private KeyRecord ReadNewKey(AwsCall call)
    {
        var input = call.Input;
        if (input.ContainsKey("KeySpec") && input.ContainsKey("CustomerMasterKeySpec"))
        {
            throw KmsErrors.Invalid("You cannot specify KeySpec and CustomerMasterKeySpec in the same request. CustomerMasterKeySpec is deprecated.");
        }

        var spec = input.OptionalText("KeySpec") ?? input.OptionalText("CustomerMasterKeySpec") ?? KeyKinds.Symmetric;
        if (input.OptionalText("KeyUsage") is null && spec != KeyKinds.Symmetric)
        {
            throw KmsErrors.Invalid("You must specify a KeyUsage value for all KMS keys except for symmetric encryption keys.");
        }

        var usage = input.OptionalText("KeyUsage") ?? KeyKinds.EncryptDecrypt;
        if (spec == "SM2")
        {
            throw KmsErrors.Unsupported("KeySpec SM2 is not supported in this region.");
        }

        if (KeyKinds.AlgorithmsOf(spec, usage).Length == 0)
        {
            throw KmsErrors.Invalid($"KeyUsage {usage} is not compatible with KeySpec {spec}");
        }

        return NewRecord(call, spec, usage, input.Flag("MultiRegion")) with
        {
            Origin = input.OptionalText("Origin") ?? KeyRecord.FromKms,
            Description = input.OptionalText("Description") ?? "",
            Tags = TagRules.Read(input),
        };
    }

    private KeyRecord NewRecord(AwsCall call, string spec, string usage, bool isMultiRegion = false) =>
        new()
        {
            Account = call.Caller.AccountId,
            Region = call.Region,
            Id = KmsKeyReference.NewId(isMultiRegion),
            Created = time.GetUtcNow(),
            Spec = spec,
            Usage = usage,
            Policy = Aws.Policies.DefaultKeyPolicy.Create(call.Caller.AccountId, call.Region),
            PrimaryRegion = isMultiRegion ? call.Region : null,
        };
}
