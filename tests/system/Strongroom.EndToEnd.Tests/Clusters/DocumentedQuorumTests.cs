using System.Text.RegularExpressions;
using Strongroom.EndToEnd.Tests.CloudHsmCli;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary>Runs the examples of approvals with the manual's own lines: shell commands in bash, the others in interactive mode.</summary>
[Trait("Suite", "stories")]
public sealed partial class DocumentedQuorumTests : IDisposable
{
    private const string Password = "the-password-1";

    // The key address of another cluster. An old address is sufficient to enrol that cluster.
    private const string KeyAddress = """
        -----BEGIN STRONGROOM KEY ADDRESS-----
        3UBs2VlHkCdWZ7k/e8/uaeSZMmOvzBd968tn63QdSNUakz/baF7IsLUZjEOZQRJv
        Kdhs18fB10bqS+/zDn+kCYUBWCA5bWyGYkteP1QQubrUyosnPvNnJcxjdcAQhlOU
        ZZQS1FhhBJjs2XoIKhe/qS6pb3OYKzQya0IncIIqrttzJIBeJfMRPjAnjSZwtmiF
        YVkuovlrTbS1P7A3uITwCDwQwyKCuwrDuZdafUpT3e+NoZL165Z1m845MfMsqUkO
        pq1uVh3vIhprMSSWWO2GAQFQsYJTana5aIXFACvP7njZwgBMY3Fw3vwkRJwgM2P1
        WMnwsLyBOh6dAXvkyM316QtTJM/TRfxqMRAbxpIC5RdZLfoX/j4c1EufFc0uqegd
        9NTJSmId2MLGup36yDYY6KC1s9OXYTJoLbv0qw7sF8s2/a8iUGeSagmUuy4WThkk
        97vHGkL7uVCXnNJjfmw3fWslWZq+EMLUT7v8ZUEHJGLiIsRFqA3HV7FPm+LjJFIF
        63bQfEWPdkFGR/Rua5fVr9picvKiDbqBgm6oeGANUhsX1fyHssuU/Yiew42Xrdkz
        SLLkVwOMtBO/j6c=
        -----END STRONGROOM KEY ADDRESS-----
        """;

    private readonly QuickstartDeployment _deployment = new();
    private readonly Scratch _scratch = new();
    private InteractiveShell? _shell;

    public void Dispose()
    {
        _shell?.Dispose();
        _deployment.Dispose();
        _scratch.Dispose();
    }

    [Fact]
    public void Three_admins_are_set_up_and_two_approve_a_new_user()
    {
        var blocks = ManualPage.Examples("operate/approvals.md", "Require approvals");
        var admin = new CloudHsmCli.CommandLine(_deployment).AdminPin.Split(':')[1];
        Sh(Assert.Single(blocks).Text, Password, admin, Password, admin, admin, admin, admin);
        foreach (var name in (string[])["alice", "bob", "admin"])
        {
            _scratch.Write($"{name}.password", name == "admin" ? admin : Password);
        }

        string[] login = ["--as-password-file", _scratch.Write("admin-password", admin)];
        Approve(
            ["user", "create", "app2", .. login, "--password-file", _scratch.Write("password", Password)],
            "create the crypto-user app2",
            "created the crypto-user app2"
        );
        var users = new CloudHsmCli.CommandLine(_deployment)
            .AsAdmin("user", "list")
            .GetProperty("users")
            .EnumerateArray()
            .Select(user => user.GetProperty("username").GetString());
        Assert.Contains("app2", users);
        Assert.Equal(
            "Quorum approval is required for this operation",
            new CloudHsmCli.CommandLine(_deployment).Refused(
                ["user", "create", "--username", "app3", "--role", "crypto-user", "--password", Password],
                "admin",
                "admin:" + admin
            )
        );

        // The quorum service "cluster" controls who gets the KMS's keys.
        Approve(
            ["kms", "partner", "create", "paris", "--address-file", _scratch.Write("paris.address", KeyAddress), .. login],
            "let multi-Region KMS keys be sent to the deployment paris",
            "multi-Region keys may be sent to paris"
        );

        ApproveInTheOtherWays(login);
        WaitForApprovals(login);

        _deployment
            .Strongroom([
                "user",
                "create",
                "dana",
                "--password-file",
                _scratch["password"],
                "--as",
                "admin",
                .. login,
                "--as",
                "bob",
                "--as-password-file",
                _scratch["password"],
            ])
            .MustSucceed();
        _scratch.Write("dana.password", Password);
        foreach (var (language, text) in ManualPage.Examples("reference/cloudhsm-cli.md", "Register an approval key"))
        {
            Do(language, text);
        }

        Assert.Contains(
            "token-sign",
            new CloudHsmCli.CommandLine(_deployment)
                .AsAdmin("user", "list")
                .GetProperty("users")
                .EnumerateArray()
                .Single(user => user.GetProperty("username").GetString() == "dana")
                .GetProperty("quorum")
                .ToString(),
            StringComparison.Ordinal
        );

        // Without approvals, a command prints the command that accepts them.
        void Approve(string[] command, string shown, string done)
        {
            var next = _deployment.Strongroom(command).MustFail("2 admins must approve this").Errors.TrimEnd().Split('\n')[^1];
            using var terminal = new PseudoTerminal($"cd {_scratch.Folder} && {next}", new Dictionary<string, string>());
            terminal.Await("press Enter");
            terminal.Type("\r");
            terminal.Await("too few different users have signed");
            Sh("strongroom approve approval.token --as admin --key admin.key");
            using var approver = new PseudoTerminal(
                $"cd {_scratch.Folder} && {Programs.Repository}/strongroom approve approval.token --as alice --key alice.key --key-passphrase-file alice.password",
                new Dictionary<string, string>()
            );
            approver.Await(shown);
            approver.Await("admin admin");
            approver.Await("[y/N]");
            approver.Type("y\r");
            approver.Await("alice has signed approval.token");
            Assert.Equal(0, approver.AwaitEnd());
            terminal.Type("\r");
            terminal.Await(done);
            Assert.Equal(0, terminal.AwaitEnd());
        }

        void Do(string language, string text)
        {
            if (language == "sh")
            {
                Sh(text);
                return;
            }

            foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
            {
                Type(line, line.Contains("--username admin", StringComparison.Ordinal) ? admin : Password);
            }
        }
    }

    // Passwords approve an operation in a login, and a token file approves one at the control socket.
    private void ApproveInTheOtherWays(string[] login)
    {
        string[] delete = ["user", "delete", "app2", "--as", "admin", .. login, "--as", "bob", "--as-password-file"];
        _deployment.Strongroom([.. delete, _scratch.Write("wrong", "wrong-password")]).MustFail("password is wrong");
        _deployment.Strongroom([.. delete, _scratch["password"]]).MustSucceed();

        using var terminal = new PseudoTerminal(
            $"cd {_scratch.Folder} && {Programs.Repository}/strongroom hsm create --dir {_deployment.Dir} {string.Join(' ', login)} --approval hsm.token",
            new Dictionary<string, string>()
        );
        terminal.Await("press Enter");
        Sh("strongroom approve hsm.token --key alice.key");
        terminal.Type("\r");
        terminal.Await("waits for 1 admin");
        Sh("strongroom approve hsm.token --key bob.key");
        terminal.Type("\r");
        terminal.Await("has joined");
        Assert.Equal(0, terminal.AwaitEnd());
    }

    // A new command waits on a terminal by itself. An interruption leaves its request open.
    private void WaitForApprovals(string[] login)
    {
        foreach (var command in (string[])["setting set named-approvals on", $"user create app4 --password-file {_scratch["password"]} --wait"])
        {
            var line = $"exec {Programs.Repository}/strongroom {command} --dir {_deployment.Dir} --as admin {string.Join(' ', login)}";
            using (var interrupted = new PseudoTerminal(line, new Dictionary<string, string>()))
            {
                interrupted.Await("waits for 2 admins. Each admin");
                interrupted.Type("\x03");
                Assert.NotEqual(0, interrupted.AwaitEnd());
            }

            ApproveNewest("alice");
            using var terminal = new PseudoTerminal(line, new Dictionary<string, string>());
            terminal.Await("waits for 1 admin. Each admin");
            ApproveNewest("bob");
            Assert.Equal(0, terminal.AwaitEnd());
        }

        void ApproveNewest(string admin) =>
            Sh(
                $"key='--key {admin}.key'; code=$(strongroom approve $key </dev/null | grep -oP '(?<=, code )[0-9-]+' | tail -n 1); strongroom approve $key --request $code"
            );
    }

    private void Type(string line, string password)
    {
        switch (line)
        {
            case "cloudhsm-cli interactive":
                _shell = new InteractiveShell(_deployment, folder: _scratch.Folder);
                break;
            case "quit":
                _shell!.Dispose();
                _shell = null;
                break;
            default:
                string[] answers =
                    line.StartsWith("login ", StringComparison.Ordinal) ? [password]
                    : line.StartsWith("user create ", StringComparison.Ordinal) ? [password, password]
                    : [];
                _shell!.Data(line.Split(' '), answers);
                break;
        }
    }

    [GeneratedRegex(@"--key (\w+)\.key")]
    private static partial Regex KeyOption();

    private void Sh(string text, params string[] answers) =>
        Programs
            .Run(
                "bash",
                [
                    "-e",
                    "-c",
                    $". {_deployment.Dir}/env\n"
                        + KeyOption()
                            .Replace(text, "$0 --key-passphrase-file $1.password")
                            .Replace("/srv/strongroom", _deployment.Dir, StringComparison.Ordinal)
                            .Replace(".token --", ".token --yes --", StringComparison.Ordinal),
                ],
                input: string.Concat(answers.Select(answer => answer + "\n")),
                folder: _scratch.Folder
            )
            .MustSucceed();
}
