using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Kms.Seeds;

namespace Strongroom.Kms.Tests;

/// <summary>What a deployment sets for its KMS: keys of a test environment, and quotas.</summary>
[SystemTest(Needs.Processes)]
public sealed class SetupTests : IAsyncLifetime
{
    private const string Mac = "11111111-2222-4333-8444-555555555555",
        Signer = "21111111-2222-4333-8444-555555555555",
        Secret = "31111111-2222-4333-8444-555555555555",
        Elsewhere = "51111111-2222-4333-8444-555555555555";
    private readonly KmsWorld _world = new();

    public ValueTask InitializeAsync()
    {
        _world.Quotas["GenerateRandom"] = 5;
        return _world.InitializeAsync();
    }

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Fact]
    public async Task Seed_file_creates_keys_with_known_ids_and_material()
    {
        using var pair = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var seed = new JsonObject
        {
            ["keys"] = new JsonArray(
                new JsonObject
                {
                    ["id"] = Secret,
                    ["material"] = new string('a', 64),
                    ["aliases"] = new JsonArray("alias/known"),
                },
                new JsonObject
                {
                    ["id"] = Elsewhere,
                    ["material"] = new string('c', 64),
                    ["account"] = _world.OtherAccount,
                    ["region"] = "eu-west-1",
                },
                new JsonObject
                {
                    ["id"] = Mac,
                    ["spec"] = "HMAC_256",
                    ["usage"] = "GENERATE_VERIFY_MAC",
                    ["material"] = new string('b', 64),
                },
                new JsonObject
                {
                    ["id"] = Signer,
                    ["spec"] = "ECC_NIST_P256",
                    ["usage"] = "SIGN_VERIFY",
                    ["private_key"] = pair.ExportECPrivateKeyPem(),
                }
            ),
        };
        Assert.Equal("ok", await SeedAsync(seed.ToJsonString()));
        var encrypted = (await _world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = "alias/known", ["Plaintext"] = "aGk=" })).Ok;
        Assert.Equal(_world.Arn(Secret), encrypted["KeyId"]!.GetValue<string>());
        var mac = (
            await _world.CallAsync(
                "GenerateMac",
                new JsonObject
                {
                    ["KeyId"] = Mac,
                    ["MacAlgorithm"] = "HMAC_SHA_256",
                    ["Message"] = "aGk=",
                }
            )
        ).Ok.Blob("Mac");
        Assert.Equal(HMACSHA256.HashData(Convert.FromHexString(new string('b', 64)), "hi"u8), mac);
        var signature = (
            await _world.CallAsync(
                "Sign",
                new JsonObject
                {
                    ["KeyId"] = Signer,
                    ["SigningAlgorithm"] = "ECDSA_SHA_256",
                    ["Message"] = "aGk=",
                }
            )
        ).Ok.Blob("Signature")!;
        Assert.True(pair.VerifyData("hi"u8, signature, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence));

        // A program's configuration has the ARNs of its keys.
        var elsewhere = $"arn:aws:kms:eu-west-1:{_world.OtherAccount}:key/{Elsewhere}";
        Assert.Equal(
            "OK",
            (await _world.CallAsync(_world.Stranger, "Encrypt", new JsonObject { ["KeyId"] = elsewhere, ["Plaintext"] = "aGk=" }, "eu-west-1")).Result
        );

        // Existing keys are kept. An error names the key.
        seed["keys"]!.AsArray().Add(new JsonObject { ["id"] = "41111111-2222-4333-8444-555555555555", ["material"] = "abcd" });
        Assert.NotEqual("ok", await SeedAsync(seed.ToJsonString()));
        Assert.Equal(
            "aGk=",
            (await _world.CallAsync("Decrypt", new JsonObject { ["CiphertextBlob"] = encrypted["CiphertextBlob"]!.DeepClone() })).Ok[
                "Plaintext"
            ]!.GetValue<string>()
        );
    }

    [Fact]
    public async Task Restart_keeps_changes_made_after_seeding()
    {
        static string Seed(string id, string alias) => $$"""{"keys":[{"id":"{{id}}","material":"{{new string('a', 64)}}","aliases":["{{alias}}"]}]}""";
        Assert.Equal("ok", await SeedAsync(Seed(Secret, "alias/moved")));
        var other = await _world.KeyAsync();
        Assert.Equal("OK", (await _world.CallAsync("UpdateAlias", new JsonObject { ["AliasName"] = "alias/moved", ["TargetKeyId"] = other })).Result);
        await _world.RestartAsync();
        Assert.Equal("ok", await SeedAsync(Seed(Elsewhere, "alias/other")));
        Assert.Equal(
            other,
            (await _world.CallAsync("DescribeKey", new JsonObject { ["KeyId"] = "alias/moved" })).Ok["KeyMetadata"]!["KeyId"]!.GetValue<string>()
        );
    }

    [Fact]
    public async Task Seed_that_arrives_during_the_start_is_seeded()
    {
        static string Seed(string id) => $$"""{"keys":[{"id":"{{id}}","material":"{{new string('a', 64)}}"}]}""";
        Assert.Equal("ok", await SeedAsync(Seed(Secret)));

        await _world.RestartAsync(serves: false);
        Assert.Equal("ok", await SeedAsync(Seed(Elsewhere)));
        Assert.Equal("OK", (await _world.CallAsync("DescribeKey", new JsonObject { ["KeyId"] = Elsewhere })).Result);
    }

    [Fact]
    public async Task An_account_that_calls_too_often_is_throttled_by_operation()
    {
        var request = new JsonObject { ["NumberOfBytes"] = 1 };
        var results = new List<string>();
        for (var call = 0; call < 7; call++)
        {
            results.Add((await _world.CallAsync("GenerateRandom", request)).Result);
        }

        Assert.Equal([.. Enumerable.Repeat("OK", 5), .. Enumerable.Repeat("ThrottlingException", 2)], results);
        Assert.Equal("OK", (await _world.CallAsync("ListKeys")).Result);
        Assert.Equal("OK", (await _world.CallAsync(_world.Stranger, "GenerateRandom", request)).Result);
    }

    private Task<string> SeedAsync(string json) => _world.SeedAsync(JsonSerializer.Deserialize(json, SeedJson.Default.SeedFile)!.Keys);
}
