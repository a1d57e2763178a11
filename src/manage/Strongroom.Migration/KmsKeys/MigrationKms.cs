using System.Net;
using System.Text;
using Strongroom.Aws.Clients;

namespace Strongroom.Migration.KmsKeys;

/// <summary>The source or the target of a migration. It hides the differences between AWS KMS, its emulators and Strongroom.</summary>
internal sealed class MigrationKms(KmsAccess access, TimeProvider time, CancellationToken cancel) : IDisposable
{
    public const string BypassLockoutCheck = "BypassPolicyLockoutSafetyCheck";

    // Each account that copies the same key into the same region needs an id of its own.
    private const int MaxDerivedIds = 32;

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

    /// <summary>Creates a key in a KMS that chooses all ids itself, and returns its metadata.</summary>
    public async Task<JsonObject> CreateKeyAsync(JsonObject request) => (await CallAsync("CreateKey", request))["KeyMetadata"] as JsonObject ?? [];

    /// <summary>Creates the copy of a key in Strongroom, and returns its metadata.</summary>
    /// <remarks>
    /// The copy gets the original's id if that is free and valid, or else an id that is derived from the original's name. So every
    /// run tries the same ids. The KMS remembers the ids of deleted keys, which is the only trace of a deleted copy.
    /// </remarks>
    /// <param name="origin">The value of the copy's tag <see cref="Counterparts.OriginTag"/>.</param>
    /// <param name="id">The original's id. Null if it is known to be invalid.</param>
    /// <param name="replacesDeleted">If an id belonged to a deleted key: true uses another id, false refuses.</param>
    public async Task<JsonObject> CreateCopyAsync(JsonObject request, string origin, string? id, bool replacesDeleted)
    {
        var isMultiRegion = (bool?)request["MultiRegion"] == true;
        var derivedIds = Enumerable.Range(0, MaxDerivedIds).Select(number => DeriveId($"{origin} {access.Region} {number}", isMultiRegion));
        foreach (var candidate in id is null ? derivedIds : derivedIds.Prepend(id))
        {
            var withId = (JsonObject)request.DeepClone();
            withId["NewKeyId"] = candidate;
            try
            {
                return (await CallAsync("CreateKeyWithId", withId))["KeyMetadata"] as JsonObject ?? [];
            }
            catch (KmsClientException refused) when (!replacesDeleted && refused.Message.Contains("belonged to a deleted key", StringComparison.Ordinal))
            {
                throw new KmsClientException($"its copy with the id {candidate} was deleted in the target; --loosen creates a new copy with another id");
            }
            catch (KmsClientException refused) when (refused.Code == "AlreadyExistsException" || (refused.Code == "ValidationException" && candidate == id))
            {
                // Another key has this id, or the original's id has another form. Any other fault fails again with the next id.
            }
        }

        // A later run would not try a random id, so it could not notice the deletion of such a copy.
        return replacesDeleted
            ? await CreateKeyAsync(request)
            : throw new KmsClientException("other keys have all ids that its copy can get; --loosen creates a copy with a random id");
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

    // Keep this derivation, or later releases won't recognize the deleted copies of earlier ones.
    private static string DeriveId(string name, bool isMultiRegion)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(name))[..16];
        hash[6] = (byte)((hash[6] & 0x0F) | 0x40); // The version and variant of a random UUID, as in all other key ids.
        hash[8] = (byte)((hash[8] & 0x3F) | 0x80);
        var uuid = new Guid(hash, bigEndian: true);
        return isMultiRegion ? $"mrk-{uuid:N}" : $"{uuid:D}";
    }
}
