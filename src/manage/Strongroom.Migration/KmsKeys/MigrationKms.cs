using System.Net;
using Strongroom.Aws.Clients;

namespace Strongroom.Migration.KmsKeys;

/// <summary>The source or the target of a migration. It hides the differences between AWS KMS, its emulators and Strongroom.</summary>
internal sealed class MigrationKms(KmsAccess access, TimeProvider time, CancellationToken cancel) : IDisposable
{
    public const string BypassLockoutCheck = "BypassPolicyLockoutSafetyCheck";
    private readonly KmsConnection _connection = new(access, time);

    /// <summary>The spec of the wrapping key. Generating that key takes most of an import's time.</summary>
    public string WrappingSpec { get; init; } = "RSA_3072";

    public Task<JsonObject> CallAsync(string operation, JsonObject input) => _connection.CallJsonAsync(operation, input, cancel);

    public Task<JsonObject> CallAsync(string operation, string key, JsonObject? input = null)
    {
        input ??= [];
        input["KeyId"] = key;
        return CallAsync(operation, input);
    }

    /// <summary>Creates a key, and returns its metadata. The key gets the given id if it is free and valid.</summary>
    /// <param name="id">Null for a KMS that chooses all ids itself.</param>
    /// <param name="replacesDeleted">If the id belonged to a deleted key: true uses another id, false refuses.</param>
    public async Task<JsonObject> CreateKeyAsync(JsonObject request, string? id, bool replacesDeleted)
    {
        try
        {
            if (id is not null)
            {
                var withId = (JsonObject)request.DeepClone();
                withId["NewKeyId"] = id;
                return (await CallAsync("CreateKeyWithId", withId))["KeyMetadata"] as JsonObject ?? [];
            }
        }
        catch (KmsClientException refused) when (!replacesDeleted && refused.Message.Contains("belonged to a deleted key", StringComparison.Ordinal))
        {
            throw new KmsClientException("a key with its id was deleted in the target; --loosen creates a new copy with another id");
        }
        catch (KmsClientException refused) when (refused.Code is "AlreadyExistsException" or "ValidationException")
        {
            // The id is taken or has another form, so let the KMS choose one. Any other fault fails again in CreateKey.
        }

        return (await CallAsync("CreateKey", request))["KeyMetadata"] as JsonObject ?? [];
    }

    /// <summary>Wraps material for a key whose origin is EXTERNAL, and imports it.</summary>
    /// <param name="material">The bytes of a secret key, or a private key in PKCS#8.</param>
    /// <param name="request">Contains ValidTo, or nothing. This method adds the other members.</param>
    public async Task ImportAsync(string key, byte[] material, bool isSecretKey, JsonObject request)
    {
        var wrapping = new JsonObject
        {
            ["WrappingAlgorithm"] = isSecretKey ? "RSAES_OAEP_SHA_256" : "RSA_AES_KEY_WRAP_SHA_256",
            ["WrappingKeySpec"] = WrappingSpec,
        };
        var parameters = await CallAsync("GetParametersForImport", key, wrapping);
        using var recipient = RSA.Create();
        recipient.ImportSubjectPublicKeyInfo(Convert.FromBase64String(parameters.Field("PublicKey")), out _);
        var wrapped = isSecretKey ? recipient.Encrypt(material, RSAEncryptionPadding.OaepSHA256) : RsaAesWrapping.Wrap(recipient, material);
        var hasValidTo = request.Count > 0;
        request["ExpirationModel"] = hasValidTo ? "KEY_MATERIAL_EXPIRES" : "KEY_MATERIAL_DOES_NOT_EXPIRE";
        request["ImportToken"] = parameters.Field("ImportToken");
        request["EncryptedKeyMaterial"] = Convert.ToBase64String(wrapped);
        await CallAsync("ImportKeyMaterial", key, request);
    }

    /// <summary>Returns a key's metadata. Adds the default usage, which the AWS emulator moto leaves out.</summary>
    public async Task<JsonObject> DescribeAsync(string key)
    {
        var metadata = (await CallAsync("DescribeKey", key))["KeyMetadata"] as JsonObject ?? [];
        metadata["KeyUsage"] ??= "ENCRYPT_DECRYPT";
        return metadata;
    }

    /// <summary>Returns the items of all pages. By default, the member "Keys" is read with ListKeys.</summary>
    public Task<List<JsonObject>> ListAsync(string member, string? key = null, string? operation = null) =>
        _connection.ListAsync(operation ?? $"List{member}", member, key is null ? [] : new() { ["KeyId"] = key }, cancel);

    /// <summary>Returns the key id of each alias.</summary>
    public async Task<ILookup<string, string>> ListAliasesAsync() =>
        (await ListAsync("Aliases")).ToLookup(alias => alias.Field("AliasName"), alias => alias.TargetKeyId());

    /// <summary>Lists a key's grants. Empty for local-kms, which does not implement ListGrants.</summary>
    public async Task<List<JsonObject>> ListGrantsAsync(string key)
    {
        try
        {
            return await ListAsync("Grants", key);
        }
        catch (KmsClientException refused)
            when (refused.Status == HttpStatusCode.NotImplemented || refused.Message.Contains("is not implemented", StringComparison.Ordinal))
        {
            return [];
        }
    }

    public Task<List<JsonObject>> ListTagsAsync(string key) => ListAsync("Tags", key, "ListResourceTags");

    public Task UntagAsync(string key, IEnumerable<string> names) =>
        CallAsync("UntagResource", key, new() { ["TagKeys"] = new JsonArray([.. names.Select(name => JsonValue.Create(name))]) });

    public async Task<string> GetPolicyAsync(string key) => (await CallAsync("GetKeyPolicy", key, new() { ["PolicyName"] = "default" })).Field("Policy");

    public void Dispose() => _connection.Dispose();
}
