using System.Text;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.CloudHsmCli;

/// <summary>user, login and cluster commands: the keys, types and exit status that scripts for AWS's tool rely on.</summary>
[Collection(typeof(SharedDeployment))]
public sealed class UserTests(QuickstartDeployment deployment)
{
    private readonly CommandLine _cli = new(deployment);

    [Fact]
    public void User_is_created_and_listed_then_logs_in_gets_a_new_password_and_is_deleted()
    {
        var created = _cli.AsAdmin("user", "create", "--username", "cli_alice", "--role", "crypto-user", "--password", "alice-password-1");
        Assert.Equal(("cli_alice", "crypto-user"), (created.GetProperty("username").GetString(), created.GetProperty("role").GetString()));

        var listed = _cli.AsAdmin("user", "list").GetProperty("users").EnumerateArray().Single(user => user.GetProperty("username").GetString() == "cli_alice");
        Assert.Equal(["username", "role", "locked", "mfa", "quorum", "cluster-coverage"], listed.EnumerateObject().Select(property => property.Name));
        Assert.Equal("false", listed.GetProperty("locked").GetString());
        Assert.Equal("full", listed.GetProperty("cluster-coverage").GetString());

        CommandLine.Data(_cli.Run(["key", "list"], "crypto-user", "cli_alice:alice-password-1"));
        _cli.AsAdmin("user", "change-password", "--username", "cli_alice", "--role", "crypto-user", "--password", "alice-password-2");
        _cli.Refused(["key", "list"], "crypto-user", "cli_alice:alice-password-1");
        CommandLine.Data(_cli.Run(["key", "list"], "crypto-user", "cli_alice:alice-password-2"));

        _cli.AsAdmin("user", "delete", "--username", "cli_alice", "--role", "crypto-user");
        Assert.DoesNotContain("cli_alice", _cli.AsAdmin("user", "list").ToString(), StringComparison.Ordinal);
    }

    // Windows editors and PowerShell 5 save files with this mark. The password is the text that was typed, not the file's bytes.
    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void A_password_file_may_have_a_byte_order_mark(string encoding)
    {
        using var scratch = new Scratch();
        var admin = Path.Combine(deployment.Dir, "customer", "admin.password");
        var file = scratch.Write("password", [.. Encoding.GetEncoding(encoding).GetPreamble(), .. Encoding.GetEncoding(encoding).GetBytes("Paßw0rd1\r\n")]);
        deployment.Strongroom("user", "create", "cli_mark", "--as-password-file", admin, "--password-file", file).MustSucceed();
        try
        {
            CommandLine.Data(_cli.Run(["key", "list"], "crypto-user", "cli_mark:Paßw0rd1"));
            ChangePassword();

            // The first release treated the byte order mark as part of the password; users who log in with such a file still can.
            // The commands refuse such a new password, but PKCS#11 does not.
            deployment
                .Pkcs11("--token-label", deployment.TokenLabel, "--login", "--pin", "cli_mark:Paßw0rd1", "--change-pin", "--new-pin", "cli_mark:\uFEFFPaßw0rd1")
                .MustSucceed();
            scratch.Write("password", "\uFEFFPaßw0rd1\r\n");
            ChangePassword();
            CommandLine.Data(_cli.Run(["key", "list"], "crypto-user", "cli_mark:Paßw0rd1"));
        }
        finally
        {
            _cli.AsAdmin("user", "delete", "--username", "cli_mark", "--role", "crypto-user");
        }

        void ChangePassword() =>
            deployment
                .Strongroom(
                    "user",
                    "change-password",
                    "cli_mark",
                    "--as",
                    "cli_mark",
                    "--as-role",
                    "crypto-user",
                    "--as-password-file",
                    file,
                    "--password-file",
                    file
                )
                .MustSucceed();
    }

    [Fact]
    public void HSM_info_needs_no_login()
    {
        var hsm = Assert.Single(_cli.AsUser("cluster", "hsm-info").GetProperty("hsms").EnumerateArray());
        string[] names =
        [
            "vendor",
            "model",
            "serial-number",
            "hardware-version-major",
            "hardware-version-minor",
            "firmware-version-major",
            "firmware-version-minor",
            "firmware-build-number",
            "firmware-id",
            "fips-state",
            "hsm-id",
            "address",
            "zone",
            "state",
            "commits-behind",
            "certificate-ends",
        ];
        Assert.Equal(names, hsm.EnumerateObject().Select(property => property.Name));
        Assert.StartsWith("0 ", hsm.GetProperty("fips-state").GetString(), StringComparison.Ordinal);
    }

    public static TheoryData<string> WrongCommands =>
        [
            "nonsense",
            "user",
            "user create",
            "user create --username x --role king --password long-enough-1",
            "user list --colour",
            "key delete --filter attr.label=no-such-key",
            "key list --filter attr.colour=red",
            "key list --filter label=x",
            "key generate-symmetric aes --label x --key-length-bytes 17",
            "key generate-asymmetric-pair ec --curve secp112r1 --public-label x --private-label y",
            "key import pem --path /no/such/file --label x --key-type-class ec-public",
            "crypto sign ecdsa --key-filter attr.label=no-such-key --hash-function sha256 --data aGk=",
            "key set-attribute --filter attr.label=no-such-key --name sign --value true",
            "login --username nobody --role admin --password wrong-password-1",
        ];

    [Theory]
    [MemberData(nameof(WrongCommands))]
    public void Every_mistake_gives_one_JSON_error_with_exit_status_1(string command) => Assert.NotEmpty(_cli.Refused(command.Split(' ')));

    [Fact]
    public void Operation_outside_the_role_is_refused_and_changes_nothing()
    {
        Assert.NotEmpty(_cli.Refused(["user", "create", "--username", "cli_eve", "--role", "crypto-user", "--password", "eve-password-1"]));
        Assert.NotEmpty(_cli.Refused(["key", "generate-symmetric", "aes", "--label", "cli-admins-key", "--key-length-bytes", "32"], "admin", _cli.AdminPin));
        Assert.NotEmpty(_cli.Refused(["user", "delete", "--username", "admin", "--role", "admin"], "admin", _cli.AdminPin));
        Assert.DoesNotContain("cli_eve", _cli.AsAdmin("user", "list").ToString(), StringComparison.Ordinal);
        Assert.Equal(0, _cli.AsUser("key", "list", "--filter", "attr.label=cli-admins-key").GetProperty("total_key_count").GetInt32());
    }
}
