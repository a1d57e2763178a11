using System.Text.Json.Nodes;
using Strongroom.Aws.Serving;

namespace Strongroom.Kms.Tests.Vault;

/// <summary>The Vault-compatible API: each token represents a user, and the KMS decides on access.</summary>
public sealed class VaultTests(VaultWorld vault) : IClassFixture<VaultWorld>
{
    [Fact]
    public async Task Transit_returns_data_keys_for_the_context_of_the_object()
    {
        var context = Convert.ToBase64String("""{"aws:s3:arn":"arn:aws:s3:::bucket/object"}"""u8);
        var made = (await vault.AskAsync("POST", "transit/datakey/plaintext/store", new JsonObject { ["context"] = context })).Data;
        Assert.Equal(32, Convert.FromBase64String(made["plaintext"]!.GetValue<string>()).Length);
        var ciphertext = made["ciphertext"]!.GetValue<string>();
        Assert.Equal(
            made["plaintext"]!.GetValue<string>(),
            (await vault.AskAsync("POST", "transit/decrypt/store", new JsonObject { ["context"] = context, ["ciphertext"] = ciphertext })).Data[
                "plaintext"
            ]!.GetValue<string>()
        );
        Assert.Equal(400, (await vault.AskAsync("POST", "transit/decrypt/store", new JsonObject { ["ciphertext"] = ciphertext })).Status);

        // The KMS itself also decrypts it, under the encryption context that S3 would have given.
        var opened = await vault.Kms.CallAsync(
            "Decrypt",
            new JsonObject
            {
                ["CiphertextBlob"] = ciphertext["vault:v1:".Length..],
                ["EncryptionContext"] = new JsonObject { ["aws:s3:arn"] = "arn:aws:s3:::bucket/object" },
            }
        );
        Assert.Equal(made["plaintext"]!.GetValue<string>(), opened.Ok["Plaintext"]!.GetValue<string>());
    }

    [Fact]
    public async Task Transit_encrypts_batches_and_re_encrypts()
    {
        var batch = new JsonArray(new JsonObject { ["plaintext"] = "YQ==" }, new JsonObject { ["plaintext"] = "Yg==", ["context"] = "eA==" });
        var results = (await vault.AskAsync("POST", "transit/encrypt/store", new JsonObject { ["batch_input"] = batch })).Data["batch_results"]!.AsArray();
        var wrapped = (
            await vault.AskAsync(
                "POST",
                "transit/rewrap/store",
                new JsonObject { ["ciphertext"] = results[1]!["ciphertext"]!.DeepClone(), ["context"] = "eA==" }
            )
        ).Data["ciphertext"]!;
        Assert.NotEqual(results[1]!["ciphertext"]!.GetValue<string>(), wrapped.GetValue<string>());
        Assert.Equal(
            "Yg==",
            (await vault.AskAsync("POST", "transit/decrypt/store", new JsonObject { ["ciphertext"] = wrapped.DeepClone(), ["context"] = "eA==" })).Data[
                "plaintext"
            ]!.GetValue<string>()
        );
        Assert.Equal("aes256-gcm96", (await vault.AskAsync("GET", "transit/keys/store")).Data["type"]!.GetValue<string>());
    }

    [Fact]
    public async Task Each_item_of_a_batch_has_its_own_error()
    {
        var request = new JsonObject
        {
            ["batch_input"] = new JsonArray(
                new JsonObject { ["plaintext"] = "%", ["reference"] = "one" },
                new JsonObject { ["plaintext"] = "YQ==", ["reference"] = "two" }
            ),
        };
        var (status, data) = await vault.AskAsync("POST", "transit/encrypt/store", request);
        Assert.Equal(400, status);
        Assert.Equal(["one", "two"], data["batch_results"]!.AsArray().Select(result => result!["reference"]!.GetValue<string>()));
        Assert.NotNull(data["batch_results"]![0]!["error"]);
        Assert.StartsWith("vault:v1:", data["batch_results"]![1]!["ciphertext"]!.GetValue<string>(), StringComparison.Ordinal);
        request["partial_failure_response_code"] = 200;
        Assert.Equal(200, (await vault.AskAsync("POST", "transit/encrypt/store", request)).Status);
    }

    [Fact]
    public async Task Associated_data_is_bound_to_the_ciphertext()
    {
        var ciphertext = (await vault.AskAsync("POST", "transit/encrypt/store", new JsonObject { ["plaintext"] = "YQ==", ["associated_data"] = "eA==" })).Data[
            "ciphertext"
        ]!;
        Assert.Equal(
            200,
            (
                await vault.AskAsync("POST", "transit/decrypt/store", new JsonObject { ["ciphertext"] = ciphertext.DeepClone(), ["associated_data"] = "eA==" })
            ).Status
        );
        Assert.Equal(
            400,
            (
                await vault.AskAsync("POST", "transit/decrypt/store", new JsonObject { ["ciphertext"] = ciphertext.DeepClone(), ["associated_data"] = "eQ==" })
            ).Status
        );
        Assert.Equal(400, (await vault.AskAsync("POST", "transit/decrypt/store", new JsonObject { ["ciphertext"] = ciphertext.DeepClone() })).Status);
    }

    [Fact]
    public async Task Key_can_be_named_by_alias_id_or_ARN()
    {
        await vault.AliasAsync("team/store");
        foreach (var name in (string[])["team/store", "team%2fstore", "alias/store", vault.Key, vault.Kms.Arn(vault.Key)])
        {
            // Vault's own command line sends numbers as texts.
            var made = await vault.AskAsync("PUT", $"transit/datakey/plaintext/{name}", new JsonObject { ["bits"] = "128" });
            Assert.Equal((name, 200), (name, made.Status));
            Assert.Equal(16, Convert.FromBase64String(made.Data["plaintext"]!.GetValue<string>()).Length);
            Assert.Equal(200, (await vault.AskAsync("GET", $"transit/keys/{name}")).Status);
        }
    }

    [Fact]
    public async Task List_contains_all_keys()
    {
        var names = Enumerable.Range(1, 45).Select(number => $"list{number}").ToArray(); // a page has 50, with AWS's own
        foreach (var name in names)
        {
            await vault.AliasAsync(name);
        }

        var listed = (await vault.SendAsync("owner", "LIST", "transit/keys/", null)).Answer["data"]!["keys"]!
            .AsArray()
            .Select(name => name!.GetValue<string>())
            .ToArray();
        Assert.Superset(names.ToHashSet(), listed.ToHashSet());
        Assert.DoesNotContain("aws/s3", listed);
    }

    [Fact]
    public async Task Key_is_created_once_and_always_has_a_name()
    {
        var before = await EnabledKeysAsync();
        Assert.Equal(204, (await vault.SendAsync("owner", "POST", "transit/keys/new", "{}")).Status);
        Assert.Equal(204, (await vault.SendAsync("owner", "POST", "transit/keys/new", """{"type":"aes256-gcm96","exportable":false}""")).Status);
        Assert.Equal(400, (await vault.SendAsync("owner", "POST", "transit/keys/other", """{"exportable":true}""")).Status);
        Assert.Equal(400, (await vault.SendAsync("owner", "POST", "transit/keys/no%20name", "{}")).Status);
        Assert.Equal(404, (await vault.SendAsync("owner", "POST", "transit/keys/new/unknown", "{}")).Status);
        Assert.Equal(405, (await vault.SendAsync("owner", "DELETE", "transit/keys/other", null)).Status);
        Assert.Equal(before + 1, await EnabledKeysAsync());
    }

    [Fact]
    public async Task Secret_is_a_data_key_that_stays_the_same()
    {
        var first = (await vault.AskAsync("GET", "db/data/1")).Data["data"]!["data"]!.GetValue<string>();
        Assert.Equal(64, first.Length);
        Assert.Equal(first, (await vault.AskAsync("GET", "db/data/1")).Data["data"]!["data"]!.GetValue<string>());
        Assert.DoesNotContain(
            first,
            vault.Records.Read().Find(Strongroom.Aws.Records.VaultSecret.Kind, "db/1/here")!.Ciphertext!,
            StringComparison.OrdinalIgnoreCase
        );
        Assert.Equal("2", (await vault.AskAsync("GET", "sys/mounts/db/tune")).Data["options"]!["version"]!.GetValue<string>());
        Assert.Equal(404, (await vault.AskAsync("GET", "db/data/2")).Status);
    }

    [Fact]
    public async Task Refusals_have_the_form_of_Vault()
    {
        (string Token, string Method, string Path, string? Body, int Status)[] cases =
        [
            ("store", "POST", "transit/keys/new2", "{}", 403), // its policy does not allow CreateKey
            ("store", "POST", "transit/datakey/plaintext/none", "{}", 404),
            ("store", "POST", "transit/encrypt/store", """{"plaintext":"%"}""", 400),
            ("store", "POST", "transit/encrypt/store", """{"plaintext":5}""", 400),
            ("store", "POST", "transit/encrypt/store", """{"plaintext":"YQ==","context":"%"}""", 400),
            ("store", "POST", "transit/encrypt/store", """{"plaintext":"YQ==","nonce":"eA=="}""", 400),
            ("store", "POST", "transit/encrypt/store", """{"plaintext":"YQ==","plaintext":"Yg=="}""", 400),
            ("store", "POST", "transit/encrypt/store", """{"batch_input":[]}""", 400),
            ("store", "POST", "transit/encrypt/store", """{"batch_input":["YQ=="]}""", 400),
            ("store", "POST", "transit/encrypt/store", """{"a":[[[[[[[[[[1]]]]]]]]]]}""", 400),
            ("store", "POST", "transit/encrypt/store", $$"""{"batch_input":[{{string.Join(',', new int[600_000])}}]}""", 413),
            ("store", "POST", "transit/encrypt/store", "{}", 400),
            ("store", "POST", "transit/encrypt/store", "no json", 400),
            ("store", "POST", "transit/datakey/plaintext/store", """{"bits":7}""", 400),
            ("store", "POST", "transit/datakey/plaintext/store", """{"bits":"many"}""", 400),
            ("store", "GET", "transit/export/encryption-key/store", null, 400),
            ("store", "GET", "secret/metadata/x", null, 404),
            ("store", "POST", "db/data/1", "{}", 404),
            ("other", "GET", "transit/keys/store", null, 403),
            ("", "GET", "transit/keys/store", null, 403),
            ("gone", "GET", "transit/keys/store", null, 403),
        ];
        foreach (var (token, method, path, body, status) in cases)
        {
            var (found, answer) = await vault.SendAsync(token, method, path, body);
            var shown = body is { Length: > 100 } ? body[..100] : body;
            Assert.Equal((path, shown, status), (path, shown, found));
            Assert.Single(answer["errors"]!.AsArray());
        }

        Assert.Equal(200, (await vault.SendAsync("store", "GET", "transit/keys/store", null, isBearer: true)).Status);
        Assert.Equal(403, (await vault.SendAsync("other", "GET", "transit/keys/store", null, isBearer: true)).Status);
    }

    [Fact]
    public async Task Vault_API_reports_sealed_while_the_KMS_cannot_use_keys()
    {
        await Waiting.UntilAsync(async () => (await vault.SendAsync("", "GET", "sys/health?activecode=204", null)).Status == 204);
        Assert.Equal(400, (await vault.SendAsync("", "GET", "sys/health?activecode=much", null)).Status);
        vault.Trouble = new Trouble("the HSMs can't be used");
        await Waiting.UntilAsync(async () => await vault.SendAsync("", "GET", "sys/health", null) is (503, var answer) && answer["sealed"]!.GetValue<bool>());
        Assert.Equal(299, (await vault.SendAsync("", "GET", "sys/health?sealedcode=299", null)).Status);
        vault.Trouble = null;
        await Waiting.UntilAsync(async () => (await vault.SendAsync("", "GET", "sys/health", null)).Status == 200);
    }

    private async Task<int> EnabledKeysAsync()
    {
        var enabled = 0;
        foreach (var key in (await vault.Kms.CallAsync("ListKeys")).Ok["Keys"]!.AsArray())
        {
            enabled += (await vault.Kms.CallAsync("DescribeKey", new JsonObject { ["KeyId"] = key!["KeyId"]!.DeepClone() })).Ok["KeyMetadata"]![
                "Enabled"
            ]!.GetValue<bool>()
                ? 1
                : 0;
        }

        return enabled;
    }
}
