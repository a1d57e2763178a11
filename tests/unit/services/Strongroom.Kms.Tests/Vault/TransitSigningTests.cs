using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Json.Nodes;

namespace Strongroom.Kms.Tests.Vault;

/// <summary>tests/system/use-cases/migration/vault-signing compares signatures with those of Vault, also for RSA.</summary>
public sealed class TransitSigningTests(VaultWorld vault) : IClassFixture<VaultWorld>
{
    [Theory]
    [InlineData("ecdsa-p256", 512)]
    [InlineData("ecdsa-p384", 256)]
    [InlineData("ecdsa-p521", 384)]
    public async Task Signature_fits_the_public_key_with_any_hash(string type, int bits)
    {
        using var key = ECDsa.Create();
        key.ImportFromPem($"{(await PostAsync($"keys/{type}", $"'type':'{type}'"))["keys"]!["1"]!["public_key"]}");
        var signature = $"{(await PostAsync($"sign/{type}/sha2-{bits}", "'input':'aGk=','marshaling_algorithm':'jws'"))["signature"]}";
        Assert.True(key.VerifyData("hi"u8, Base64Url.DecodeFromChars(signature.AsSpan("vault:v1:".Length)), new HashAlgorithmName($"SHA{bits}")));

        var items = $$"""[{'input':'aGk=','signature':'{{signature}}'},{'input':'','signature':'{{signature}}','reference':'a'},{}]""";
        var verified = await PostAsync($"verify/{type}", $"'hash_algorithm':'sha2-{bits}','marshaling_algorithm':'jws','batch_input':{items}");
        Assert.Equal("""[{"valid":true},{"valid":false,"reference":"a"},{"error":"missing input","valid":false}]""", verified["batch_results"]!.ToJsonString());
        Assert.Equal(403, (await vault.SendAsync("store", "POST", $"transit/sign/{type}", """{"input":"aGk="}""")).Status);
    }

    [Theory]
    [InlineData("keys/new", "'type':'hmac'", "key type hmac")]
    [InlineData("keys/new", "'type':'ed25519','derived':true", "derived")]
    [InlineData("keys/signer/rotate", "", "rotate")]
    [InlineData("sign/store", "", "does not support signing")]
    [InlineData("sign/signer", "'algorithm':'sha2-384'", "use hash_algorithm")]
    [InlineData("sign/missing", "", "signing key not found")]
    [InlineData("sign/signer/sha1", "", "hash_algorithm sha1")]
    [InlineData("sign/signer", "'input':''", "1 to 4096 bytes")]
    [InlineData("sign/signer", "'prehashed':true", "prehashed")]
    [InlineData("sign/signer", "'context':'aGk='", "context")]
    [InlineData("sign/signer", "'key_version':2", "latest key version")]
    [InlineData("sign/signer", "'marshaling_algorithm':'raw'", "marshaling_algorithm")]
    [InlineData("verify/signer", "'hmac':'vault:v1:aGk='", "hmac")]
    [InlineData("verify/signer", "'input':'aGk=','signature':'vault:v2:aGk='", "only version 1")]
    [InlineData("verify/signer", "'input':'aGk=','signature':'vault:v1:!'", "base64")]
    public async Task Unsupported_request_is_refused_by_name(string path, string members, string cause)
    {
        await PostAsync("keys/signer", "'type':'ed25519'");
        Assert.Contains(cause, $"{await PostAsync(path, members, 400)}", StringComparison.Ordinal);
    }

    private async Task<JsonNode> PostAsync(string path, string members, int expected = 200)
    {
        var (status, answer) = await vault.SendAsync("owner", "POST", $"transit/{path}", $"{{{members.Replace('\'', '"')}}}");
        Assert.True(status == expected, answer.ToJsonString());
        return answer["data"] ?? answer;
    }
}
