using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.CloudHsmCli;

// Keys that leave the HSM or enter it: wrapped keys, public keys and references.
public sealed partial class KeyTests
{
    [Fact]
    public void Unwrap_template_applies_to_every_unwrapped_key()
    {
        Aes(_label, "wrap=true", "unwrap=true");
        Aes(_label + "-p");
        _cli.AsUser("key", "set-attribute", "--filter", Filter, "--name", "unwrap-template", "--value", "wrap-with-trusted=true extractable=false sign=false");
        var shown = _cli.AsUser("key", "list", "--filter", Filter, "--verbose")
            .GetProperty("matched_keys")[0]
            .GetProperty("attributes")
            .GetProperty("unwrap-template");
        Assert.Equal((true, false), (shown.GetProperty("wrap-with-trusted").GetBoolean(), shown.GetProperty("extractable").GetBoolean()));

        var wrapped = _cli.AsUser(
            "key",
            "wrap",
            "aes-no-pad",
            "--payload-filter",
            $"attr.label={_label}-p",
            "--wrapping-filter",
            Filter,
            "--path",
            _scratch["wrapped"]
        );
        Assert.False(wrapped.TryGetProperty("wrapped_key_data", out _));
        string[] unwrap =
        [
            "key",
            "unwrap",
            "aes-no-pad",
            "--filter",
            Filter,
            "--data-path",
            _scratch["wrapped"],
            "--key-type-class",
            "aes",
            "--label",
            _label + "-u",
        ];
        var key = _cli.AsUser([.. unwrap, "--attributes", "encrypt=true"]).GetProperty("key").GetProperty("attributes");
        Assert.Equal(
            (true, false, false, true),
            (
                key.GetProperty("wrap-with-trusted").GetBoolean(),
                key.GetProperty("extractable").GetBoolean(),
                key.GetProperty("sign").GetBoolean(),
                key.GetProperty("encrypt").GetBoolean()
            )
        );
        Assert.NotEmpty(_cli.Refused([.. unwrap, "--attributes", "extractable=true"]));
    }

    [Fact]
    public void Reference_file_identifies_the_private_key_for_OpenSSL()
    {
        Pair("ec --curve secp256r1", "sign=true", "verify=true");
        _cli.AsUser(
            "key",
            "generate-file",
            "--encoding",
            "cloudhsm-reference-pem",
            "--path",
            _scratch["reference.pem"],
            "--filter",
            Filter,
            "attr.class=private-key"
        );
        var uri = File.ReadLines(_scratch["reference.pem"]).First();
        Assert.Contains(
            $"UTF8STRING        :{uri}",
            OpenSslCommand.Run("asn1parse", "-in", _scratch["reference.pem"]).MustSucceed().Output,
            StringComparison.Ordinal
        );
        Programs
            .Run(
                "openssl",
                ["req", "-new", "-engine", "pkcs11", "-keyform", "engine", "-key", uri, "-subj", "/CN=reference", "-out", _scratch["request.pem"]],
                OpenSsl.EngineConfiguration.Write(_scratch, _deployment)
            )
            .MustSucceed();
        OpenSslCommand.Run("req", "-in", _scratch["request.pem"], "-verify", "-noout").MustSucceed();
        Assert.Contains(
            "Windows",
            _cli.Refused(["key", "generate-file", "--encoding", "ksp-key-reference", "--path", _scratch["x"], "--filter", Filter]),
            StringComparison.Ordinal
        );
        foreach (var encoding in (string[])["reference-pem", "cloudhsm-reference-pem"])
        {
            Assert.Contains(
                "is not a private key",
                _cli.Refused(["key", "generate-file", "--encoding", encoding, "--path", _scratch["x"], "--filter", Filter, "attr.class=public-key"]),
                StringComparison.Ordinal
            );
        }

        // The URI would also name another key with the same label and id.
        Pair("ec --curve secp256r1", "sign=true", "verify=true");
        var keys = _cli.AsUser("key", "list", "--filter", Filter, "attr.class=private-key").GetProperty("matched_keys").EnumerateArray();
        var references = keys.Select(key => key.GetProperty("key-reference").GetString()).ToList();
        references.ForEach(key => _cli.AsUser("key", "set-attribute", "--filter", $"key-reference={key}", "--name", "id", "--value", "0x5a3e"));
        var first = references[0];
        Assert.Contains(
            "2 private keys",
            _cli.Refused(["key", "generate-file", "--encoding", "cloudhsm-reference-pem", "--path", _scratch["x"], "--filter", $"key-reference={first}"]),
            StringComparison.Ordinal
        );
        Assert.False(File.Exists(_scratch["x"]));
    }

    [Theory]
    [InlineData("aes-gcm --tag-length-bits 128 --aad 0x0102", '_')]
    [InlineData("aes-gcm --tag-length-bits 64 --aad 0x10", '_')]
    [InlineData("cloudhsm-aes-gcm --tag-length-bits 96", '_')]
    [InlineData("cloudhsm-aes-gcm --tag-length-bits 32", '_')]
    [InlineData("aes-no-pad", '_')]
    [InlineData("aes-pkcs5-pad", '_')]
    [InlineData("aes-zero-pad", '_')]
    [InlineData("rsa-pkcs", '_')]
    [InlineData("rsa-oaep --hash-function sha256 --mgf mgf1-sha256", '_')]
    [InlineData("rsa-aes --hash-function sha256 --mgf mgf1-sha256", '-')]
    public void A_key_that_was_wrapped_unwraps_to_the_same_key(string method, char separator)
    {
        var wrapping = _label + "-w";
        string[] under,
            with;
        if (method.StartsWith("rsa", StringComparison.Ordinal))
        {
            Pair("rsa --modulus-size-bits 2048 --public-exponent 65537", "unwrap=true", "wrap=true", wrapping);
            (under, with) = (["attr.label=" + wrapping, "attr.class=public-key"], ["attr.label=" + wrapping, "attr.class=private-key"]);
        }
        else
        {
            Aes(wrapping, "wrap=true", "unwrap=true");
            under = with = ["attr.label=" + wrapping];
        }

        var original = Aes(_label).GetProperty("attributes").GetProperty("check-value").GetString();
        var wrapped = _cli.AsUser(["key", "wrap", .. method.Split(' '), "--payload-filter", Filter, "--wrapping-filter", .. under]);
        var data = wrapped.GetProperty($"wrapped{separator}key{separator}data").GetString()!;
        string[] iv = method.StartsWith("aes-gcm", StringComparison.Ordinal) ? ["--iv", wrapped.GetProperty("iv").GetString()!] : [];

        var key = _cli.AsUser([
                "key",
                "unwrap",
                .. method.Split(' '),
                .. iv,
                "--filter",
                .. with,
                "--data",
                data,
                "--key-type-class",
                "aes",
                "--label",
                _label + "-u",
            ])
            .GetProperty("key");

        Assert.Equal(original, key.GetProperty("attributes").GetProperty("check-value").GetString());
        Assert.False(key.GetProperty("attributes").GetProperty("local").GetBoolean());
        Assert.NotEmpty(
            _cli.Refused([
                "key",
                "unwrap",
                .. method.Split(' '),
                .. iv,
                "--filter",
                .. with,
                "--data",
                data[..^8],
                "--key-type-class",
                "aes",
                "--label",
                _label + "-x",
            ])
        );
    }

    [Fact]
    public void Public_key_is_exported_as_PEM_for_OpenSSL_and_imported_again()
    {
        Pair("ec --curve secp384r1", "sign=true", "verify=true");
        _cli.AsUser("key", "generate-file", "--encoding", "pem", "--path", _scratch["key.pem"], "--filter", Filter, "attr.class=public-key");
        Assert.Contains(
            "P-384",
            OpenSslCommand.Run("pkey", "-pubin", "-in", _scratch["key.pem"], "-noout", "-text").MustSucceed().Output,
            StringComparison.Ordinal
        );
        var imported = _cli.AsUser(
            "key",
            "import",
            "pem",
            "--path",
            _scratch["key.pem"],
            "--label",
            _label + "-i",
            "--key-type-class",
            "ec-public",
            "--attributes",
            "verify=true"
        );
        Assert.Equal("Successfully imported key", imported.GetProperty("message").GetString());
        Assert.False(imported.GetProperty("key").GetProperty("attributes").GetProperty("local").GetBoolean());

        _scratch.Write("data", "hello");
        var signature = _cli.AsUser(
                "crypto",
                "sign",
                "ecdsa",
                "--hash-function",
                "sha384",
                "--key-filter",
                Filter,
                "attr.class=private-key",
                "--data-path",
                _scratch["data"]
            )
            .GetProperty("signature")
            .GetString()!;
        _cli.AsUser(
            "crypto",
            "verify",
            "ecdsa",
            "--hash-function",
            "sha384",
            "--key-filter",
            $"attr.label={_label}-i",
            "--data-path",
            _scratch["data"],
            "--signature",
            signature
        );
    }
}
