using Microsoft.AspNetCore.Http;
using Strongroom.Aws;
using Strongroom.Files;

namespace Strongroom.Vault;

// Creates keys. The alias is created last, so other clients never see a key that is incomplete.
internal sealed partial class TransitKeys
{
    // Programs that start at the same time all try to create their key.
    private static readonly SemaphoreSlim CreationLock = new(1, 1);

    /// <summary>Creates a key if it does not exist. Vault's clients request this before each use, to be sure that the key exists.</summary>
    public async Task<VaultAnswer> CreateAsync(TransitKeyName name, JsonObject request)
    {
        TransitRequest.CreateKey.Check(request);
        var isDerived = request.Flag("derived");
        var days = RotationPeriod.DaysOf(request) ?? 0;
        var type = SigningKeyType.FromRequest(request);
        if (type is not null && (isDerived || days != 0))
        {
            throw Parameters.Invalid($"{(isDerived ? "derived" : RotationPeriod.Name)} is not supported for {type.Name} here");
        }

        await CreateIfMissingAsync(name, type, isDerived, days);
        if (type is null && !isDerived && days == 0)
        {
            return new VaultAnswer(StatusCodes.Status204NoContent, Data: null);
        }

        // As in Vault, an existing key with other settings causes only a warning.
        var key = await DescribeAsync(name);
        var difference = FindDifference(key, type, isDerived, days);
        if (difference is not null)
        {
            return new VaultAnswer(StatusCodes.Status200OK, key) { Warning = $"key {name.Text} already existed, and {difference}" };
        }

        return type is null ? new(StatusCodes.Status204NoContent, Data: null) : new(StatusCodes.Status200OK, key);
    }

    /// <summary>Creates a key at its first encryption. False if the user may not, or the name is invalid.</summary>
    public async Task<bool> TryCreateAsync(TransitKeyName name, bool isDerived)
    {
        if (name.NewAlias is null)
        {
            return false;
        }

        try
        {
            await CreateIfMissingAsync(name, type: null, isDerived, days: 0);
            return true;
        }
        catch (AwsException refusal) when (refusal.Code == "AccessDeniedException")
        {
            return false;
        }
    }

    private static string? FindDifference(JsonObject key, SigningKeyType? type, bool isDerived, int days)
    {
        if (type is not null && $"{key["type"]}" != type.Name)
        {
            return "has another type";
        }

        if (isDerived && !key["derived"]!.GetValue<bool>())
        {
            return "does not demand a context";
        }

        var hasOtherPeriod = days != 0 && key[RotationPeriod.Name]!.GetValue<int>() != days * RotationPeriod.SecondsOfDay;
        return hasOtherPeriod ? $"has another {RotationPeriod.Name}" : null;
    }

    private async Task CreateIfMissingAsync(TransitKeyName name, SigningKeyType? type, bool isDerived, int days)
    {
        if (await ExistsAsync(name))
        {
            return;
        }

        await CreationLock.WaitAsync();
        using var releasedOnExit = new EnteredSemaphore(CreationLock);
        if (!await ExistsAsync(name))
        {
            await CreateAsync(name, type, isDerived, days);
        }
    }

    private async Task CreateAsync(TransitKeyName name, SigningKeyType? type, bool isDerived, int days)
    {
        var alias = name.NewAlias
            ?? throw Parameters.Invalid(
                $"'{name.Text}' can't be the name of a new key here: use at most 240 letters, digits, _ and -, with either dots or slashes"
            );
        var input = new JsonObject
        {
            ["Description"] = $"transit/{name.Text}{(isDerived ? DerivedSuffix : "")}",
            ["Policy"] = isDerived ? CreateDerivedKeyPolicy() : null,
        };
        input["KeySpec"] = type?.Spec;
        input["KeyUsage"] = type is null ? null : SigningKeyType.Usage;
        var keyId = (await ask("CreateKey", input))["KeyMetadata"]!["KeyId"]!;
        try
        {
            if (days > 0)
            {
                await SetRotationAsync(keyId.GetValue<string>(), days);
            }

            await ask("CreateAlias", new JsonObject { ["AliasName"] = alias, ["TargetKeyId"] = keyId.DeepClone() });
        }
        catch (AwsException refusal)
        {
            await TryScheduleDeletionAsync(keyId);
            if (refusal.Code != "AlreadyExistsException")
            {
                throw;
            }

            // Another server has created the key meanwhile.
        }
    }

    // The policy denies uses without an encryption context, so the KMS's own API refuses them too.
    // A context that has only associated_data counts as missing.
    private string CreateDerivedKeyPolicy() =>
        $$"""
            {
              "Version": "2012-10-17",
              "Statement": [
                { "Sid": "Enable IAM User Permissions", "Effect": "Allow", "Principal": { "AWS": "arn:aws:iam::{{account}}:root" }, "Action": "kms:*", "Resource": "*" },
                {
                  "Sid": "Demand a context", "Effect": "Deny", "Principal": "*", "Action": [ "kms:Encrypt", "kms:Decrypt", "kms:ReEncrypt*", "kms:GenerateDataKey*" ], "Resource": "*",
                  "Condition": { "ForAllValues:StringEquals": { "kms:EncryptionContextKeys": "associated_data" } }
                }
              ]
            }
            """;

    // Deletes a key that has no alias, because nobody could find it.
    private async Task TryScheduleDeletionAsync(JsonNode key)
    {
        try
        {
            await ask("ScheduleKeyDeletion", new JsonObject { ["KeyId"] = key.DeepClone(), ["PendingWindowInDays"] = 7 });
        }
        catch (AwsException)
        {
            // The user may create keys, but not delete them.
        }
    }
}
