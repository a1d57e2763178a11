using System.Text.Json;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Releases;

/// <summary>
/// Everything that the first release stored can still be used: each key works as before, and users, shares, the audit log and a backup are unchanged.
/// </summary>
public sealed class FirstReleaseTests(ReleasedDeployment deployment) : IClassFixture<ReleasedDeployment>, IDisposable
{
    private readonly CloudHsmCli.CommandLine _cli = new(deployment);
    private readonly Scratch _scratch = new();

    [Theory]
    [InlineData("rsa", "rsa-pkcs")]
    [InlineData("secp256r1", "ecdsa")]
    [InlineData("secp384r1", "ecdsa")]
    [InlineData("secp256k1", "ecdsa")]
    public void Signatures_of_old_private_keys_verify_with_the_saved_public_keys(string key, string algorithm)
    {
        var signed = _cli.AsUser(
            "crypto",
            "sign",
            algorithm,
            "--key-filter",
            $"attr.label=r-{key}",
            "attr.class=private-key",
            "--hash-function",
            "sha256",
            "--data-path",
            deployment.Made("message"),
            "--data-type",
            "raw"
        );
        var signature = Convert.FromBase64String(signed.GetProperty("signature").GetString()!);
        var file = _scratch.Write("signature", algorithm == "ecdsa" ? Der(signature) : signature);
        OpenSslCommand.Run("dgst", "-sha256", "-verify", deployment.Made(key + ".pem"), "-signature", file, deployment.Made("message")).MustSucceed();
    }

    [Theory]
    [InlineData("r-mldsa", "ml-dsa")]
    public void Signature_of_the_old_post_quantum_key_verifies_with_its_public_key(string label, string algorithm)
    {
        string[] data = ["--data-path", deployment.Made("message"), "--data-type", "raw"];
        var signed = _cli.AsUser(["crypto", "sign", algorithm, "--key-filter", $"attr.label={label}", "attr.class=private-key", .. data]);
        _cli.AsUser([
            "crypto",
            "verify",
            algorithm,
            "--key-filter",
            $"attr.label={label}",
            "attr.class=public-key",
            "--signature",
            signed.GetProperty("signature").GetString()!,
            .. data,
        ]);
    }

    [Theory]
    [InlineData("rsa.enc", "RSA-PKCS-OAEP", "--label", "r-rsa", "--hash-algorithm", "SHA256", "--mgf", "MGF1-SHA256")]
    [InlineData("aes.cbc", "AES-CBC-PAD", "--id", "6165", "--iv", "00000000000000000000000000000000")]
    public void Old_ciphertexts_can_be_decrypted(string file, string mechanism, params string[] key)
    {
        deployment
            .Pkcs11LoggedIn(["--decrypt", "--mechanism", mechanism, .. key, "--input-file", deployment.Made(file), "--output-file", _scratch["clear"]])
            .MustSucceed();
        Assert.Equal(File.ReadAllBytes(deployment.Made("message")), File.ReadAllBytes(_scratch["clear"]));
    }

    [Fact]
    public void HMAC_is_unchanged_and_an_old_wrapped_key_unwraps_to_the_same_key()
    {
        _cli.AsUser(
            "key",
            "unwrap",
            "aes-zero-pad",
            "--data-path",
            deployment.Made("hmac.wrapped"),
            "--key-type-class",
            "generic-secret",
            "--label",
            "unwrapped",
            "--filter",
            "attr.label=r-aes",
            "--attributes",
            "id=0x7577",
            "sign=true"
        );
        foreach (var id in (string[])["686d", "7577"])
        {
            deployment
                .Pkcs11LoggedIn("--sign", "--mechanism", "SHA256-HMAC", "--id", id, "--input-file", deployment.Made("message"), "--output-file", _scratch[id])
                .MustSucceed();
            Assert.Equal(File.ReadAllBytes(deployment.Made("hmac.sig")), File.ReadAllBytes(_scratch[id]));
        }
    }

    [Fact]
    public void Certificate_and_data_object_read_as_they_were_written()
    {
        deployment.Pkcs11LoggedIn("--read-object", "--type", "cert", "--label", "r-cert", "--output-file", _scratch["cert"]).MustSucceed();
        deployment.Pkcs11LoggedIn("--read-object", "--type", "data", "--label", "r-data", "--output-file", _scratch["data"]).MustSucceed();
        Assert.Equal(File.ReadAllBytes(deployment.Made("cert.der")), File.ReadAllBytes(_scratch["cert"]));
        Assert.Equal(File.ReadAllBytes(deployment.Made("message")), File.ReadAllBytes(_scratch["data"]));
    }

    [Fact]
    public void Every_key_keeps_its_reference_and_attributes()
    {
        var then = KeysOf(JsonElement.Parse(File.ReadAllText(deployment.Made("keys.json"))).GetProperty("data"));
        var now = KeysOf(_cli.AsUser("key", "list", "--verbose", "--max-items", "1000"));
        Assert.NotEmpty(then);
        foreach (var (reference, attributes) in then)
        {
            Assert.Contains(reference, now);
            Assert.All(attributes.EnumerateObject(), was => Assert.Equal(was.Value.ToString(), now[reference].GetProperty(was.Name).ToString()));
        }
    }

    [Fact]
    public void Users_and_shares_are_unchanged()
    {
        static string[] Users(JsonElement data) =>
            [.. data.GetProperty("users").EnumerateArray().Select(user => $"{user.GetProperty("username")} {user.GetProperty("role")}").Order()];
        Assert.Equal(Users(JsonElement.Parse(File.ReadAllText(deployment.Made("users.json"))).GetProperty("data")), Users(_cli.AsUser("user", "list")));
        var shared = CloudHsmCli.CommandLine.Data(_cli.Run(["key", "list", "--filter", "attr.label=r-aes"], "crypto-user", "auditor:released-pass-1"));
        Assert.Equal(1, shared.GetProperty("total_key_count").GetInt32());
    }

    [Fact]
    public void The_audit_log_verifies_from_its_first_event_on()
    {
        _cli.AsAdmin("audit", "export", "--path", _scratch["log"]);
        _cli.AsAdmin("audit", "verify", "--path", _scratch["log"]);
    }

    [Fact]
    public void Current_programs_restore_a_backup_of_the_first_release()
    {
        using var restored = new TestDeployment();
        var rootKey = Directory.GetFiles(Path.Combine(deployment.Dir, "hsms"), "root.key", SearchOption.AllDirectories).Single();
        restored
            .Strongroom("restore", "--backup", deployment.Made("cluster.backup"), "--ceremony", Path.Combine(deployment.Dir, "ceremony"), "--root-key", rootKey)
            .MustSucceed();
        restored.Strongroom("store", "accept", "--as-password-file", Path.Combine(deployment.Dir, "customer", "admin.password")).MustSucceed();
        Assert.Equal("active", restored.OnlyHsm().GetProperty("state").GetString());
    }

    [Fact]
    public void Program_for_the_client_of_the_first_release_runs_unchanged()
    {
        var program = Path.Combine(Programs.Repository, "artifacts", "bin", "Strongroom.Released.Program", "release", "Strongroom.Released.Program");
        Assert.Contains(
            "1 key, a signature of 64 bytes",
            Programs.Run(program, [deployment.Variables["STRONGROOM_PKCS11_CONFIG"], deployment.Pin]).MustSucceed().Output,
            StringComparison.Ordinal
        );
    }

    public void Dispose() => _scratch.Dispose();

    private static Dictionary<string, JsonElement> KeysOf(JsonElement data) =>
        data.GetProperty("matched_keys")
            .EnumerateArray()
            .ToDictionary(key => key.GetProperty("key-reference").GetString()!, key => key.GetProperty("attributes"));

    // The HSM returns r and s concatenated; OpenSSL expects them in an ASN.1 sequence.
    private static byte[] Der(byte[] signature)
    {
        var writer = new System.Formats.Asn1.AsnWriter(System.Formats.Asn1.AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteIntegerUnsigned(signature.AsSpan(0, signature.Length / 2).TrimStart((byte)0));
            writer.WriteIntegerUnsigned(signature.AsSpan(signature.Length / 2).TrimStart((byte)0));
        }

        return writer.Encode();
    }
}
