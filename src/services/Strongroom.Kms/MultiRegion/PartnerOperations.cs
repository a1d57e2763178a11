using System.Text.Json;
using Strongroom.Kms.Access;
using Strongroom.Kms.HsmCalls;
using Strongroom.Kms.Tags;
using Strongroom.Wire;

namespace Strongroom.Kms.MultiRegion;

/// <summary>
/// SendKey and ReceiveKey, which AWS does not have. They transfer a multi-Region key to a region that another deployment serves. Only the HSMs of that
/// deployment can open the parcel with the key. There, the key is a replica. Its material changes only when the deployment receives a newer parcel.
/// </summary>
internal sealed class PartnerOperations(RecordStore records, KmsState state, KeyAccess access, KeyFleet fleet, TimeProvider time)
{
    public async Task<JsonObject> SendAsync(AwsCall call, CancellationToken cancel)
    {
        var key = access.Require(call, "ReplicateKey", call.Input.Text("KeyId")).Record;
        if (!key.IsMultiRegion)
        {
            throw KmsErrors.Unsupported($"{key.Arn} is not a multi-region key.");
        }

        if (key.Origin != KeyRecord.FromKms)
        {
            throw KmsErrors.WrongOrigin(key.Arn, key.Origin);
        }

        // The parcel contains the key's record without the values that belong only to this region.
        var sent = key with
        {
            Policy = "",
            PrincipalIds = null,
            Tags = [],
            PrimaryAccount = key.PrimaryAccount ?? key.Account,
            Recipient = call.Input.OptionalText("Account"),
            Materials = Array.ConvertAll(key.Materials, material => material with { Token = [] }),
        };
        var details = JsonSerializer.SerializeToUtf8Bytes(sent, RecordJson.Default.KeyRecord);
        var parcel = await fleet.SendAsync(call.RequestId, key, details, call.Input.Blob("Address")!, cancel);
        return new JsonObject { ["KeyId"] = key.Arn, ["Parcel"] = Convert.ToBase64String(parcel.Span) };
    }

    public async Task<JsonObject> ReceiveAsync(AwsCall call, CancellationToken cancel)
    {
        var key = ReadReceivedKey(call, await fleet.ReceiveAsync(call.RequestId, call.Input.Blob("Parcel")!, cancel));
        if (key.IsPrimary)
        {
            throw KmsErrors.Unsupported($"{key.Arn} has its primary in this region, {call.Region}: receive it in another one (AWS_REGION).");
        }

        NewKeyAccess.Require(call, key);
        if (state.Key(key.Name) is { } existing)
        {
            access.Authorise(call, "ReplicateKey", existing, context: null);
        }
        else
        {
            key = KeyPolicies.Apply(call, key);
        }

        key = await records.ChangeUnderLockAsync(key.Id, set => AddReceived(set, key), cancel);
        return new JsonObject { ["KeyMetadata"] = KeyDocument.Of(key, state) };
    }

    // Parcels of older deployments name no account. Then the recipient is the account that already has the key here, or else the deployment's first account.
    private void RequireRecipient(AwsCall call, string keyId, string? namedAccount)
    {
        var recipient = namedAccount ?? state.Keys.FirstOrDefault(known => known.Record.Id == keyId)?.Record.Account ?? call.Rights.FirstAccount;
        if (recipient != call.Caller.AccountId)
        {
            throw new AwsException(
                "AccessDeniedException",
                $"The parcel is for account {recipient}, and you call from {call.Caller.AccountId}. Receive it in that account, or send the key again for yours: strongroom kms key export --account {call.Caller.AccountId}"
            );
        }
    }

    // Copies only selected members of the sender's record. The sender must not be able to make the key
    // service-managed, let it expire, or schedule its deletion.
    private KeyRecord ReadReceivedKey(AwsCall call, ReceiveKeyTokensReply received)
    {
        var sent = ReadDetails(received.Details);
        RequireRecipient(call, received.Key, sent.Recipient);
        if (sent.PrimaryRegion is null || sent.Materials.Length != received.Tokens.Length)
        {
            throw KmsErrors.Invalid("The parcel's description of its key does not match the key.");
        }

        var materials = sent.Materials.Zip(received.Tokens, (material, token) =>
            new Material(Convert.ToHexStringLower(token.MaterialId.Span), token.Token.ToArray(), token.PublicKey.ToArray())
            {
                Rotated = material.Rotated,
                IsOnDemand = material.IsOnDemand,
            }
        );
        return new KeyRecord
        {
            Account = call.Caller.AccountId,
            Region = call.Region,
            Id = received.Key,
            Created = time.GetUtcNow(),
            Spec = received.Spec,
            Usage = received.Usage,
            Policy = "",
            Description = call.Input.OptionalText("Description") ?? sent.Description,
            Tags = TagRules.Read(call.Input),
            Materials = [.. materials],
            IsSeeded = sent.IsSeeded,
            RotationDays = sent.RotationDays,
            NextRotation = sent.NextRotation,
            PrimaryRegion = sent.PrimaryRegion,
            PrimaryAccount = sent.PrimaryAccount,
            ReplicaRegions = [call.Region],
        };
    }

    private static KeyRecord ReadDetails(ReadOnlyMemory<byte> details)
    {
        try
        {
            return (KeyRecord)RecordJson.Read("keys/", details);
        }
        catch (FormatException)
        {
            throw KmsErrors.Invalid("The parcel comes from a newer version, whose keys this one does not know.");
        }
    }

    // Adds the key, and gives the material to all regions of the key in this deployment.
    private static KeyRecord AddReceived(ChangeSet set, KeyRecord key)
    {
        var withSameId = set.State.Keys.Select(known => known.Record).Where(other => other.Id == key.Id);
        var copies = withSameId.Select(other => set.Key(other.Name)).OfType<KeyRecord>().ToArray();
        if (copies.FirstOrDefault(other => other.IsPrimary) is { } primary)
        {
            throw KmsErrors.AlreadyExists($"Key {primary.Arn} is this cluster's own: ReplicateKey brings it to other regions.");
        }

        if (copies.FirstOrDefault(other => other.Account != key.Account) is { } ofOtherAccount)
        {
            throw KmsErrors.AlreadyExists($"Key {ofOtherAccount.Arn} already exists.");
        }

        // A local replica in the primary's region would become a second primary, and rotate independently.
        if (copies.FirstOrDefault(other => other.Region == key.PrimaryRegion) is { } inPrimaryRegion)
        {
            throw KmsErrors.InvalidState(
                $"The key's primary is now in {inPrimaryRegion.Region}, where this cluster has the replica {inPrimaryRegion.Arn}: delete the replica, or move the primary to another region (UpdatePrimaryRegion), and send the key again."
            );
        }

        if (copies.Length > 0)
        {
            var materials = SentMaterial.Join(copies[0].Materials, key.Materials)
                ?? throw KmsErrors.InvalidState($"{key.Arn} has newer key material than the parcel: send the key again.");
            key = key with { Materials = materials };
        }

        var old = Array.Find(copies, other => other.Region == key.Region);
        if (old is not null)
        {
            KeyStates.Require(old, KeyNeed.NotEnding);
        }

        string[] regions = [.. copies.Select(other => other.Region).Union([key.Region]).Order(StringComparer.Ordinal)];
        var received = old ?? key;
        foreach (var other in copies.Where(other => other != old).Append(received))
        {
            set.Put(WithShared(other));
        }

        return WithShared(received);

        KeyRecord WithShared(KeyRecord regional) =>
            regional with
            {
                Materials = key.Materials,
                RotationDays = key.RotationDays,
                NextRotation = key.NextRotation,
                PrimaryRegion = key.PrimaryRegion,
                PrimaryAccount = key.PrimaryAccount,
                ReplicaRegions = regions,
            };
    }
}
