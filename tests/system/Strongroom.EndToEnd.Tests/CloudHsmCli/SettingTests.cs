using Strongroom.EndToEnd.Tests.Machine;
using Strongroom.EndToEnd.Tests.Pkcs11Binding;
using Strongroom.EndToEnd.Tests.Wycheproof;

namespace Strongroom.EndToEnd.Tests.CloudHsmCli;

/// <summary>The command cluster setting, and its effect on an application that is already logged in.</summary>
public sealed class SettingTests(QuickstartDeployment deployment) : Suite(deployment)
{
    private const ulong MechanismInvalid = 0x70;
    private const ulong KeyNotWrappable = 0x69;
    private readonly CommandLine _cli = new(deployment);

    [Fact]
    public void Admin_disables_and_enables_Pkcs1_decryption()
    {
        var (rv, publicKey, privateKey) = Token.GeneratePair(
            new Mechanism(0),
            [CkAttribute.Of(0x121, 2048UL), CkAttribute.Of(Cka.Encrypt, true), CkAttribute.Of(Cka.Token, false)],
            [CkAttribute.Of(Cka.Decrypt, true), CkAttribute.Of(Cka.Token, false)]
        );
        Assert.Equal(Ck.Ok, rv);
        Remember(publicKey);
        Remember(privateKey);
        var pkcs1 = new Mechanism(Ckm.RsaPkcs);
        var ciphertext = Token.Encrypt(pkcs1, publicKey, [1, 2, 3]).Output;
        Assert.Equal([1, 2, 3], Token.Decrypt(pkcs1, privateKey, ciphertext).Output);

        Assert.NotEmpty(_cli.Refused(["cluster", "setting", "set", "--pkcs1-decryption", "off"]));
        Assert.Equal("on", _cli.AsUser("cluster", "setting", "list").GetProperty("pkcs1-decryption").GetString());
        Assert.Equal("off", _cli.AsAdmin("cluster", "setting", "set", "--pkcs1-decryption", "off").GetProperty("pkcs1-decryption").GetString());
        try
        {
            Assert.Equal("off", _cli.AsUser("cluster", "setting", "list").GetProperty("pkcs1-decryption").GetString());

            // CKR_FUNCTION_FAILED: the cached C_DecryptInit still succeeds, and C_Decrypt has no code for the reason.
            Assert.Equal(0x06UL, Token.Decrypt(pkcs1, privateKey, ciphertext).Rv);
            Assert.Equal(MechanismInvalid, Token.Decrypt(pkcs1, privateKey, ciphertext).Rv);
            Assert.Equal(Ck.Ok, Token.Encrypt(pkcs1, publicKey, [1]).Rv);
        }
        finally
        {
            _cli.AsAdmin("cluster", "setting", "set", "--pkcs1-decryption", "on");
        }

        Assert.Equal([1, 2, 3], Token.Decrypt(pkcs1, privateKey, ciphertext).Output);
        Assert.NotEmpty(_cli.Refused(["cluster", "setting", "set", "--pkcs1-decryption", "perhaps"]));
    }

    [Fact]
    public void Admin_restricts_wrapping_of_sensitive_keys_to_trusted_keys()
    {
        var (secret, own) = (Aes(), Aes());
        Assert.Equal(Ck.Ok, Token.Wrap(new Mechanism(Ckm.AesKeyWrap), own, secret).Rv);
        Assert.Contains("--wrap-with-trusted on", _cli.AsUser("cluster", "health").GetProperty("recommendations").ToString(), StringComparison.Ordinal);
        _cli.AsAdmin("cluster", "setting", "set", "--wrap-with-trusted", "on");
        try
        {
            Assert.Equal(KeyNotWrappable, Token.Wrap(new Mechanism(Ckm.AesKeyWrap), own, secret).Rv);
            _cli.AsUser(
                "key generate-symmetric aes --label setting-escrow --key-length-bytes 32 --attributes wrap=true extractable=false allowed-mechanisms=aes-key-wrap".Split(
                    ' '
                )
            );
            Assert.Contains(
                "aes-key-wrap",
                _cli.AsAdmin("key", "list", "--filter", "attr.label=setting-escrow", "--verbose").ToString(),
                StringComparison.Ordinal
            );
            _cli.AsAdmin("key", "set-attribute", "--filter", "attr.label=setting-escrow", "--name", "trusted", "--value", "true");
            Assert.DoesNotContain(
                "--wrap-with-trusted on",
                _cli.AsUser("cluster", "health").GetProperty("recommendations").ToString(),
                StringComparison.Ordinal
            );
        }
        finally
        {
            _cli.AsAdmin("cluster", "setting", "set", "--wrap-with-trusted", "off");
        }
    }

    [Fact]
    public void Admin_forbids_and_allows_the_local_socket()
    {
        foreach (var value in (string[])["off", "on"])
        {
            Assert.Equal(value, _cli.AsAdmin("cluster", "setting", "set", "--local-socket", value).GetProperty("local-socket").GetString());
        }
    }

    [Fact]
    public void Setting_the_login_age_keeps_the_other_settings()
    {
        try
        {
            Assert.Equal("90d", _cli.AsAdmin("cluster", "setting", "set", "--login-age", "90d").GetProperty("login-age").GetString());
            Assert.Equal("on", _cli.AsUser("cluster", "setting", "list").GetProperty("pkcs1-decryption").GetString());
        }
        finally
        {
            _cli.AsAdmin("cluster", "setting", "set", "--login-age", "off");
        }

        Assert.Contains("90d", _cli.Refused(["cluster", "setting", "set", "--login-age", "soon"], "admin", _cli.AdminPin), StringComparison.Ordinal);
        Assert.Contains("--login-age", _cli.Refused(["cluster", "setting", "set"]), StringComparison.Ordinal);
    }

    // Sensitive and extractable, as keys are by default.
    private ulong Aes() =>
        Remember(
            Token
                .Generate(new Mechanism(Ckm.AesKeyGen), CkAttribute.Of(Cka.ValueLen, 32UL), CkAttribute.Of(Cka.Wrap, true), CkAttribute.Of(Cka.Token, false))
                .Handle
        );
}
