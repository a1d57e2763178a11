using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Kms.Access;
using Strongroom.Kms.Records;
using Strongroom.Kms.Stores;
using Strongroom.Kms.Tags;

namespace Strongroom.Kms.Keys;

/// <summary>CreateKey, and the keys of services. These are created when a client first asks for them.</summary>
internal sealed class KeyCreation(KmsParts parts)
{
    private const int MostKeys = 100_000;

    public async Task<JsonObject> CreateAsync(AwsCall call, CancellationToken cancel)
    {
        var key = Read(call);
        RequestConditions.AddRequest(call, call.Operation);
        RequestConditions.AddKey(call, key);
        call.Rights.Require("kms:CreateKey", "*");
        if (key.Tags.Length > 0)
        {
            call.Rights.Require("kms:TagResource", "*");
        }

        // This comes after the permission checks, so that callers who can't create keys learn nothing about the key stores.
        key = KeyPolicies.Apply(call, StoreKeyCreation.Check(parts, call, key));
        return new JsonObject { ["KeyMetadata"] = KeyDocument.Of(await MakeAsync(call, key, cancel).ConfigureAwait(false), parts.State) };
    }

    /// <summary>Returns the key of alias/aws/SERVICE in the caller's account. The key is created if it does not exist.</summary>
    public async Task<KnownKey> ManagedAsync(AwsCall call, string service, CancellationToken cancel)
    {
        var alias = ManagedKeys.AliasOf(service);
        if (parts.State.Alias(call.Region, call.Caller.AccountId, alias) is null)
        {
            var now = parts.Time.GetUtcNow();
            var key = New(call, KeyKinds.Symmetric, KeyKinds.EncryptDecrypt) with
            {
                Service = service,
                Policy = ManagedKeys.PolicyOf(service, call.Caller.AccountId, call.Region),
                Description = ManagedKeys.Describe(service),
                RotationDays = 365,
                NextRotation = now.AddDays(365),
            };
            key = key with { Materials = [await parts.Fleet.MakeAsync(call.RequestId, key.Id, key.Spec, key.Usage, cancel).ConfigureAwait(false)] };
            await parts
                .Store.ChangeAsync(
                    set =>
                    {
                        // Another request may have been faster. Key and alias are written together, because nobody could delete a service's key that has no
                        // alias.
                        if (set.Alias(key.Region, key.Account, alias) is null)
                        {
                            set.Put(key);
                            set.Put(new AliasRecord(key.Account, key.Region, alias, key.Id, now, now));
                        }

                        return true;
                    },
                    cancel
                )
                .ConfigureAwait(false);
        }

        return parts.State.Key(new KeyName(call.Region, parts.State.Alias(call.Region, call.Caller.AccountId, alias)!.Key))!;
    }

    private async Task<KeyRecord> MakeAsync(AwsCall call, KeyRecord key, CancellationToken cancel)
    {
        if (parts.State.KeysOf(key.Region, key.Account).Count >= MostKeys)
        {
            throw KmsErrors.Limit($"An account has at most {MostKeys} keys in a region.");
        }

        if (key.Origin == KeyRecord.FromKms)
        {
            key = key with { Materials = [await parts.Fleet.MakeAsync(call.RequestId, key.Id, key.Spec, key.Usage, cancel).ConfigureAwait(false)] };
        }

        if (key.Store is not null)
        {
            return await StoreKeyCreation.MakeAsync(parts, call, key, cancel).ConfigureAwait(false);
        }

        return await parts
            .Store.ChangeAsync(
                set =>
                {
                    set.Put(key);
                    return key;
                },
                cancel
            )
            .ConfigureAwait(false);
    }

    private KeyRecord Read(AwsCall call)
    {
        var input = call.Input;
        if (input.ContainsKey("KeySpec") && input.ContainsKey("CustomerMasterKeySpec"))
        {
            throw KmsErrors.Invalid("You cannot specify KeySpec and CustomerMasterKeySpec in the same request. CustomerMasterKeySpec is deprecated.");
        }

        var spec = input.OptionalText("KeySpec") ?? input.OptionalText("CustomerMasterKeySpec") ?? KeyKinds.Symmetric;
        var usage = input.OptionalText("KeyUsage")
            ?? (
                spec == KeyKinds.Symmetric
                    ? KeyKinds.EncryptDecrypt
                    : throw KmsErrors.Invalid("You must specify a KeyUsage value for all KMS keys except for symmetric encryption keys.")
            );
        if (spec == "SM2")
        {
            throw KmsErrors.Unsupported("KeySpec SM2 is not supported in this region.");
        }

        if (KeyKinds.AlgorithmsOf(spec, usage).Length == 0)
        {
            throw KmsErrors.Invalid($"KeyUsage {usage} is not compatible with KeySpec {spec}");
        }

        var origin = input.OptionalText("Origin") ?? KeyRecord.FromKms;
        return New(call, spec, usage, input.Flag("MultiRegion")) with
        {
            Origin = origin,
            Description = input.OptionalText("Description") ?? "",
            Tags = TagRules.Read(input),
        };
    }

    private KeyRecord New(AwsCall call, string spec, string usage, bool isMultiRegion = false) =>
        new()
        {
            Account = call.Caller.AccountId,
            Region = call.Region,
            Id = KeyReference.NewId(isMultiRegion),
            Created = parts.Time.GetUtcNow(),
            Spec = spec,
            Usage = usage,
            Policy = KeyPolicies.Default(call.Caller.AccountId, call.Region),
            PrimaryRegion = isMultiRegion ? call.Region : null,
        };
}
