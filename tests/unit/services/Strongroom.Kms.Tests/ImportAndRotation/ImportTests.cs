using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Strongroom.Aws;

namespace Strongroom.Kms.Tests.ImportAndRotation;

/// <summary>Key material that customers bring.</summary>
[SystemTest(Needs.Computing)]
public sealed class ImportTests(KmsWorld world)
{
    /// <summary>A key that has material of the customer's.</summary>
    internal static async Task<string> ImportedAsync(KmsWorld world)
    {
        var key = await world.KeyAsync(more: new JsonObject { ["Origin"] = "EXTERNAL" });
        Assert.Equal("OK", (await ImportAsync(world, key, RandomNumberGenerator.GetBytes(32))).Result);
        return key;
    }

    /// <summary>Wraps key material as a customer does, and sends it.</summary>
    internal static async Task<Answer> ImportAsync(
        KmsWorld world,
        string key,
        byte[] material,
        string algorithm = "RSAES_OAEP_SHA_256",
        bool isNew = false,
        DateTimeOffset? validTo = null,
        string region = KmsWorld.Region
    )
    {
        var begun = (
            await world.CallAsync(
                "GetParametersForImport",
                new JsonObject
                {
                    ["KeyId"] = key,
                    ["WrappingAlgorithm"] = algorithm,
                    ["WrappingKeySpec"] = "RSA_2048",
                },
                region
            )
        ).Ok;
        using var rsa = RSA.Create();
        rsa.ImportSubjectPublicKeyInfo(begun.Blob("PublicKey"), out _);
        var padding = algorithm.EndsWith("_1", StringComparison.Ordinal) ? RSAEncryptionPadding.OaepSHA1 : RSAEncryptionPadding.OaepSHA256;
        var wrapped = algorithm.StartsWith("RSAES", StringComparison.Ordinal) ? rsa.Encrypt(material, padding) : WrapTwice(rsa, padding, material);
        var input = new JsonObject
        {
            ["KeyId"] = key,
            ["ImportToken"] = begun["ImportToken"]!.DeepClone(),
            ["EncryptedKeyMaterial"] = Convert.ToBase64String(wrapped),
            ["ExpirationModel"] = validTo is null ? "KEY_MATERIAL_DOES_NOT_EXPIRE" : "KEY_MATERIAL_EXPIRES",
            ["ImportType"] = isNew ? "NEW_KEY_MATERIAL" : null,
        };
        if (validTo is { } end)
        {
            input["ValidTo"] = end.ToUnixTimeSeconds();
        }

        return await world.CallAsync("ImportKeyMaterial", input, region);
    }

    [Theory]
    [InlineData("RSAES_OAEP_SHA_1")]
    [InlineData("RSAES_OAEP_SHA_256")]
    [InlineData("RSA_AES_KEY_WRAP_SHA_1")]
    [InlineData("RSA_AES_KEY_WRAP_SHA_256")]
    public async Task Imported_HMAC_key_uses_the_material_of_the_customer(string algorithm)
    {
        var material = RandomNumberGenerator.GetBytes(32);
        var key = await world.KeyAsync("HMAC_256", "GENERATE_VERIFY_MAC", new JsonObject { ["Origin"] = "EXTERNAL" });
        Assert.Equal("OK", (await ImportAsync(world, key, material, algorithm)).Result);
        var mac = (
            await world.CallAsync(
                "GenerateMac",
                new JsonObject
                {
                    ["KeyId"] = key,
                    ["MacAlgorithm"] = "HMAC_SHA_256",
                    ["Message"] = "aGk=",
                }
            )
        ).Ok.Blob("Mac");
        Assert.Equal(HMACSHA256.HashData(material, "hi"u8), mac);
    }

    [Fact]
    public async Task Imported_private_key_signs_and_must_match_the_key_spec()
    {
        using var pair = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        var key = await world.KeyAsync("ECC_NIST_P256", "SIGN_VERIFY", new JsonObject { ["Origin"] = "EXTERNAL" });
        var refused = await ImportAsync(world, key, other.ExportPkcs8PrivateKey(), "RSA_AES_KEY_WRAP_SHA_256");
        Assert.Equal("InvalidCiphertextException", refused.Result);
        Assert.Contains("spec", refused.Message, StringComparison.Ordinal);
        Assert.Equal("OK", (await ImportAsync(world, key, pair.ExportPkcs8PrivateKey(), "RSA_AES_KEY_WRAP_SHA_256")).Result);
        var signature = (
            await world.CallAsync(
                "Sign",
                new JsonObject
                {
                    ["KeyId"] = key,
                    ["SigningAlgorithm"] = "ECDSA_SHA_256",
                    ["Message"] = "aGk=",
                }
            )
        ).Ok.Blob("Signature")!;
        Assert.True(pair.VerifyData("hi"u8, signature, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence));
    }

    [Fact]
    public async Task Deleted_or_expired_material_can_be_replaced_only_by_the_same_material()
    {
        var material = RandomNumberGenerator.GetBytes(32);
        var key = await world.KeyAsync(more: new JsonObject { ["Origin"] = "EXTERNAL" });
        Assert.Equal("PendingImport", await StateAsync(key));
        Assert.Equal("OK", (await ImportAsync(world, key, material, validTo: DateTimeOffset.UtcNow.AddDays(2))).Result);
        var blob = (await world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = key, ["Plaintext"] = "aGk=" })).Ok["CiphertextBlob"]!;

        Assert.Equal("OK", (await world.CallAsync("DeleteImportedKeyMaterial", new JsonObject { ["KeyId"] = key })).Result);
        Assert.Equal("KMSInvalidStateException", (await world.CallAsync("Decrypt", new JsonObject { ["CiphertextBlob"] = blob.DeepClone() })).Result);
        Assert.False((await world.CallAsync("DescribeKey", new JsonObject { ["KeyId"] = key })).Ok["KeyMetadata"]!.AsObject().ContainsKey("ExpirationModel"));
        Assert.Equal("IncorrectKeyMaterialException", (await ImportAsync(world, key, RandomNumberGenerator.GetBytes(32))).Result);
        Assert.Equal("OK", (await ImportAsync(world, key, material)).Result);
        Assert.Equal("aGk=", (await world.CallAsync("Decrypt", new JsonObject { ["CiphertextBlob"] = blob.DeepClone() })).Ok["Plaintext"]!.GetValue<string>());
    }

    [Fact]
    public async Task A_key_needs_all_of_its_materials_and_encrypts_under_the_newest()
    {
        var (first, second) = (RandomNumberGenerator.GetBytes(32), RandomNumberGenerator.GetBytes(32));
        var key = await world.KeyAsync(more: new JsonObject { ["Origin"] = "EXTERNAL" });
        var one = (await ImportAsync(world, key, first)).Ok["KeyMaterialId"]!.GetValue<string>();
        var blob = await EncryptAsync(key);
        var other = (await ImportAsync(world, key, second, isNew: true)).Ok["KeyMaterialId"]!.GetValue<string>();
        Assert.Equal([(one, "CURRENT"), (other, "PENDING_ROTATION")], await MaterialsAsync(key));
        Assert.Equal("OK", (await world.CallAsync("RotateKeyOnDemand", new JsonObject { ["KeyId"] = key })).Result);
        Assert.Equal([(one, "NON_CURRENT"), (other, "CURRENT")], await MaterialsAsync(key));

        var drawn = (await world.CallAsync("GenerateDataKey", new JsonObject { ["KeyId"] = key, ["KeySpec"] = "AES_256" })).Ok;
        Assert.Equal(other, drawn["KeyMaterialId"]!.GetValue<string>());
        Assert.Equal("OK", (await world.CallAsync("DeleteImportedKeyMaterial", new JsonObject { ["KeyId"] = key, ["KeyMaterialId"] = one })).Result);
        Assert.Equal("PendingImport", await StateAsync(key));
        Assert.Equal(
            "KMSInvalidStateException",
            (await world.CallAsync("Decrypt", new JsonObject { ["CiphertextBlob"] = drawn["CiphertextBlob"]!.DeepClone() })).Result
        );
        Assert.Equal("OK", (await ImportAsync(world, key, first)).Result);
        Assert.Equal("OK", (await world.CallAsync("Decrypt", new JsonObject { ["CiphertextBlob"] = blob.DeepClone() })).Result);
    }

    [Fact]
    public async Task Each_region_of_a_key_has_the_material_that_was_imported_there()
    {
        const string Other = KeyRequests.OtherRegion;
        var (material, next) = (RandomNumberGenerator.GetBytes(32), RandomNumberGenerator.GetBytes(32));
        var key = await world.KeyAsync(more: new JsonObject { ["Origin"] = "EXTERNAL", ["MultiRegion"] = true });
        Assert.Equal("OK", (await ImportAsync(world, key, material)).Result);
        var replica = (await world.CallAsync("ReplicateKey", new JsonObject { ["KeyId"] = key, ["ReplicaRegion"] = Other })).Ok["ReplicaKeyMetadata"]!;
        Assert.Equal("PendingImport", replica["KeyState"]!.GetValue<string>());
        Assert.Equal("IncorrectKeyMaterialException", (await ImportAsync(world, key, next, region: Other)).Result);
        Assert.Equal("OK", (await ImportAsync(world, key, material, region: Other)).Result);
        Assert.Equal("OK", await OpenThereAsync());

        // New material is imported into the primary first, and is used once every region has it.
        Assert.Equal("UnsupportedOperationException", (await ImportAsync(world, key, next, isNew: true, region: Other)).Result);
        Assert.Equal("OK", (await ImportAsync(world, key, next, isNew: true)).Result);
        Assert.Equal("PENDING_MULTI_REGION_IMPORT_AND_ROTATION", (await MaterialsAsync(key))[1].State);
        Assert.Equal("KMSInvalidStateException", (await world.CallAsync("RotateKeyOnDemand", new JsonObject { ["KeyId"] = key })).Result);
        Assert.Equal("OK", await OpenThereAsync());
        Assert.Equal("OK", (await ImportAsync(world, key, next, region: Other)).Result);
        Assert.Equal("OK", (await world.CallAsync("RotateKeyOnDemand", new JsonObject { ["KeyId"] = key })).Result);
        Assert.Equal("OK", await OpenThereAsync());

        // Material that is deleted in one region stays in the others.
        Assert.Equal("OK", (await world.CallAsync("DeleteImportedKeyMaterial", new JsonObject { ["KeyId"] = key }, Other)).Result);
        Assert.Equal("KMSInvalidStateException", await OpenThereAsync());
        Assert.Equal("Enabled", await StateAsync(key));

        async Task<string> OpenThereAsync() =>
            (await world.CallAsync("Decrypt", new JsonObject { ["CiphertextBlob"] = await EncryptAsync(key) }, Other)).Result;
    }

    [Fact]
    public async Task Import_token_works_only_for_its_own_key()
    {
        var (one, other) = (
            await world.KeyAsync(more: new JsonObject { ["Origin"] = "EXTERNAL" }),
            await world.KeyAsync(more: new JsonObject { ["Origin"] = "EXTERNAL" })
        );
        var begun = (
            await world.CallAsync(
                "GetParametersForImport",
                new JsonObject
                {
                    ["KeyId"] = one,
                    ["WrappingAlgorithm"] = "RSAES_OAEP_SHA_256",
                    ["WrappingKeySpec"] = "RSA_2048",
                }
            )
        ).Ok;
        var input = new JsonObject
        {
            ["KeyId"] = other,
            ["ImportToken"] = begun["ImportToken"]!.DeepClone(),
            ["EncryptedKeyMaterial"] = Convert.ToBase64String(new byte[256]),
            ["ExpirationModel"] = "KEY_MATERIAL_DOES_NOT_EXPIRE",
        };
        Assert.Equal("InvalidImportTokenException", (await world.CallAsync("ImportKeyMaterial", input)).Result);
    }

    private async Task<JsonNode> EncryptAsync(string key) =>
        (await world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = key, ["Plaintext"] = "aGk=" })).Ok["CiphertextBlob"]!.DeepClone();

    private async Task<(string Id, string State)[]> MaterialsAsync(string key) =>
        [
            .. (await world.CallAsync("ListKeyRotations", new JsonObject { ["KeyId"] = key, ["IncludeKeyMaterial"] = "ALL_KEY_MATERIAL" })).Ok["Rotations"]!
                .AsArray()
                .Select(one => (one!["KeyMaterialId"]!.GetValue<string>(), one["KeyMaterialState"]!.GetValue<string>())),
        ];

    private async Task<string> StateAsync(string key) =>
        (await world.CallAsync("DescribeKey", new JsonObject { ["KeyId"] = key })).Ok["KeyMetadata"]!["KeyState"]!.GetValue<string>();

    // A fresh AES key under RSA-OAEP, and the material under that AES key (RFC 5649).
    private static byte[] WrapTwice(RSA rsa, RSAEncryptionPadding padding, byte[] material)
    {
        using var aes = Aes.Create();
        aes.KeySize = 256;
        return [.. rsa.Encrypt(aes.Key, padding), .. aes.EncryptKeyWrapPadded(material)];
    }
}
