using System.Text.Json.Nodes;

namespace Strongroom.Kms.Tests;

/// <summary>A valid request for each operation on a key. What it needs (a ciphertext, a signature, a grant) is made while the key can still be used.</summary>
internal static class KeyRequests
{
    public const string OtherRegion = "yy-north-1";

    // A placeholder for output that a key without material can't have produced.
    private static readonly string Nothing = Convert.ToBase64String(new byte[200]);

    /// <summary>Makes a key that the operation is for.</summary>
    public static Task<string> KeyForAsync(KmsWorld world, string operation, JsonObject? more = null) =>
        operation switch
        {
            "Sign" or "Verify" or "GetPublicKey" => world.KeyAsync("ECC_NIST_P256", "SIGN_VERIFY", more),
            "GenerateMac" or "VerifyMac" => world.KeyAsync("HMAC_256", "GENERATE_VERIFY_MAC", more),
            "DeriveSharedSecret" => world.KeyAsync("ECC_NIST_P256", "KEY_AGREEMENT", more),
            "Encapsulate" or "Decapsulate" => world.KeyAsync("ML_KEM_512", "ENCAPSULATE_DECAPSULATE", more),
            _ => world.KeyAsync(more: more),
        };

    /// <param name="world">the KMS</param>
    /// <param name="operation">an operation on a key. Some operations name two keys: "ReEncrypt to" and "UpdateAlias from" use this key in the other
    /// position</param>
    /// <param name="key">the key's id</param>
    public static async Task<JsonObject> MakeAsync(KmsWorld world, string operation, string key)
    {
        async Task<JsonNode> MadeAsync(string by, string member, JsonObject input, string? otherwise = null) =>
            (await world.CallAsync(by, input)).Body[member]?.DeepClone() ?? otherwise ?? Nothing;

        async Task<string> AliasAsync(string target)
        {
            var alias = $"alias/{Guid.NewGuid()}";
            Assert.Equal("OK", (await world.CallAsync("CreateAlias", new JsonObject { ["AliasName"] = alias, ["TargetKeyId"] = target })).Result);
            return alias;
        }

        JsonObject Grant() =>
            new()
            {
                ["KeyId"] = key,
                ["GranteePrincipal"] = world.UserArn("admin"),
                ["Operations"] = new JsonArray("DescribeKey"),
            };
        JsonObject Encrypt(string under) => new() { ["KeyId"] = under, ["Plaintext"] = "aGk=" };
        var request = operation switch
        {
            "Encrypt" => Encrypt(key),
            "Decrypt" => new JsonObject { ["CiphertextBlob"] = await MadeAsync("Encrypt", "CiphertextBlob", Encrypt(key)) },
            "ReEncrypt" => new JsonObject
            {
                ["SourceKeyId"] = key,
                ["CiphertextBlob"] = await MadeAsync("Encrypt", "CiphertextBlob", Encrypt(key)),
                ["DestinationKeyId"] = await world.KeyAsync(),
            },
            "ReEncrypt to" => new JsonObject
            {
                ["CiphertextBlob"] = await MadeAsync("Encrypt", "CiphertextBlob", Encrypt(await world.KeyAsync())),
                ["DestinationKeyId"] = key,
            },
            "GenerateDataKey" or "GenerateDataKeyWithoutPlaintext" => new JsonObject { ["KeySpec"] = "AES_256" },
            "GenerateDataKeyPair" or "GenerateDataKeyPairWithoutPlaintext" => new JsonObject { ["KeyPairSpec"] = "ECC_NIST_P256" },
            "Sign" => new JsonObject { ["Message"] = "aGk=", ["SigningAlgorithm"] = "ECDSA_SHA_256" },
            "GenerateMac" => new JsonObject { ["Message"] = "aGk=", ["MacAlgorithm"] = "HMAC_SHA_256" },
            "Encapsulate" => new JsonObject { ["EncapsulationAlgorithm"] = "ML_KEM" },
            "DeriveSharedSecret" => new JsonObject
            {
                ["KeyAgreementAlgorithm"] = "ECDH",
                ["PublicKey"] = await MadeAsync("GetPublicKey", "PublicKey", new() { ["KeyId"] = await KeyForAsync(world, operation) }),
            },
            "CreateGrant" => Grant(),
            "RetireGrant" => new JsonObject { ["GrantId"] = await MadeAsync("CreateGrant", "GrantId", Grant(), new string('0', 64)) },
            "RevokeGrant" => new JsonObject { ["GrantId"] = await MadeAsync("CreateGrant", "GrantId", Grant(), new string('0', 64)) },
            "GetParametersForImport" => new JsonObject { ["WrappingAlgorithm"] = "RSAES_OAEP_SHA_256", ["WrappingKeySpec"] = "RSA_2048" },
            "ImportKeyMaterial" => new JsonObject
            {
                ["ImportToken"] = Nothing,
                ["EncryptedKeyMaterial"] = Nothing,
                ["ExpirationModel"] = "KEY_MATERIAL_DOES_NOT_EXPIRE",
            },
            "CreateAlias" => new JsonObject { ["TargetKeyId"] = key, ["AliasName"] = $"alias/{Guid.NewGuid()}" },
            "UpdateAlias" => new JsonObject { ["TargetKeyId"] = key, ["AliasName"] = await AliasAsync(await world.KeyAsync()) },
            "UpdateAlias from" => new JsonObject { ["TargetKeyId"] = await world.KeyAsync(), ["AliasName"] = await AliasAsync(key) },
            "DeleteAlias" => new JsonObject { ["AliasName"] = await AliasAsync(key) },
            "TagResource" => new JsonObject { ["Tags"] = new JsonArray(new JsonObject { ["TagKey"] = "a", ["TagValue"] = "b" }) },
            "UntagResource" => new JsonObject { ["TagKeys"] = new JsonArray("a") },
            "UpdateKeyDescription" => new JsonObject { ["Description"] = "another" },
            "ReplicateKey" => new JsonObject { ["ReplicaRegion"] = OtherRegion },
            "UpdatePrimaryRegion" => new JsonObject { ["PrimaryRegion"] = OtherRegion },
            "PutKeyPolicy" => new JsonObject { ["Policy"] = await MadeAsync("GetKeyPolicy", "Policy", new() { ["KeyId"] = key }) },
            _ => [],
        };
        switch (operation)
        {
            case "Verify":
                request = await MakeAsync(world, "Sign", key);
                request["Signature"] = await MadeAsync("Sign", "Signature", request.DeepClone().AsObject());
                break;
            case "VerifyMac":
                request = await MakeAsync(world, "GenerateMac", key);
                request["Mac"] = await MadeAsync("GenerateMac", "Mac", request.DeepClone().AsObject());
                break;
            case "Decapsulate":
                request = await MakeAsync(world, "Encapsulate", key);
                request["SharedSecretCiphertextBlob"] = await MadeAsync("Encapsulate", "SharedSecretCiphertextBlob", request.DeepClone().AsObject());
                break;
            case "UpdatePrimaryRegion":
                await world.CallAsync("ReplicateKey", new JsonObject { ["KeyId"] = key, ["ReplicaRegion"] = OtherRegion });
                break;
        }

        request["KeyId"] = key;
        return request;
    }

    /// <summary>The operation's name in AWS's API.</summary>
    public static string NameOf(string operation) => operation.Split(' ')[0];
}
