using System.Text.Json.Nodes;

namespace Strongroom.Kms.Tests.CryptoOperations;

/// <summary>What symmetric keys do.</summary>
public sealed class EncryptionTests(KmsWorld world)
{
    private static readonly string Plaintext = Convert.ToBase64String("hello"u8);

    [Fact]
    public async Task Decrypt_needs_the_same_encryption_context()
    {
        var key = await world.KeyAsync();
        var context = new JsonObject { ["b"] = "2", ["a"] = "1" };
        var encrypted = (
            await world.CallAsync(
                "Encrypt",
                new JsonObject
                {
                    ["KeyId"] = key,
                    ["Plaintext"] = Plaintext,
                    ["EncryptionContext"] = context,
                }
            )
        ).Ok;
        Assert.Equal((world.Arn(key), "SYMMETRIC_DEFAULT"), (encrypted["KeyId"]!.GetValue<string>(), encrypted["EncryptionAlgorithm"]!.GetValue<string>()));

        var blob = encrypted["CiphertextBlob"]!.GetValue<string>();
        var opened = (
            await world.CallAsync(
                "Decrypt",
                new JsonObject
                {
                    ["CiphertextBlob"] = blob,
                    ["EncryptionContext"] = new JsonObject { ["a"] = "1", ["b"] = "2" },
                }
            )
        ).Ok;
        Assert.Equal((Plaintext, world.Arn(key)), (opened["Plaintext"]!.GetValue<string>(), opened["KeyId"]!.GetValue<string>()));

        // Different entries must not be confused with each other, nor names with values.
        foreach (
            var other in (JsonObject?[])
                [
                    null,
                    new JsonObject { ["a"] = "1" },
                    new JsonObject { ["a"] = "1b2" },
                    new JsonObject { ["a1"] = "", ["b"] = "2" },
                    new JsonObject { ["A"] = "1", ["b"] = "2" },
                ]
        )
        {
            Assert.Equal(
                "InvalidCiphertextException",
                (await world.CallAsync("Decrypt", new JsonObject { ["CiphertextBlob"] = blob, ["EncryptionContext"] = other })).Result
            );
        }
    }

    [Fact]
    public async Task Any_changed_bit_of_a_ciphertext_is_noticed()
    {
        var blob = Convert.FromBase64String(
            (await world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = await world.KeyAsync(), ["Plaintext"] = Plaintext })).Ok[
                "CiphertextBlob"
            ]!.GetValue<string>()
        );
        for (var at = 0; at < blob.Length; at += 3)
        {
            byte[] changed = [.. blob];
            changed[at] ^= 1;
            Assert.Contains(
                (await world.CallAsync("Decrypt", new JsonObject { ["CiphertextBlob"] = Convert.ToBase64String(changed) })).Result,
                (string[])["InvalidCiphertextException", "AccessDeniedException"]
            );
        }

        Assert.Equal(
            "InvalidCiphertextException",
            (await world.CallAsync("Decrypt", new JsonObject { ["CiphertextBlob"] = Convert.ToBase64String(blob[..^1]) })).Result
        );
    }

    [Fact]
    public async Task Data_key_is_recovered_from_its_ciphertext()
    {
        var key = await world.KeyAsync();
        foreach (
            var (wanted, length) in ((JsonObject, int)[])
                [
                    (new JsonObject { ["KeySpec"] = "AES_128" }, 16),
                    (new JsonObject { ["KeySpec"] = "AES_256" }, 32),
                    (new JsonObject { ["NumberOfBytes"] = 1024 }, 1024),
                ]
        )
        {
            wanted["KeyId"] = key;
            var made = (await world.CallAsync("GenerateDataKey", wanted)).Ok;
            var plaintext = made["Plaintext"]!.GetValue<string>();
            Assert.Equal(length, Convert.FromBase64String(plaintext).Length);
            Assert.Equal(
                plaintext,
                (await world.CallAsync("Decrypt", new JsonObject { ["CiphertextBlob"] = made["CiphertextBlob"]!.DeepClone() })).Ok[
                    "Plaintext"
                ]!.GetValue<string>()
            );
            Assert.False((await world.CallAsync("GenerateDataKeyWithoutPlaintext", wanted.DeepClone().AsObject())).Ok.ContainsKey("Plaintext"));
        }

        Assert.Equal("ValidationException", (await world.CallAsync("GenerateDataKey", new JsonObject { ["KeyId"] = key })).Result);
    }

    [Fact]
    public async Task ReEncrypt_changes_key_and_context_so_that_the_old_ones_fail()
    {
        var (from, to) = (await world.KeyAsync(), await world.KeyAsync());
        var blob = (await world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = from, ["Plaintext"] = Plaintext })).Ok["CiphertextBlob"]!;
        var moved = (
            await world.CallAsync(
                "ReEncrypt",
                new JsonObject
                {
                    ["CiphertextBlob"] = blob.DeepClone(),
                    ["DestinationKeyId"] = to,
                    ["DestinationEncryptionContext"] = new JsonObject { ["x"] = "y" },
                }
            )
        ).Ok;
        Assert.Equal((world.Arn(from), world.Arn(to)), (moved["SourceKeyId"]!.GetValue<string>(), moved["KeyId"]!.GetValue<string>()));
        Assert.Equal(
            "InvalidCiphertextException",
            (await world.CallAsync("Decrypt", new JsonObject { ["CiphertextBlob"] = moved["CiphertextBlob"]!.DeepClone() })).Result
        );
        Assert.Equal(
            "IncorrectKeyException",
            (
                await world.CallAsync(
                    "Decrypt",
                    new JsonObject
                    {
                        ["KeyId"] = from,
                        ["CiphertextBlob"] = moved["CiphertextBlob"]!.DeepClone(),
                        ["EncryptionContext"] = new JsonObject { ["x"] = "y" },
                    }
                )
            ).Result
        );
        Assert.Equal(
            Plaintext,
            (
                await world.CallAsync(
                    "Decrypt",
                    new JsonObject
                    {
                        ["CiphertextBlob"] = moved["CiphertextBlob"]!.DeepClone(),
                        ["EncryptionContext"] = new JsonObject { ["x"] = "y" },
                    }
                )
            ).Ok["Plaintext"]!.GetValue<string>()
        );
    }

    [Fact]
    public async Task Old_ciphertexts_decrypt_after_rotations_and_new_ones_name_the_new_material()
    {
        var key = await world.KeyAsync();
        var old = (await world.CallAsync("GenerateDataKey", new JsonObject { ["KeyId"] = key, ["KeySpec"] = "AES_256" })).Ok;
        (await world.CallAsync("RotateKeyOnDemand", new JsonObject { ["KeyId"] = key })).Ok.ToString();
        var fresh = (await world.CallAsync("GenerateDataKey", new JsonObject { ["KeyId"] = key, ["KeySpec"] = "AES_256" })).Ok;
        Assert.NotEqual(old["KeyMaterialId"]!.GetValue<string>(), fresh["KeyMaterialId"]!.GetValue<string>());
        foreach (var made in (JsonObject[])[old, fresh])
        {
            var opened = (await world.CallAsync("Decrypt", new JsonObject { ["CiphertextBlob"] = made["CiphertextBlob"]!.DeepClone() })).Ok;
            Assert.Equal(
                (made["Plaintext"]!.GetValue<string>(), made["KeyMaterialId"]!.GetValue<string>()),
                (opened["Plaintext"]!.GetValue<string>(), opened["KeyMaterialId"]!.GetValue<string>())
            );
        }

        var rotations = (await world.CallAsync("ListKeyRotations", new JsonObject { ["KeyId"] = key, ["IncludeKeyMaterial"] = "ALL_KEY_MATERIAL" })).Ok[
            "Rotations"
        ]!.AsArray();
        Assert.Equal(["NON_CURRENT", "CURRENT"], rotations.Select(rotation => rotation!["KeyMaterialState"]!.GetValue<string>()));
    }
}
