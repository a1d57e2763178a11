using System.Security.Cryptography;
using System.Text.Json.Nodes;

namespace Strongroom.Kms.Tests.Vault;

// The keys of Vault's transit engine: names, versions, rotation and creation by the first encryption.
public sealed partial class TransitTests
{
    [Fact]
    public async Task Names_with_dots_are_distinct_keys_and_are_listed_as_they_were_given()
    {
        string[] names = ["app.example.com", "app.example_com", "app..com"];
        foreach (var name in names)
        {
            Assert.Equal(204, (await OwnerAsync($"keys/{name}")).Status);
            Assert.Equal(name, Text((await vault.AskAsync("GET", $"transit/keys/{name}")).Data["name"]));
        }

        var request = Bound("ciphertext", await EncryptAsync(names[0]), null, null);
        Assert.Equal(200, (await AskAsync($"decrypt/{names[0]}", request)).Status);
        Assert.Equal(400, (await AskAsync($"decrypt/{names[1]}", request)).Status);
        var listed = (await vault.SendAsync("owner", "LIST", "transit/keys", null)).Answer["data"]!["keys"]!.AsArray();
        Assert.Superset(names.ToHashSet(), listed.Select(Text).ToHashSet());
        Assert.Equal(400, (await OwnerAsync("keys/dots.and%2Fslashes")).Status);
        Assert.Equal(400, (await OwnerAsync($"keys/{new string('n', 251)}")).Status);
    }

    [Fact]
    public async Task Rotation_adds_a_version_that_ciphertexts_and_the_key_show()
    {
        await OwnerAsync("keys/rotated");
        var (first, empty) = (await EncryptAsync("rotated"), await EncryptAsync("rotated", ""));
        Assert.Equal(403, (await AskAsync("keys/rotated/rotate", [])).Status);
        Assert.Equal(2, (await OwnerAsync("keys/rotated/rotate")).Answer["data"]!["latest_version"]!.GetValue<int>());

        // A rotation by the KMS's own API counts too.
        var id = (await vault.Kms.CallAsync("DescribeKey", new JsonObject { ["KeyId"] = "alias/rotated" })).Ok["KeyMetadata"]!["KeyId"]!;
        Assert.Equal("OK", (await vault.Kms.CallAsync("RotateKeyOnDemand", new JsonObject { ["KeyId"] = id.DeepClone() })).Result);
        var key = (await vault.AskAsync("GET", "transit/keys/rotated")).Data;
        Assert.Equal(["1", "2", "3"], key["keys"]!.AsObject().Select(version => version.Key));
        Assert.Equal((3, 3), (key["latest_version"]!.GetValue<int>(), key["min_encryption_version"]!.GetValue<int>()));

        foreach (var (old, plaintext) in ((string, string)[])[(first, "YQ=="), (empty, "")])
        {
            Assert.StartsWith("vault:v1:", old, StringComparison.Ordinal);
            var rewrapped = (await AskAsync("rewrap/rotated", Bound("ciphertext", old, null, null))).Data;
            var newest = Text(rewrapped["ciphertext"]);
            Assert.Equal(("vault:v3:", 3), (newest[..9], rewrapped["key_version"]!.GetValue<int>()));

            // Earlier releases wrote v1 for every version.
            foreach (var ciphertext in (string[])[old, newest, $"vault:v1:{newest[9..]}"])
            {
                Assert.Equal(plaintext, Text((await AskAsync("decrypt/rotated", Bound("ciphertext", ciphertext, null, null))).Data["plaintext"]));
            }

            foreach (var prefix in (string[])["vault:v2:", "vault:v4:", "vault:v:", "vault:v3"])
            {
                Assert.Equal(400, (await AskAsync("decrypt/rotated", Bound("ciphertext", prefix + newest[9..], null, null))).Status);
            }
        }

        foreach (var path in (string[])["encrypt", "rewrap", "datakey/wrapped"])
        {
            foreach (var (version, status) in ((int, int)[])[(0, 200), (2, 400), (3, 200), (4, 400)])
            {
                var request = new JsonObject
                {
                    ["plaintext"] = "YQ==",
                    ["ciphertext"] = first,
                    ["key_version"] = version,
                };
                Assert.Equal((path, version, status), (path, version, (await AskAsync($"{path}/rotated", request)).Status));
            }
        }
    }

    [Fact]
    public async Task Auto_rotate_period_sets_the_automatic_rotation_of_the_KMS_key()
    {
        Assert.Equal(204, (await OwnerAsync("keys/automatic", """{"auto_rotate_period":"2160h0m0s"}""")).Status);
        var id = (await vault.Kms.CallAsync("DescribeKey", new JsonObject { ["KeyId"] = "alias/automatic" })).Ok["KeyMetadata"]!["KeyId"]!;
        Assert.Equal(90, await DaysAsync());
        var again = await OwnerAsync("keys/automatic", """{"auto_rotate_period":"91d"}""");
        Assert.Contains("another auto_rotate_period", again.Answer["warnings"]!.ToJsonString(), StringComparison.Ordinal);
        foreach (var (period, days) in ((string, int?)[])[("\"365d\"", 365), ("8640000", 100), ("\"0\"", null)])
        {
            var changed = await OwnerAsync("keys/automatic/config", $$"""{"auto_rotate_period":{{period}},"min_decryption_version":1,"exportable":false}""");
            Assert.Equal((days ?? 0) * 86_400, changed.Answer["data"]!["auto_rotate_period"]!.GetValue<int>());
            Assert.Equal(days, await DaysAsync());
        }

        async Task<int?> DaysAsync() =>
            (await vault.Kms.CallAsync("GetKeyRotationStatus", new JsonObject { ["KeyId"] = id.DeepClone() })).Ok["RotationPeriodInDays"]?.GetValue<int>();
    }

    [Theory]
    [InlineData("keys/store/config", """{"auto_rotate_period":"2161h"}""", 400, "auto_rotate_period")]
    [InlineData("keys/store/config", """{"auto_rotate_period":"soon"}""", 400, "auto_rotate_period")]
    [InlineData("keys/store/config", """{"min_decryption_version":2}""", 400, "min_decryption_version")]
    [InlineData("keys/store/config", """{"min_encryption_version":2}""", 400, "min_encryption_version")]
    [InlineData("keys/store/config", """{"deletion_allowed":true}""", 400, "deletion_allowed")]
    [InlineData("keys/store/config", """{"exportable":true}""", 400, "exportable")]
    [InlineData("keys/store/rotate", """{"managed_key_id":"1"}""", 400, "managed_key_id")]
    [InlineData("keys/store/trim", "{}", 404, "keys/NAME/trim")]
    [InlineData("keys/store/import", "{}", 404, "keys/NAME/import")]
    [InlineData("hmac/store/sha2-256", "{}", 404, "transit/hmac")]
    [InlineData("random", "{}", 404, "transit/random")]
    public async Task Unsupported_settings_and_operations_are_refused_by_name(string path, string body, int status, string name)
    {
        var (found, answer) = await OwnerAsync(path, body);
        Assert.Equal(status, found);
        Assert.Contains(name, Text(answer["errors"]![0]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task First_encryption_creates_the_key_if_the_user_may_create_keys()
    {
        const string Plain = """{"plaintext":"YQ=="}""";
        Assert.Equal(404, (await vault.SendAsync("store", "POST", "transit/encrypt/first", Plain)).Status);
        Assert.Equal(404, (await vault.AskAsync("GET", "transit/keys/first")).Status);
        foreach (var made in await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => OwnerAsync("encrypt/first", Plain))))
        {
            Assert.Equal(200, (await AskAsync("decrypt/first", Bound("ciphertext", Text(made.Answer["data"]!["ciphertext"]), null, null))).Status);
        }

        // With a context, the new key is derived.
        Assert.Equal(200, (await OwnerAsync("encrypt/first-derived", """{"batch_input":[{"plaintext":"YQ==","context":"eA=="}]}""")).Status);
        Assert.Equal(400, (await OwnerAsync("encrypt/first-derived", Plain)).Status);

        // Other operations, names in the form of the KMS and invalid requests create nothing.
        Assert.Equal(404, (await OwnerAsync("datakey/plaintext/never")).Status);
        Assert.Equal(404, (await OwnerAsync("encrypt/alias/never", Plain)).Status);
        Assert.Equal(400, (await OwnerAsync("encrypt/never", """{"plaintext":"%"}""")).Status);
        Assert.Equal(404, (await vault.AskAsync("GET", "transit/keys/never")).Status);
    }

    [Fact]
    [SystemTest(Needs.Computing)]
    public async Task Values_have_up_to_32_MiB()
    {
        var plaintext = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32 << 20));
        var ciphertext = Text((await OwnerAsync("encrypt/store", $$"""{"plaintext":"{{plaintext}}"}""")).Answer["data"]!["ciphertext"]);
        var opened = await vault.SendAsync("store", "POST", "transit/decrypt/store", $$"""{"ciphertext":"{{ciphertext}}"}""", isChunked: true);
        Assert.True(plaintext == Text(opened.Answer["data"]!["plaintext"]), "the plaintext differs");
        Assert.Equal(400, (await OwnerAsync("encrypt/store", $$"""{"plaintext":"AAAA{{plaintext}}"}""")).Status);
        Assert.Equal(413, (await OwnerAsync("encrypt/store", new string(' ', 45 << 20))).Status);
    }

    private Task<(int Status, JsonObject Answer)> OwnerAsync(string path, string body = "{}") => vault.SendAsync("owner", "POST", $"transit/{path}", body);

    private async Task<string> EncryptAsync(string key, string plaintext = "YQ==") =>
        Text((await AskAsync($"encrypt/{key}", new JsonObject { ["plaintext"] = plaintext })).Data["ciphertext"]);
}
