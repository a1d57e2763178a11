using System.CommandLine;
using System.Net.Sockets;
using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Aws.Clients;
using Strongroom.Client;
using Strongroom.Deployment;

namespace Strongroom.AdminCli.Tests;

[Collection(typeof(AloneInProcess))]
public sealed class CommandRunTests
{
    [Fact]
    public async Task Expected_failure_is_printed_with_its_next_step()
    {
        (Exception Failure, string Text)[] cases =
        [
            (new RefusalException("cause", "step"), "cause\n2> step"),
            (new RefusalException("cause", Problem.SeveralClusters), "cause\n2> Name one with --cluster."),
            (new Strongroom.Volumes.VolumeException("cause", "step"), "cause\n2> step"),
            (new KmsClientException("cause", "step"), "cause\n2> step"),
            (new Strongroom.Aws.Identities.IdentityException("cause"), "cause"),
            (new HsmRefusedException("Sign", 0x200, "cause"), "The HSM refused: Sign: cause (CKR 0x00000200)"),
            (new HsmUnreachableException("cause", mayHaveTakenEffect: false), "cause"),
            (new HsmNotTrustedException("cause"), "cause"),
            (new IOException("cause"), "cause"),
            (new SocketException(1, "cause"), "cause"),
            (new DllNotFoundException("cause"), "cause"),
        ];

        foreach (var (failure, text) in cases)
        {
            Assert.Equal($"2> strongroom: {text}\n[exit 1]", (await FailAsync(failure)).Text);
        }
    }

    [Fact]
    public async Task Denied_access_says_which_user_needs_it()
    {
        var denied = new UnauthorizedAccessException("cause");

        Assert.StartsWith("strongroom: cause\nCheck that the user id ", (await FailAsync(denied)).Errors, StringComparison.Ordinal);
        Assert.StartsWith(
            "strongroom: own\nCheck that the user id ",
            (await FailAsync(new RefusalException("own", inner: denied))).Errors,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Unexpected_failure_is_not_hidden() =>
        await Assert.ThrowsAsync<InvalidOperationException>(() => FailAsync(new InvalidOperationException()));

    [Theory]
    [InlineData("iam usre", "unknown command iam usre", "Did you mean: strongroom iam user")]
    [InlineData("--dir d iam usre", "unknown command iam usre", "Did you mean: strongroom iam user")]
    [InlineData("--dir=d xyzzy", "unknown command xyzzy", "See: strongroom --help")]
    [InlineData("iam xyzzy", "unknown command iam xyzzy", "See: strongroom iam --help")]
    [InlineData("console rum", "unknown command console rum", "See: strongroom console --help")]
    [InlineData("iam user list --jsno", "unknown option --jsno", "Did you mean: strongroom iam user list --json")]
    [InlineData("iam user list xyzzy", "unexpected word xyzzy", "See: strongroom iam user list --help")]
    [InlineData("iam user create --xyzzy", "unknown option --xyzzy", "See: strongroom iam user create --help")]
    [InlineData("iam key list", "unknown command iam key", "See: strongroom iam --help")]
    [InlineData("backup --out file", "unknown option --out", "See: strongroom backup --help")]
    [InlineData("backup --dir d", "Required command was not provided.", "See: strongroom backup --help")]
    [InlineData("hsm restart --hsm h", "unknown option --hsm", "See: strongroom hsm restart --help")]
    [InlineData("cluster delete --yes --cluster", "unknown option --cluster", "See: strongroom cluster delete --help")]
    [InlineData("version --dir d", "version takes no --dir", "Repeat the command without it. See: strongroom version --help")]
    public async Task Wrong_line_gets_a_cause_and_a_next_step(string line, string cause, string step) =>
        Assert.Equal($"2> strongroom: {cause}\n2> {step}\n[exit 1]", (await Printed.RunAsync(Path.GetTempPath(), line)).Text);

    [Fact]
    public async Task Help_in_a_pipe_ends_with_the_example()
    {
        var help = await Printed.RunAsync(Path.GetTempPath(), "hsm delete --help");

        Assert.Equal(0, help.Code);
        Assert.Matches(@"(?s)Usage:.*Example:\n  strongroom hsm delete[^\n]*\s*$", help.Results);
    }

    [Fact]
    public async Task Help_of_the_program_lists_the_visible_commands_once()
    {
        var lines = (await Printed.RunAsync(Path.GetTempPath(), "--help")).Text.Split('\n');

        Assert.Single(lines, line => line == "Commands:");
        Assert.Contains("init Set up a production cluster", lines);
        Assert.Contains("completion", lines);
        Assert.DoesNotContain("supervise", lines);
        Assert.Contains("strongroom quickstart", lines);
    }

    [Fact]
    public async Task Wrong_value_is_named_without_the_whole_help()
    {
        var printed = await Printed.RunAsync(Path.GetTempPath(), "logs --lines many");

        Assert.Matches(@"\A2> strongroom: .*'many'.*\n2> See: strongroom logs --help\n\[exit 1\]\z", printed.Text);
    }

    private static Task<Printed> FailAsync(Exception failure)
    {
        var root = new RootCommand { CommandLineOptions.Command("fail", "", "", _ => throw failure) };
        return Printed.RunAsync(root, Path.GetTempPath(), "fail");
    }
}
