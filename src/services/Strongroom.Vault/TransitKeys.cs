using Microsoft.AspNetCore.Http;
using Strongroom.Aws;

namespace Strongroom.Vault;

/// <summary>The keys of Vault's transit engine: KMS keys with aliases.</summary>
/// <param name="ask">calls the KMS as the client's user</param>
/// <param name="account">the account of the client's user</param>
internal sealed partial class TransitKeys(Func<string, JsonObject, Task<JsonObject>> ask, string account, string region, IKeyVersions versions)
{
    public const string NotFound = "NotFoundException";
    private const string DerivedSuffix = " (derived)";

    /// <summary>Returns the version of the key that has encrypted a ciphertext of the KMS.</summary>
    public int? VersionOf(byte[] ciphertext) => versions.VersionOf(region, ciphertext);

    /// <param name="input">input of the operation, without the key</param>
    /// <exception cref="VaultRefusal">The key requires a context, and the request has none.</exception>
    /// <exception cref="AwsException">The KMS refuses.</exception>
    public async Task<JsonObject> CallWithKeyAsync(TransitKeyName key, string operation, JsonObject input, JsonObject request)
    {
        try
        {
            return await TryNamesAsync(key, name =>
            {
                var inputWithKey = input.DeepClone().AsObject();
                string[] keyMembers = operation == "ReEncrypt" ? ["SourceKeyId", "DestinationKeyId"] : ["KeyId"];
                foreach (var member in keyMembers)
                {
                    inputWithKey[member] = name;
                }

                return ask(operation, inputWithKey);
            });
        }
        catch (AwsException refusal) when (refusal.Code == "AccessDeniedException" && !ContextBinding.HasContext(request))
        {
            if (await IsDerivedAsync(key))
            {
                throw Parameters.Invalid(
                    "missing 'context' for key derivation; the key was created using a derived key, which means additional, per-request information must be included in order to perform operations with the key"
                );
            }

            throw;
        }
    }

    public async Task<JsonArray> ListAsync()
    {
        // AWS's own aliases exist before they have a key, so they are skipped.
        var names = new JsonArray();
        JsonNode? marker = null;
        do
        {
            var page = await ask("ListAliases", new JsonObject { ["Marker"] = marker?.DeepClone() });
            foreach (var alias in page["Aliases"]!.AsArray().Where(alias => alias!["TargetKeyId"] is not null))
            {
                names.Add((JsonNode)TransitKeyName.VaultNameOf(alias!["AliasName"]!.GetValue<string>()));
            }

            marker = page["NextMarker"];
        } while (marker is not null);

        return names;
    }

    public async Task<JsonObject> DescribeAsync(TransitKeyName name)
    {
        var key = await ReadMetadataAsync(name);
        var id = key["KeyId"]!.GetValue<string>();
        var versionDates = versions.DatesOf(region, id);
        var dates = versionDates is { Count: > 0 }
            ? versionDates.Select(date => date.ToUnixTimeSeconds()).ToArray()
            : [(long)key["CreationDate"]!.GetValue<double>()];
        var type = SigningKeyType.FromKmsMetadata(key); // null for an encryption key
        var datesByVersion = dates.Select((date, index) => KeyValuePair.Create($"{index + 1}", (JsonNode?)date));
        return new JsonObject
        {
            ["name"] = name.Text,
            ["type"] = type?.Name ?? TransitEngine.KeyType,
            ["keys"] = type is not null
                ? new JsonObject { ["1"] = type.Describe(await PublicKeyOfAsync(name), DateTimeOffset.FromUnixTimeSeconds(dates[0])) }
                : new JsonObject(datesByVersion),
            ["latest_version"] = dates.Length,
            [RotationPeriod.Name] = (versions.RotationDaysOf(region, id) ?? 0) * RotationPeriod.SecondsOfDay,
            ["min_decryption_version"] = 1,
            ["min_encryption_version"] = dates.Length > 1 ? dates.Length : 0,
            ["min_available_version"] = 0,
            ["deletion_allowed"] = false,
            ["derived"] = IsDerived(key),
            ["exportable"] = false,
            ["allow_plaintext_backup"] = false,
            ["supports_encryption"] = type is null,
            ["supports_decryption"] = type is null,
            ["supports_derivation"] = type is null,
            ["supports_signing"] = type is not null,
        };
    }

    /// <exception cref="VaultRefusal">The key does not exist, or is not one of Vault's types for signatures.</exception>
    public async Task<SigningKeyType> SigningTypeOfAsync(TransitKeyName name)
    {
        try
        {
            var key = await ReadMetadataAsync(name);
            return SigningKeyType.FromKmsMetadata(key)
                ?? throw Parameters.Invalid($"key type {key["KeySpec"]} for {key["KeyUsage"]} does not support signing in this API");
        }
        catch (AwsException missing) when (missing.Code == NotFound)
        {
            throw Parameters.Invalid("signing key not found");
        }
    }

    public async Task<JsonObject> ExportPublicKeyAsync(TransitKeyName name)
    {
        var type = await SigningTypeOfAsync(name);
        return new JsonObject
        {
            ["name"] = name.Text,
            ["type"] = type.Name,
            ["keys"] = new JsonObject { ["1"] = type.Encode(await PublicKeyOfAsync(name)) },
        };
    }

    public async Task<VaultAnswer> RotateAsync(TransitKeyName name, JsonObject request)
    {
        TransitRequest.Rotate.Check(request);
        var key = await ReadMetadataAsync(name);
        if (SigningKeyType.FromKmsMetadata(key) is { } type)
        {
            throw Parameters.Invalid($"rotate is not supported for {type.Name} here: create a new key");
        }

        await ask("RotateKeyOnDemand", new JsonObject { ["KeyId"] = key["KeyId"]!.DeepClone() });
        return new VaultAnswer(StatusCodes.Status200OK, await DescribeAsync(name));
    }

    /// <summary>Changes the rotation period. Other settings are accepted only if they change nothing.</summary>
    public async Task<VaultAnswer> ConfigureAsync(TransitKeyName name, JsonObject request)
    {
        TransitRequest.Configure.Check(request);
        var days = RotationPeriod.DaysOf(request);
        var keyId = (await ReadMetadataAsync(name))["KeyId"]!.GetValue<string>();
        if (request.Number("min_decryption_version") > 1)
        {
            throw Parameters.Invalid("min_decryption_version is not supported here: all versions of a key can decrypt");
        }

        if (request.Number("min_encryption_version") > Math.Max(1, versions.DatesOf(region, keyId).Count))
        {
            throw Parameters.Invalid("min_encryption_version is higher than the latest key version");
        }

        if (days is { } period && period != (versions.RotationDaysOf(region, keyId) ?? 0))
        {
            await SetRotationAsync(keyId, period);
        }

        return new VaultAnswer(StatusCodes.Status200OK, await DescribeAsync(name));
    }

    private Task<JsonObject> SetRotationAsync(string key, int days) =>
        days == 0
            ? ask("DisableKeyRotation", new JsonObject { ["KeyId"] = key })
            : ask("EnableKeyRotation", new JsonObject { ["KeyId"] = key, ["RotationPeriodInDays"] = days });

    private async Task<JsonNode> ReadMetadataAsync(TransitKeyName key) =>
        (await TryNamesAsync(key, name => ask("DescribeKey", new JsonObject { ["KeyId"] = name })))["KeyMetadata"]!;

    private async Task<byte[]> PublicKeyOfAsync(TransitKeyName key) =>
        (await TryNamesAsync(key, name => ask("GetPublicKey", new JsonObject { ["KeyId"] = name }))).Blob("PublicKey")!;

    private async Task<bool> ExistsAsync(TransitKeyName key)
    {
        try
        {
            await ReadMetadataAsync(key);
            return true;
        }
        catch (AwsException refusal) when (refusal.Code == NotFound)
        {
            return false;
        }
    }

    // Returns false if the key can't be described, so that the caller reports the KMS's original refusal.
    private async Task<bool> IsDerivedAsync(TransitKeyName key)
    {
        try
        {
            return IsDerived(await ReadMetadataAsync(key));
        }
        catch (AwsException)
        {
            return false;
        }
    }

    private static bool IsDerived(JsonNode key) =>
        key["Description"]?.GetValue<string>() is { } description
        && description.StartsWith("transit/", StringComparison.Ordinal)
        && description.EndsWith(DerivedSuffix, StringComparison.Ordinal);

    // Tries each id or alias that the name can mean, until the KMS finds one.
    private static async Task<JsonObject> TryNamesAsync(TransitKeyName key, Func<string, Task<JsonObject>> ask)
    {
        foreach (var name in key.Candidates[..^1])
        {
            try
            {
                return await ask(name);
            }
            catch (AwsException refusal) when (refusal.Code == NotFound) { }
        }

        return await ask(key.Candidates[^1]);
    }
}
