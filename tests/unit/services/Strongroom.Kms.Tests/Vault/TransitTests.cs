using System.Text;
using System.Text.Json.Nodes;

namespace Strongroom.Kms.Tests.Vault;

/// <summary>Vault's transit engine: each parameter and header has an effect, or is refused by name.</summary>
public sealed partial class TransitTests(VaultWorld vault) : IClassFixture<VaultWorld>
{
    // Contexts and associated data to encrypt with, and others with which decryption must fail.
    [Theory]
    [InlineData("alice", null, """{"context":"YWxpY2U="}""", null)]
    [InlineData(null, "alice", """{"associated_data":"YWxpY2U="}""", null)]
    [InlineData("""{"tenant":"alice"}""", "x", """{"tenant":"alice","associated_data":"eA=="}""", null)]
    [InlineData("""{"tenant": "alice"}""", null, """{"tenant":"alice"}""", null)]
    [InlineData("""{"b":"1","a":"2"}""", null, """{"a":"2","b":"1"}""", null)]
    [InlineData("alice", null, null, "alice")]
    [InlineData("alice", null, null, null)]
    public async Task Decrypt_refuses_another_context(string? context, string? data, string? otherContext, string? otherData)
    {
        var made = await AskAsync("encrypt/store", Bound("plaintext", "c2VjcmV0", context, data));
        var ciphertext = Text(made.Data["ciphertext"]);
        Assert.Equal("c2VjcmV0", Text((await AskAsync("decrypt/store", Bound("ciphertext", ciphertext, context, data))).Data["plaintext"]));
        Assert.Equal(400, (await AskAsync("decrypt/store", Bound("ciphertext", ciphertext, otherContext, otherData))).Status);
    }

    // Each with the encryption context that an earlier release derived from it.
    [Theory]
    [InlineData("alice", null, """{"context":"YWxpY2U="}""")]
    [InlineData("alice", "x", """{"context":"YWxpY2U=","associated_data":"eA=="}""")]
    [InlineData("""{"tenant":"alice"}""", "x", """{"tenant":"alice","associated_data":"eA=="}""")]
    [InlineData("""{ "tenant": "alice", "app": "\u0061" }""", null, """{"tenant":"alice","app":"a"}""")]
    [InlineData("""{"tenant":5}""", null, """{"context":"eyJ0ZW5hbnQiOjV9"}""")]
    public async Task Ciphertexts_of_earlier_releases_can_be_decrypted(string context, string? data, string encryptionContext)
    {
        var made = await vault.Kms.CallAsync(
            "Encrypt",
            new JsonObject
            {
                ["KeyId"] = vault.Key,
                ["Plaintext"] = "c2VjcmV0",
                ["EncryptionContext"] = JsonNode.Parse(encryptionContext),
            }
        );
        var request = Bound("ciphertext", "vault:v1:" + Text(made.Ok["CiphertextBlob"]), context, data);
        Assert.Equal("c2VjcmV0", Text((await AskAsync("decrypt/store", request)).Data["plaintext"]));
        request["ciphertext"] = Text((await AskAsync("rewrap/store", request)).Data["ciphertext"]);
        Assert.Equal("c2VjcmV0", Text((await AskAsync("decrypt/store", request)).Data["plaintext"]));
    }

    // Of three consecutive lengths, two end with padding.
    [Theory]
    [InlineData("YQ==")]
    [InlineData("YWI=")]
    [InlineData("YWJj")]
    public async Task Decrypt_ignores_the_unused_bits_of_base64(string plaintext)
    {
        var ciphertext = Text((await AskAsync("encrypt/store", Bound("plaintext", plaintext, null, null))).Data["ciphertext"]).ToCharArray();
        var padding = Array.IndexOf(ciphertext, '=');
        if (padding > 0)
        {
            ciphertext[padding - 1]++;
        }

        Assert.Equal(plaintext, Text((await AskAsync("decrypt/store", Bound("ciphertext", new(ciphertext), null, null))).Data["plaintext"]));
    }

    [Fact]
    public async Task Derived_key_requires_a_context()
    {
        Assert.Equal(204, (await vault.SendAsync("owner", "POST", "transit/keys/derived", """{"derived":"true"}""")).Status);
        Assert.Equal(204, (await vault.SendAsync("owner", "POST", "transit/keys/derived", """{"derived":true}""")).Status);
        Assert.True((await vault.AskAsync("GET", "transit/keys/derived")).Data["derived"]!.GetValue<bool>());
        foreach (
            var (context, data, status) in ((string?, string?, int)[])
                [(null, null, 400), (null, "x", 400), ("alice", null, 200), ("""{"tenant":"alice"}""", "x", 200)]
        )
        {
            var (answered, answer) = await vault.SendAsync(
                "store",
                "POST",
                "transit/encrypt/derived",
                Bound("plaintext", "c2VjcmV0", context, data).ToJsonString()
            );
            Assert.Equal((context, status), (context, answered));
            Assert.Equal(
                status == 400,
                answer.ToJsonString().Contains("missing 'context'", StringComparison.Ordinal)
                    || answer.ToJsonString().Contains("missing \\u0027context", StringComparison.Ordinal)
            );
            Assert.Equal(status, (await AskAsync("datakey/wrapped/derived", Bound("bits", "256", context, data))).Status);
        }

        // Also for a client of the KMS itself.
        Assert.Equal(
            "AccessDeniedException",
            (await vault.Kms.CallAsync("Encrypt", new JsonObject { ["KeyId"] = "alias/derived", ["Plaintext"] = "c2VjcmV0" })).Result
        );

        // Vault gives the same answer for an existing key with other settings.
        var there = await vault.SendAsync("owner", "POST", "transit/keys/store", """{"derived":true}""");
        Assert.Equal((200, false), (there.Status, there.Answer["data"]!["derived"]!.GetValue<bool>()));
        Assert.Contains("already existed", there.Answer["warnings"]!.ToJsonString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("X-Vault-Wrap-TTL", "60s", 400)]
    [InlineData("X-Vault-Wrap-TTL", "0", 200)]
    [InlineData("X-Vault-Namespace", "team-a", 400)]
    [InlineData("X-Vault-Namespace", "root/", 200)]
    [InlineData("X-Vault-MFA", "method:123456", 400)]
    [InlineData("X-Vault-Request", "true", 200)]
    public async Task Header_for_an_unsupported_feature_is_refused(string name, string value, int status)
    {
        var (answered, answer) = await vault.SendAsync("store", "POST", "transit/datakey/plaintext/store", "{}", header: (name, value));
        Assert.Equal(status, answered);
        Assert.Equal(status == 400, answer.ToJsonString().Contains(name, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("keys/refused", "convergent_encryption", "true")]
    [InlineData("keys/refused", "exportable", "true")]
    [InlineData("keys/refused", "allow_plaintext_backup", "true")]
    [InlineData("keys/refused", "auto_rotate_period", "\"24h\"")]
    [InlineData("keys/refused", "managed_key_name", "\"x\"")]
    [InlineData("keys/refused", "derived", "\"perhaps\"")]
    [InlineData("datakey/plaintext/store", "nonce", "\"eA==\"")]
    [InlineData("encrypt/store", "nonce", "\"eA==\"")]
    [InlineData("encrypt/store", "convergent_encryption", "true")]
    [InlineData("encrypt/store", "key_version", "9")]
    [InlineData("encrypt/store", "type", "\"rsa-2048\"")]
    [InlineData("decrypt/store", "nonce", "\"eA==\"")]
    [InlineData("rewrap/store", "nonce", "\"eA==\"")]
    [InlineData("rewrap/store", "key_version", "2")]
    public async Task Parameter_for_an_unsupported_feature_is_refused(string path, string name, string value)
    {
        var ciphertext = Text(
            (
                await AskAsync(
                    "encrypt/store",
                    new JsonObject
                    {
                        ["plaintext"] = "YQ==",
                        ["key_version"] = 1,
                        ["type"] = "aes256-gcm96",
                        ["convergent_encryption"] = false,
                    }
                )
            ).Data["ciphertext"]
        );
        var request = path.Split('/')[0] switch
        {
            "encrypt" => new JsonObject { ["plaintext"] = "YQ==" },
            "decrypt" or "rewrap" => new JsonObject { ["ciphertext"] = ciphertext },
            _ => [],
        };
        var parts = new JsonArray(request.DeepClone());
        request[name] = JsonNode.Parse(value);
        var expected = name switch
        {
            "key_version" => "requested version",
            "type" => "aes256-gcm96",
            _ => name,
        };
        var (status, answer) = await vault.SendAsync("owner", "POST", $"transit/{path}", request.ToJsonString());
        Assert.Equal(400, status);
        Assert.Contains(expected, answer.ToJsonString(), StringComparison.Ordinal);

        // The same parameter next to a batch, and in one of the batch's items.
        if (path.EndsWith("/store", StringComparison.Ordinal) && !path.StartsWith("datakey", StringComparison.Ordinal))
        {
            var beside = new JsonObject { ["batch_input"] = parts, [name] = JsonNode.Parse(value) };
            Assert.Equal(400, (await vault.SendAsync("owner", "POST", $"transit/{path}", beside.ToJsonString())).Status);
            var inside = (
                await vault.SendAsync(
                    "owner",
                    "POST",
                    $"transit/{path}",
                    new JsonObject { ["batch_input"] = new JsonArray(request.DeepClone()) }.ToJsonString()
                )
            ).Answer;
            Assert.Contains(expected, inside["data"]!["batch_results"]![0]!["error"]!.GetValue<string>(), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Context_outside_the_items_of_a_batch_is_refused() =>
        Assert.Equal(
            400,
            (
                await AskAsync(
                    "encrypt/store",
                    new JsonObject { ["context"] = "eA==", ["batch_input"] = new JsonArray(new JsonObject { ["plaintext"] = "YQ==" }) }
                )
            ).Status
        );

    [Theory]
    [InlineData(0)]
    [InlineData(4096)]
    [InlineData(4097)]
    [InlineData(300_000)]
    public async Task Values_can_have_any_length_up_to_the_request_limit(int length)
    {
        var plaintext = Convert.ToBase64String(new byte[length]);
        var request = Bound("plaintext", plaintext, "alice", null);
        var opening = Bound("ciphertext", Text((await AskAsync("encrypt/store", request)).Data["ciphertext"]), "alice", null);
        Assert.Equal(plaintext, Text((await AskAsync("decrypt/store", opening)).Data["plaintext"]));
        opening["ciphertext"] = Text((await AskAsync("rewrap/store", opening)).Data["ciphertext"]);
        Assert.Equal(plaintext, Text((await AskAsync("decrypt/store", opening)).Data["plaintext"]));

        var changed = Convert.FromBase64String(Text(opening["ciphertext"])["vault:v1:".Length..]);
        changed[^1] ^= 1;
        Assert.Equal(400, (await AskAsync("decrypt/store", Bound("ciphertext", "vault:v1:" + Convert.ToBase64String(changed), "alice", null))).Status);
        Assert.Equal(400, (await AskAsync("decrypt/store", Bound("ciphertext", Text(opening["ciphertext"]), "bob", null))).Status);
    }

    [Fact]
    public async Task Every_valid_alias_name_is_a_valid_key_name()
    {
        foreach (var name in (string[])[Guid.NewGuid().ToString(), "mrk-tenant", $"mrk-{Guid.NewGuid():N}"])
        {
            Assert.Equal(204, (await vault.SendAsync("owner", "POST", $"transit/keys/{name}", "{}")).Status);
            Assert.Equal(200, (await AskAsync($"encrypt/{name}", new JsonObject { ["plaintext"] = "YQ==" })).Status);
            Assert.Equal(name, Text((await vault.AskAsync("GET", $"transit/keys/{name}")).Data["name"]));
        }
    }

    [Fact]
    public async Task Programs_that_create_the_same_key_concurrently_get_one_key()
    {
        var before = (await vault.Kms.CallAsync("ListKeys", new JsonObject { ["Limit"] = 1000 })).Ok["Keys"]!.AsArray().Count;
        var made = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => vault.SendAsync("owner", "POST", "transit/keys/at-once", "{}")));
        Assert.All(made, answer => Assert.Equal(204, answer.Status));
        Assert.Equal(before + 1, (await vault.Kms.CallAsync("ListKeys", new JsonObject { ["Limit"] = 1000 })).Ok["Keys"]!.AsArray().Count);
    }

    private static JsonObject Bound(string name, string value, string? context, string? data)
    {
        var request = new JsonObject { [name] = value };
        foreach (var (member, text) in ((string, string?)[])[("context", context), ("associated_data", data)])
        {
            if (text is not null)
            {
                request[member] = Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
            }
        }

        return request;
    }

    private static string Text(JsonNode? node) => node!.GetValue<string>();

    private Task<(int Status, JsonObject Data)> AskAsync(string path, JsonObject request) => vault.AskAsync("POST", $"transit/{path}", request);
}
