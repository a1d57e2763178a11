using System.Security.Cryptography;
using Strongroom.EndToEnd.Tests.Machine;
using Strongroom.EndToEnd.Tests.OpenSsl;

namespace Strongroom.EndToEnd.Tests.CloudHsmEngine;

/// <summary>The openssl program uses keys of the HSM through the engine <c>cloudhsm</c>; openssl without the engine verifies the results.</summary>
[Collection(typeof(SharedDeployment))]
public sealed class EngineTests : IDisposable
{
    private readonly QuickstartDeployment _deployment;
    private readonly EngineCommand _engine;
    private readonly Scratch _scratch = new();

    public EngineTests(QuickstartDeployment deployment)
    {
        _deployment = deployment;
        _engine = new EngineCommand(deployment);
        _scratch.Write("message", "hello");
    }

    [Fact]
    public void Engine_loads_logs_in_on_request_and_reports_why_a_login_fails()
    {
        Assert.Contains("[ available ]", _engine.OpenSsl("engine", "-t", "cloudhsm").MustSucceed().Output, StringComparison.Ordinal);
        Assert.Contains("[Success]: LOGIN", Login(), StringComparison.Ordinal);

        _engine.Environment["CLOUDHSM_PIN"] = "";
        Assert.Contains("set CLOUDHSM_PIN to user:password", Login(), StringComparison.Ordinal);
        _engine.Environment["CLOUDHSM_PIN"] = "nobody-here:wrong-password";
        Assert.Contains("CKR_PIN_INCORRECT", Login(), StringComparison.Ordinal);
        _engine.Environment["STRONGROOM_PKCS11_CONFIG"] = "/no/such/file";
        var unavailable = _engine.OpenSsl("engine", "-tt", "cloudhsm");
        Assert.Contains("[ unavailable ]", unavailable.Output, StringComparison.Ordinal);
        Assert.Contains("cannot read /no/such/file", unavailable.Errors + unavailable.Output, StringComparison.Ordinal);

        string Login() => _engine.OpenSsl("engine", "-tt", "-post", "LOGIN", "cloudhsm") is var finished ? finished.Output + finished.Errors : "";
    }

    [Theory]
    [InlineData("EC:prime256v1", "cloudhsm-p256", "c1e1")]
    [InlineData("EC:secp384r1", "cloudhsm-p384", "c1e2")]
    [InlineData("EC:secp256k1", "cloudhsm-k1", "c1e3")]
    [InlineData("rsa:2048", "cloudhsm-rsa", "c1e4")]
    public void The_HSM_signs_requests_certificates_and_files(string keyType, string label, string id)
    {
        var key = Reference(keyType, label, id);
        var before = _deployment.Signatures();

        _engine.OpenSsl("req", "-new", "-engine", "cloudhsm", "-key", key, "-subj", $"/CN={label}", "-out", _scratch["request"]).MustSucceed();
        _engine.OpenSsl("req", "-x509", "-engine", "cloudhsm", "-key", key, "-subj", $"/CN={label}", "-out", _scratch["certificate"]).MustSucceed();
        _engine.OpenSsl("dgst", "-sha256", "-engine", "cloudhsm", "-sign", key, "-out", _scratch["by-file"], _scratch["message"]).MustSucceed();
        _engine
            .OpenSsl("dgst", "-sha512", "-engine", "cloudhsm", "-keyform", "engine", "-sign", key, "-out", _scratch["by-engine"], _scratch["message"])
            .MustSucceed();

        Assert.Equal(before + 4, _deployment.Signatures());
        OpenSslCommand.Run("req", "-in", _scratch["request"], "-verify", "-noout").MustSucceed();
        OpenSslCommand.Run("verify", "-check_ss_sig", "-CAfile", _scratch["certificate"], _scratch["certificate"]).MustSucceed();
        _scratch.Write("public", OpenSslCommand.Run("x509", "-in", _scratch["certificate"], "-noout", "-pubkey").MustSucceed().Output);
        OpenSslCommand.Run("dgst", "-sha256", "-verify", _scratch["public"], "-signature", _scratch["by-file"], _scratch["message"]).MustSucceed();
        OpenSslCommand.Run("dgst", "-sha512", "-verify", _scratch["public"], "-signature", _scratch["by-engine"], _scratch["message"]).MustSucceed();
        if (keyType == "EC:secp256k1")
        {
            // Every crypto user sees this public key, and OpenSSH's agent, which other tests start, fails on its curve.
            _deployment.Pkcs11LoggedIn("--delete-object", "--type", "pubkey", "--id", id).MustSucceed();
        }
    }

    [Fact]
    public void Pss_signatures_verify_and_both_kinds_of_RSA_ciphertext_are_decrypted()
    {
        var key = Reference("rsa:2048", "cloudhsm-rsa", "c1e4");
        _engine.OpenSsl("pkey", "-in", key, "-pubout", "-out", _scratch["public"]).MustSucceed();

        string[] pss = ["-sha384", "-sigopt", "rsa_padding_mode:pss", "-sigopt", "rsa_pss_saltlen:digest"];
        _engine.OpenSsl(["dgst", .. pss, "-engine", "cloudhsm", "-sign", key, "-out", _scratch["signature"], _scratch["message"]]).MustSucceed();
        OpenSslCommand.Run(["dgst", .. pss, "-verify", _scratch["public"], "-signature", _scratch["signature"], _scratch["message"]]).MustSucceed();

        foreach (var padding in (string[])["pkcs1", "oaep"])
        {
            string[] option = ["-pkeyopt", $"rsa_padding_mode:{padding}"];
            OpenSslCommand
                .Run(["pkeyutl", "-encrypt", "-pubin", "-inkey", _scratch["public"], .. option, "-in", _scratch["message"], "-out", _scratch["cipher"]])
                .MustSucceed();
            Assert.Equal(
                "hello",
                _engine.OpenSsl(["pkeyutl", "-decrypt", "-engine", "cloudhsm", "-inkey", key, .. option, "-in", _scratch["cipher"]]).MustSucceed().Output
            );
        }
    }

    [Fact]
    public void Genrsa_and_req_generate_RSA_keys_in_the_HSM_when_the_engine_is_named()
    {
        _engine.OpenSsl("genrsa", "-engine", "cloudhsm", "-out", _scratch["generated"], "2048").MustSucceed();
        _engine
            .OpenSsl(
                "req",
                "-newkey",
                "rsa:3072",
                "-nodes",
                "-engine",
                "cloudhsm",
                "-subj",
                "/CN=generated",
                "-keyout",
                _scratch["requested"],
                "-out",
                _scratch["request"]
            )
            .MustSucceed();
        OpenSslCommand.Run("req", "-in", _scratch["request"], "-verify", "-noout").MustSucceed();
        var before = _deployment.Signatures();
        foreach (var key in (string[])["generated", "requested"])
        {
            Signature(_scratch[key]).MustSucceed();
            OpenSslCommand.Run("dgst", "-sha256", "-sign", _scratch[key], _scratch["message"]).MustFail("no inverse");
        }

        Assert.Equal(before + 2, _deployment.Signatures());
        _engine.OpenSsl("genrsa", "-engine", "cloudhsm", "1024").MustFail("CKA_MODULUS_BITS");
    }

    [Theory]
    [InlineData("req -engine cloudhsm -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=plain -keyout")]
    [InlineData("req --engine=cloudhsm -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -x509 -subj /CN=plain -keyout")]
    [InlineData("ecparam -engine cloudhsm -genkey -name prime256v1 -noout -out")]
    [InlineData("req -engine cloudhsm -newkey ed25519 -noenc -subj /CN=plain -keyout")]
    [InlineData("req -keygen_engine cloudhsm -newkey rsa:2048 -newkey ed448 -noenc -subj /CN=plain -keyout")]
    [InlineData("req -engine cloudhsm -newkey rsa-pss -noenc -subj /CN=plain -keyout")]
    [InlineData("genpkey -algorithm X25519 -engine cloudhsm -out")]
    [InlineData("dsaparam -engine cloudhsm -genkey -out")]
    public void Generating_a_key_outside_the_HSM_is_refused_when_the_engine_is_named(string command)
    {
        _engine.OpenSsl([.. command.Split(' '), _scratch["plain"]]).MustFail("would be generated outside the HSM");

        Assert.False(File.Exists(_scratch["plain"]));
    }

    [Fact]
    public void Engine_that_cannot_start_leaves_no_plain_RSA_key()
    {
        _engine.Environment["STRONGROOM_PKCS11_CONFIG"] = "/no/such/file";

        _engine.OpenSsl("genrsa", "-engine", "cloudhsm", "-out", _scratch["plain"]).MustFail("Correct the engine's configuration");

        Assert.False(File.Exists(_scratch["plain"]));
    }

    // OpenSSL 3.2 and later answer with a random message, older ones with an error.
    [Fact]
    public void Wrong_padding_has_the_same_result_as_with_a_key_in_a_file()
    {
        OpenSslCommand.Run("genpkey", "-algorithm", "RSA", "-out", _scratch["own"]).MustSucceed();
        _scratch.Write("block", (byte[])[0, .. Enumerable.Repeat((byte)7, 255)]);
        Assert.Equal(Decrypt(_scratch["own"]), Decrypt(Reference("rsa:2048", "cloudhsm-rsa", "c1e4")));

        int Decrypt(string key)
        {
            OpenSslCommand.Run("pkey", "-in", key, "-pubout", "-out", _scratch["public"]).MustSucceed();
            OpenSslCommand
                .Run(
                    "pkeyutl",
                    "-encrypt",
                    "-pubin",
                    "-inkey",
                    _scratch["public"],
                    "-pkeyopt",
                    "rsa_padding_mode:none",
                    "-in",
                    _scratch["block"],
                    "-out",
                    _scratch["cipher"]
                )
                .MustSucceed();
            return _engine
                .OpenSsl("pkeyutl", "-decrypt", "-engine", "cloudhsm", "-inkey", key, "-in", _scratch["cipher"], "-out", _scratch["decrypted"])
                .ExitCode;
        }
    }

    [Theory]
    [InlineData("rsa:2048", "cloudhsm-rsa", "c1e4")]
    [InlineData("EC:prime256v1", "cloudhsm-p256", "c1e1")]
    public void S_server_serves_both_versions_of_TLS(string keyType, string label, string id)
    {
        var key = Reference(keyType, label, id);
        _engine
            .OpenSsl("req", "-x509", "-engine", "cloudhsm", "-key", key, "-subj", "/CN=localhost", "-days", "30", "-out", _scratch["certificate"])
            .MustSucceed();
        using var server = new OpenSslServer(_scratch, _scratch["certificate"], _engine.Environment, "-engine", "cloudhsm", "-key", key);
        var before = _deployment.Signatures();
        server.Get("-tls1_2");
        server.Get("-tls1_3");
        Assert.Equal(before + 2, _deployment.Signatures());
    }

    [Fact]
    public void Ordinary_key_files_are_used_in_software_and_refused_as_references()
    {
        OpenSslCommand.Run("genpkey", "-algorithm", "RSA", "-out", _scratch["own"]).MustSucceed();
        var before = _deployment.Signatures();

        _engine.OpenSsl("dgst", "-sha256", "-engine", "cloudhsm", "-sign", _scratch["own"], "-out", _scratch["signature"], _scratch["message"]).MustSucceed();
        OpenSslCommand.Run("dgst", "-sha256", "-prverify", _scratch["own"], "-signature", _scratch["signature"], _scratch["message"]).MustSucceed();

        Assert.Equal(before, _deployment.Signatures());
        _engine
            .OpenSsl("dgst", "-sha256", "-engine", "cloudhsm", "-keyform", "engine", "-sign", _scratch["own"], _scratch["message"])
            .MustFail("no reference to a key in the HSM");
        _engine
            .OpenSsl("dgst", "-sha256", "-engine", "cloudhsm", "-keyform", "engine", "-sign", "/no/such/file", _scratch["message"])
            .MustFail("/no/such/file");
    }

    [Fact]
    public void Reference_cannot_sign_when_its_public_key_is_wrong_or_its_key_was_deleted()
    {
        var one = Reference("EC:prime256v1", "cloudhsm-p256", "c1e1");
        var other = Reference("EC:prime256v1", "cloudhsm-gone", "c1e5");

        // A file with the handle of one key and the public key of another.
        static byte[] Der(string path) => Convert.FromBase64String(string.Concat(File.ReadAllLines(path)[1..^1]));
        const int point = 65; // the end of the file
        _scratch.Write("mixed.key", PemEncoding.WriteString("EC PRIVATE KEY", [.. Der(other)[..^point], .. Der(one)[^point..]]) + "\n");
        var before = _deployment.Signatures();
        Signature(_scratch["mixed.key"]).MustFail("the public key in the file does not belong to key");

        _deployment.Pkcs11LoggedIn("--delete-object", "--type", "privkey", "--id", "c1e5").MustSucceed();
        Signature(other).MustFail("CKR_OBJECT_HANDLE_INVALID");
        Assert.Equal(before, _deployment.Signatures());
    }

    [Fact]
    public void Software_that_uses_an_RSA_reference_file_as_a_key_fails()
    {
        OpenSslCommand.Run("dgst", "-sha256", "-sign", Reference("rsa:2048", "cloudhsm-rsa", "c1e4"), _scratch["message"]).MustFail("no inverse");
    }

    public void Dispose() => _scratch.Dispose();

    private Finished Signature(string key) =>
        _engine.OpenSsl("dgst", "-sha256", "-engine", "cloudhsm", "-sign", key, "-out", _scratch["signature"], _scratch["message"]);

    private string Reference(string keyType, string label, string id)
    {
        if (!_deployment.Pkcs11LoggedIn("--list-objects", "--type", "privkey", "--id", id).MustSucceed().Output.Contains(label, StringComparison.Ordinal))
        {
            string[] uses = keyType.StartsWith("rsa", StringComparison.Ordinal) ? ["--usage-sign", "--usage-decrypt"] : ["--usage-sign"];
            _deployment.Pkcs11LoggedIn(["--keypairgen", "--key-type", keyType, .. uses, "--id", id, "--label", label]).MustSucceed();
        }

        _engine.WriteReference(label, _scratch[$"{label}.key"]);
        return _scratch[$"{label}.key"];
    }
}
