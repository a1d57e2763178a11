using System.CommandLine;
using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Stories;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk;
using Strongroom.Files;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Approvals;

/// <summary>How <see cref="CommandApprovals"/> continues work that waits for a request. The requests lack no approval, so no HSM is asked.</summary>
[Collection(typeof(AloneInProcess))]
public sealed class RepeatedApprovalTests
{
    private const string Done = "done",
        Left = "The request waits.",
        ByFile = "Nothing was changed: the input ended before the approvals were complete.";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("operation", "", Left)]
    [InlineData("operation", "--wait", Done)]
    [InlineData("operation", "--approval file", ByFile)]
    [InlineData("operation", "--as ann --as bob", Left)]
    [InlineData("requests", "--as ann", Left)]
    [InlineData("requests", "--wait", Done)]
    [InlineData("requests", "--as ann --as bob", "asked ann")]
    [InlineData("requests", "--as ann --as bob --approval file", ByFile)]
    [InlineData("procedure", "", Left)]
    [InlineData("procedure", "--wait", Done)]
    [InlineData("procedure", "--as ann", "asked ann")]
    [InlineData("procedure", "--approval file", ByFile)]
    [InlineData("job", "", Done)]
    [InlineData("job", "--no-wait", "The request 1 is approved now.")]
    [InlineData("job", "--as ann", "answered|asked ann")]
    [InlineData("job", "--approval file", $"answered|{ByFile}")]
    [InlineData("job without quorum", "--no-wait", "answered|asked admin")]
    public async Task Options_choose_how_a_request_is_approved(string work, string line, string outcome) =>
        Assert.Equal(outcome, await RunAsync(work, line, ["first", "second"]));

    [Theory]
    [InlineData(true, true, "", Done)]
    [InlineData(true, false, "", Left)]
    [InlineData(false, true, "", Left)]
    [InlineData(true, true, "--as ann --as bob", Left)]
    [InlineData(true, true, "--approval file", ByFile)]
    public async Task Command_that_waits_on_a_terminal_needs_one_and_no_other_choice(bool waits, bool hasTerminal, string line, string outcome) =>
        Assert.Equal(outcome, await RunAsync("operation", line, ["first"], waits, hasTerminal));

    [Fact]
    public async Task Request_that_returns_after_its_approval_ends_the_command()
    {
        var refusal = await RunAsync("operation", "--wait", ["same", "same"]);

        Assert.StartsWith($"The approved request with the code {OperationTexts.Code("same")} no longer permits", refusal, StringComparison.Ordinal);
        Assert.Equal(Left, await RunAsync("job", "", ["same", "same"]));
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("--as ann", true)]
    [InlineData("--as-password-file file", true)]
    [InlineData("--as ann --as bob", false)]
    [InlineData("--as ann --approval file", false)]
    [InlineData("--as ann --as-signature-file ann=file", false)]
    public async Task Requester_logs_in_only_as_the_single_admin_with_a_password(string line, bool logsIn)
    {
        using var folder = new IdleFolder();
        using var approvals = new CommandApprovals(IdleFolder.Parse($"user delete dora {line}"));

        var failure = await Record.ExceptionAsync(() => approvals.ProveRequesterAsync(Cancel));

        // A login fails here, because the folder has no cluster.
        Assert.Equal(logsIn ? $"There is no cluster in {folder.Layout.Root}." : null, failure?.Message);
    }

    [Theory]
    [InlineData(true, "--as ann", true)]
    [InlineData(false, "--as ann", false)]
    [InlineData(true, "--as-password-file file", false)]
    [InlineData(true, "--approval file", false)]
    public void Approvals_are_typed_only_on_a_terminal_and_without_files(bool hasTerminal, string line, bool areTyped)
    {
        using var folder = new IdleFolder();
        StoryProcess.SetTerminal(hasTerminal ? "" : null);
        using var approvals = new CommandApprovals(IdleFolder.Parse($"user delete dora {line}"));

        Assert.Equal(areTyped, approvals.AreTyped);
    }

    [Fact]
    public async Task Token_file_is_offered_when_no_hsm_can_open_a_request()
    {
        using var folder = new IdleFolder();
        var parsed = IdleFolder.Parse("user delete dora --as ann");
        using var credentials = new TypedCredentials(parsed, _ => null);
        var cluster = new DeployedCluster("cluster-aaaaaaaaaaa", "FIPS", DateTimeOffset.UnixEpoch);
        var approver = new RequestApprover(parsed, cluster, credentials);
        var change = new ApprovedChange(ApprovedOperation.DeleteUser, "dora", Role.CryptoUser);

        var refusal = await approver.LeaveRequestAsync(3, QuorumService.User, change, Cancel);

        Assert.Equal("3 admins must approve this. To get a file for them to sign, run:", refusal.Message);
        Assert.EndsWith(" dora --as ann --approval approval.token", refusal.Remedy, StringComparison.Ordinal);
    }

    // Returns the results and the refusal. The work waits once for each of the operations.
    private static async Task<string> RunAsync(string work, string line, string[] operations, bool waitsOnTerminal = false, bool hasTerminal = false)
    {
        using var folder = new IdleFolder();
        DeploymentFile.Change(folder.Layout, deployment => deployment with { Clusters = [new("cluster-aaaaaaaaaaa", "FIPS", DateTimeOffset.UnixEpoch)] });
        var command = new RootCommand { CommandLineOptions.Directory, Strongroom.AdminCli.Machines.MachineOptions.NoWait };
        Array.ForEach(CommandApprovals.Options, command.Add);
        using var approvals = new CommandApprovals(command.Parse($"--dir {folder.Layout.Root} {line}"))
        {
            AskPassword = name => throw new RefusalException($"asked {name}", "step"),
            WaitsOnTerminal = waitsOnTerminal,
        };
        Queue<string> awaited = new(operations);
        Queue<string> pipe = new(["input"]);

        var printed = await PrintedPart.OfAsync(folder.Layout.Root, cancel =>
        {
            StoryProcess.SetTerminal(hasTerminal ? "" : null);
            return work switch
            {
                "operation" => approvals.RunAsync(WorkAsync, cancel),
                "requests" => approvals.RunWithRequestsAsync(WorkAsync, cancel),
                "procedure" => approvals.RunProcedureAsync("to test", _ => WorkAsync(), cancel),
                _ => approvals.RunJobAsync(WorkAsync, hasQuorum: work == "job", AnswerAsync, cancel),
            };
        });

        var refusal = printed.Errors.Split("strongroom: ").Skip(1).Select(text => text.Split('\n')[0]);
        return string.Join('|', printed.Results.Split('\n', StringSplitOptions.RemoveEmptyEntries).Concat(refusal));

        Task WorkAsync()
        {
            // A pipe can be read only once, so repeated work must get the input of its first run.
            Assert.Equal("input", RepeatedInput.Read("text", "pipe", _ => pipe.Dequeue()));
            if (awaited.TryDequeue(out var operation))
            {
                throw PendingRequests.WaitingError("request waits", new WirePendingRequest(1, "id", 1, operation, "", "", "", 0, false));
            }

            Screen.Line(Done);
            return Task.CompletedTask;
        }

        static Task<string> AnswerAsync()
        {
            Screen.Line("answered");
            return Task.FromResult("");
        }
    }
}
