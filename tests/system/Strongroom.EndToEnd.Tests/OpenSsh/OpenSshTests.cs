using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.OpenSsh;

/// <summary>OpenSSH shows keys of the HSM, logs in with them, and signs user certificates with a CA key that stays there.</summary>
[Collection(typeof(SharedDeployment))]
[Trait("Suite", "other-programs")]
public sealed class OpenSshTests : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly QuickstartDeployment _deployment;
    private readonly CryptoUser _user;
    private readonly Dictionary<string, string> _environment;

    public OpenSshTests(QuickstartDeployment deployment)
    {
        _deployment = deployment;
        _user = new CryptoUser(deployment, "ssh");
        var askPass = _scratch.Write("askpass", "#!/bin/sh\nprintf '%s\\n' \"$STRONGROOM_PIN\"\n");
        File.SetUnixFileMode(askPass, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        _environment = new(_user.Variables)
        {
            ["SSH_ASKPASS"] = askPass,
            ["SSH_ASKPASS_REQUIRE"] = "force",
            ["DISPLAY"] = ":0",
        };
    }

    [Fact]
    public void Ssh_keygen_shows_the_public_keys()
    {
        MakeKey("rsa:2048", "ssh-rsa", "55a1");
        MakeKey("EC:prime256v1", "ssh-ec", "55e1");
        var keys = PublicKeys();
        Assert.Contains(keys, key => key.StartsWith("ssh-rsa ", StringComparison.Ordinal) && key.EndsWith(" ssh-rsa", StringComparison.Ordinal));
        Assert.Contains(keys, key => key.StartsWith("ecdsa-sha2-nistp256 ", StringComparison.Ordinal) && key.EndsWith(" ssh-ec", StringComparison.Ordinal));
    }

    [Fact]
    public void Ssh_keygen_never_shows_the_key_of_another_user()
    {
        new CryptoUser(_deployment, "stranger").Pkcs11("--keypairgen", "--key-type", "EC:prime256v1", "--id", "55f1", "--label", "ssh-stranger").MustSucceed();

        // If no key is visible without a login, ssh-keygen logs in and lists again.
        Assert.DoesNotContain("ssh-stranger", Programs.Run("ssh-keygen", ["-D", _deployment.Module], _environment).Output, StringComparison.Ordinal);
        MakeKey("EC:prime256v1", "ssh-own", "55f2");
        Assert.DoesNotContain(PublicKeys(), key => key.EndsWith(" ssh-stranger", StringComparison.Ordinal));
    }

    [Fact]
    public void Each_pair_from_the_manual_is_listed_and_signs_for_itself()
    {
        string[] labels = ["ssh-web", "ssh-mail"];
        foreach (var label in labels)
        {
            var command = $"key generate-asymmetric-pair ec --curve secp256r1 --public-label {label} --private-label {label} --private-attributes sign=true";
            Programs
                .Run(CloudHsmCli.CommandLine.Executable, command.Split(' '), new Dictionary<string, string>(_environment) { ["CLOUDHSM_ROLE"] = "crypto-user" })
                .MustSucceed();
        }

        using var agent = new SshAgent(_scratch, _deployment.Module, _environment);
        var asking = new Dictionary<string, string>(_environment) { ["SSH_AUTH_SOCK"] = agent.Socket };
        Programs.Run("ssh-add", ["-s", _deployment.Module], asking).MustSucceed();
        foreach (var label in labels)
        {
            // ssh-add -T lets the agent sign, and verifies the signature.
            var key = _scratch.Write(label + ".pub", PublicKeys().Single(one => one.EndsWith(" " + label, StringComparison.Ordinal)) + "\n");
            Programs.Run("ssh-add", ["-T", key], asking).MustSucceed();
        }
    }

    [Theory]
    [InlineData("EC:prime256v1", "ssh-login-ec", "55e2")]
    [InlineData("rsa:2048", "ssh-login-rsa", "55a2")]
    public void Ssh_logs_in_with_a_key_of_the_HSM(string type, string label, string id)
    {
        MakeKey(type, label, id);
        using var server = new SshServer(_scratch, PublicKeys().Single(key => key.EndsWith(" " + label, StringComparison.Ordinal)), null);
        var before = _deployment.Signatures();
        var login = Programs.Run("ssh", [.. server.ClientOptions, "-o", $"PKCS11Provider={_deployment.Module}", "echo logged in"], _environment).MustSucceed();
        Assert.Equal("logged in\n", login.Output);
        Assert.True(_deployment.Signatures() > before, "the HSM has signed");
    }

    [Fact]
    public void Sshd_accepts_user_certificates_signed_by_a_CA_key_of_the_HSM()
    {
        MakeKey("EC:prime256v1", "ssh-ca", "55ca");
        _scratch.Write("ca.pub", PublicKeys().Single(key => key.EndsWith(" ssh-ca", StringComparison.Ordinal)) + "\n");
        Programs.Run("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", _scratch["user"]]).MustSucceed();
        Programs
            .Run(
                "ssh-keygen",
                ["-D", _deployment.Module, "-s", _scratch["ca.pub"], "-I", "somebody", "-n", Environment.UserName, "-V", "+1h", _scratch["user.pub"]],
                _environment
            )
            .MustSucceed();
        using var server = new SshServer(_scratch, null, _scratch["ca.pub"]);
        Assert.Equal(
            "certified\n",
            Programs.Run("ssh", [.. server.ClientOptions, "-i", _scratch["user"], "echo certified"], _environment).MustSucceed().Output
        );
    }

    [Fact]
    public void Agent_uses_the_token_to_log_in_and_to_sign_certificates()
    {
        MakeKey("EC:prime256v1", "ssh-agent", "55ae");
        var key = PublicKeys().Single(one => one.EndsWith(" ssh-agent", StringComparison.Ordinal));
        var authority = _scratch.Write("agent-ca.pub", key + "\n");
        using var agent = new SshAgent(_scratch, _deployment.Module, _environment);
        var asking = new Dictionary<string, string>(_environment) { ["SSH_AUTH_SOCK"] = agent.Socket };
        Programs.Run("ssh-add", ["-s", _deployment.Module], asking).MustSucceed();
        Assert.Contains(key.Split(' ')[1], Programs.Run("ssh-add", ["-L"], asking).MustSucceed().Output, StringComparison.Ordinal);

        using (var server = new SshServer(_scratch, key, null, agent.Socket))
        {
            var before = _deployment.Signatures();
            Assert.Equal(
                "by agent\n",
                Programs.Run("ssh", [.. server.ClientOptions, "-i", authority, "-o", "IdentitiesOnly=yes", "echo by agent"], asking).MustSucceed().Output
            );
            Assert.True(_deployment.Signatures() > before, "the HSM has signed");
        }

        Programs.Run("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", _scratch["guest"]]).MustSucceed();
        Programs
            .Run("ssh-keygen", ["-U", "-s", authority, "-I", "guest", "-n", Environment.UserName, "-V", "+1h", _scratch["guest.pub"]], asking)
            .MustSucceed();
        Assert.Contains(
            $"Signing CA: ECDSA",
            Programs.Run("ssh-keygen", ["-L", "-f", _scratch["guest-cert.pub"]]).MustSucceed().Output,
            StringComparison.Ordinal
        );
        Programs.Run("ssh-add", ["-e", _deployment.Module], asking).MustSucceed();
        Assert.Contains("no identities", Programs.Run("ssh-add", ["-L"], asking).Output, StringComparison.Ordinal);
    }

    // OpenSSH 9.2 gives its agent even keys on curves that the SSH protocol has no name for, and the agent then fails. It looks only at public keys and
    // certificates.
    [Theory]
    [InlineData("EC:secp256k1", "55b1")]
    [InlineData("EC:secp224r1", "55b2")]
    public void Deleting_the_public_key_of_an_unknown_curve_lets_the_SSH_agent_see_the_other_keys(string type, string id)
    {
        MakeKey(type, "ssh-unknown", id);
        AskAgent(["-s", _deployment.Module]).MustFail("Could not add card");
        _user.Pkcs11("--delete-object", "--type", "pubkey", "--id", id).MustSucceed();
        AskAgent(["-s", _deployment.Module]).MustSucceed();

        Finished AskAgent(string[] arguments)
        {
            using var agent = new SshAgent(_scratch, _deployment.Module, _environment);
            return Programs.Run("ssh-add", arguments, new Dictionary<string, string>(_environment) { ["SSH_AUTH_SOCK"] = agent.Socket });
        }
    }

    public void Dispose() => _scratch.Dispose();

    private void MakeKey(string type, string label, string id) =>
        _user.Pkcs11("--keypairgen", "--key-type", type, "--usage-sign", "--id", id, "--label", label).MustSucceed();

    private string[] PublicKeys() =>
        Programs.Run("ssh-keygen", ["-D", _deployment.Module], _environment).MustSucceed().Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
}
