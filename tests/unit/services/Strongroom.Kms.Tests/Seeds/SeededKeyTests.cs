using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Kms.Seeds;

namespace Strongroom.Kms.Tests.Seeds;

public sealed class SeededKeyTests(KmsWorld world) : IClassFixture<KmsWorld>
{
    private const string Id = "12345678-90ab-4cde-8f01-234567890abc";
    private const string Material = "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f";

    // "hello" under this id and material. Users commit such ciphertexts, so never replace it.
    private const string Fixture =
        "AQASNFZ4kKtM3o8BI0VniQq8qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqpAQUJDREVGR0hJSktMTU5PUFFSU1RVVldYWVpbXF1eX2RlZmdoaWprbG1ub2HQAcPJMV3rf0H4iHUdgYNdzpYOyg==";

    [Fact]
    public async Task Ciphertext_of_another_deployment_decrypts_with_any_version_in_any_account_and_region()
    {
        var key = new SeedKey(Id, new string('f', 64), Account: world.OtherAccount, Region: "eu-west-1", OlderMaterials: [new string('e', 64), Material]);
        Assert.Equal("ok", await world.SeedAsync(key, new("0xSigner", Spec: "ECC_NIST_EDWARDS25519")));
        var request = new JsonObject { ["CiphertextBlob"] = Fixture };
        var opened = (await world.CallAsync(world.Stranger, "Decrypt", request, "eu-west-1")).Ok;
        Assert.Equal("hello"u8.ToArray(), opened.Blob("Plaintext"));
        var moved = await world.CallAsync(world.Stranger, "ReEncrypt", new JsonObject { ["CiphertextBlob"] = Fixture, ["DestinationKeyId"] = Id }, "eu-west-1");
        Assert.Equal(opened.Text("KeyMaterialId"), moved.Ok.Text("SourceKeyMaterialId"));

        var changed = Convert.FromBase64String(Fixture);
        changed[20] ^= 1; // in the material id
        request["CiphertextBlob"] = Convert.ToBase64String(changed);
        Assert.Equal("InvalidCiphertextException", (await world.CallAsync(world.Stranger, "Decrypt", request, "eu-west-1")).Result);

        var named = await world.CallAsync("GetPublicKey", new JsonObject { ["KeyId"] = world.Arn("0xSigner") });
        Assert.Equal(world.Arn("0d3bb18c-84bb-69f2-cc8d-41d0c21b60c5"), named.Ok.Text("KeyId"));
        Assert.Contains(
            "or material",
            await world.SeedAsync(key with { Material = Material, OlderMaterials = [new string('e', 64), key.Material!] }),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "another account, spec, usage or material",
            await world.SeedAsync(key with { Material = new string('d', 64) }),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task LocalStack_tags_choose_id_and_material_only_in_the_development_mode()
    {
        var id = Guid.NewGuid().ToString();
        var ordinary = await world.KeyAsync("HMAC_256", "GENERATE_VERIFY_MAC", Tags(id, "a2V5"));
        Assert.NotEqual(id, ordinary);
        Assert.NotEqual(HMACSHA256.HashData("key"u8, "hi"u8), await MacAsync(ordinary));

        await world.RestartAsync(() => world.IsDevelopment = true);
        Assert.Equal(id, await world.KeyAsync("HMAC_256", "GENERATE_VERIFY_MAC", Tags(id, "a2V5")));
        Assert.Equal(HMACSHA256.HashData("key"u8, "hi"u8), await MacAsync(id));
        Assert.Single((await world.CallAsync("ListResourceTags", new JsonObject { ["KeyId"] = id })).Ok["Tags"]!.AsArray());
        Assert.Equal("AlreadyExistsException", (await world.CallAsync("CreateKey", Tags(id, "a2V5"))).Result);
        foreach (var wrong in new[] { Tags("", "a2V5"), Tags("a", ""), Tags("a", "no-base64"), Tags("a", new string('A', 48)) })
        {
            Assert.Equal("TagException", (await world.CallAsync("CreateKey", wrong)).Result);
        }

        using var pair = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        foreach (var (name, der) in new[] { ("sec1", pair.ExportECPrivateKey()), ("pkcs8", pair.ExportPkcs8PrivateKey()) })
        {
            await world.KeyAsync("ECC_NIST_P256", "SIGN_VERIFY", Tags(name, Convert.ToBase64String(der)));
            Assert.Equal(pair.ExportSubjectPublicKeyInfo(), (await world.CallAsync("GetPublicKey", new JsonObject { ["KeyId"] = name })).Ok.Blob("PublicKey"));
        }
    }

    [Theory]
    [InlineData("kms:SeedKey")]
    [InlineData("kms:CreateKey")]
    [InlineData("kms:CreateKeyWithId")]
    [InlineData("kms:TagResource")]
    [InlineData("kms:CreateAlias")]
    [InlineData("kms:UpdateAlias")]
    public async Task SeedKey_needs_each_permission(string action)
    {
        Assert.Equal("ok", await world.SeedAsync(new SeedKey("present", Aliases: ["alias/present"])));
        var user = world.AddUser(action[4..], $$$"""{"Statement":{"Effect":"Allow","NotAction":"{{{action}}}","Resource":"*"}}""");
        var key = new SeedKey("denied", Aliases: ["alias/new", "alias/present"], Tags: new() { ["a"] = "b" });
        Assert.Contains(
            $"not authorized to perform: {action} ",
            (await world.CallAsync(user, "SeedKey", key.ToRequest(checkOnly: false))).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Changed_seed_updates_policy_and_tags_only_if_the_present_policy_allows_it_or_in_the_development_mode()
    {
        await world.RestartAsync(() => world.IsDevelopment = false);
        var (key, request) = (new SeedKey("changed", Tags: new() { ["team"] = "red" }), new JsonObject { ["KeyId"] = "changed", ["Plaintext"] = "aGk=" });
        Assert.Equal("ok", await world.SeedAsync(key));
        key = key with
        {
            Tags = new() { ["team"] = "blue" },
            Policy = Allowing("kms:ListResourceTags"),
        };
        Assert.Equal("ok", await world.SeedAsync(key));
        Assert.Equal("ok", await world.SeedAsync(key));
        Assert.Contains("kms:PutKeyPolicy", await world.SeedAsync(key with { Policy = Allowing("kms:*") }), StringComparison.Ordinal);
        Assert.Contains("kms:TagResource", await world.SeedAsync(key with { Tags = new() { ["team"] = "red" } }), StringComparison.Ordinal);
        Assert.Equal("AccessDeniedException", (await world.CallAsync("Encrypt", request)).Result);
        Assert.Equal("blue", (string?)(await world.CallAsync("ListResourceTags", request)).Ok["Tags"]![0]!["TagValue"]);

        await world.RestartAsync(() => world.IsDevelopment = true);
        var inDevelopment = await world.SeedAsync(
            key with
            {
                Policy = Allowing("kms:*"),
                Tags = new() { ["team"] = "red" },
                Aliases = ["alias/changed"],
            }
        );
        await world.RestartAsync(() => world.IsDevelopment = false);
        Assert.Equal("ok", inDevelopment);
        _ = (await world.CallAsync("Encrypt", request)).Ok;

        static string Allowing(string action) => $$"""{"Statement":[{"Effect":"Allow","Principal":"*","Action":"{{action}}","Resource":"*"}]}""";
    }

    [Fact]
    public async Task SeedKey_is_refused_as_soon_as_the_deployment_is_not_for_tests()
    {
        world.TakesSeeds = false;
        var refusal = await world.SeedAsync(new SeedKey("late", Material));
        world.TakesSeeds = true;
        Assert.Equal("Only a deployment for tests takes seeds.", refusal);
    }

    private static JsonObject Tags(string id, string material) =>
        JsonNode
            .Parse($$"""{"Tags":[{"TagKey":"_custom_id_","TagValue":"{{id}}"},{"TagKey":"_custom_key_material_","TagValue":"{{material}}"}]}""")!
            .AsObject();

    private async Task<byte[]?> MacAsync(string key) =>
        (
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
}
