using System.CommandLine;
using System.Text.Json.Nodes;
using Strongroom.AdminCli.Approvals;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Files;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Approvals;

public sealed class CommandApprovalsTests
{
    private static readonly WirePendingRequest Request = new(1, "id", 1, "an act", "", "", "", 2, false);

    [Theory]
    [InlineData("--wait --approval file", "--wait is for a request")]
    [InlineData("--wait --as alice --as bob", "--wait is for a request")]
    [InlineData("--wait --no-wait", "either --wait or --no-wait")]
    [InlineData("--approval file --as alice", "either passwords or a token file")]
    public async Task Options_that_contradict_each_other_are_refused_before_the_work(string line, string cause)
    {
        using var approvals = new CommandApprovals(Parse(line));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() =>
            approvals.RunProcedureAsync("to test", _ => throw new InvalidOperationException(), TestContext.Current.CancellationToken)
        );

        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Job_takes_either_passwords_or_a_token_file()
    {
        using var approvals = new CommandApprovals(Parse("--approval file --as alice"));

        await Assert.ThrowsAsync<RefusalException>(() =>
            approvals.RunJobAsync(() => Task.CompletedTask, hasQuorum: true, () => Task.FromResult(""), TestContext.Current.CancellationToken)
        );
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("--approval file", "admin")]
    [InlineData("--as alice --as bob", "alice bob")]
    public void Passwords_are_asked_once_and_cleared_at_the_end(string line, string names)
    {
        Dictionary<string, byte[]> asked = [];
        using (var approvals = new CommandApprovals(Parse(line)) { AskPassword = Ask })
        {
            approvals.AskAdminsIfChosen("to test");
            Assert.Equal(asked.Count, approvals.AskAdminsIfChosen("to test").Count(word => word.Password.Span[0] == 1));
        }

        Assert.Equal(names, string.Join(' ', asked.Keys));
        Assert.All(asked.Values, password => Assert.Equal(0, password[0]));

        byte[] Ask(string name)
        {
            asked.Add(name, [1]);
            return asked[name];
        }
    }

    [Fact]
    public void Password_file_is_preferred_to_the_prompt_and_a_signature_is_used_once()
    {
        using var folder = new TemporaryDirectory();
        File.WriteAllText(folder["file"], "password");
        using var credentials = new TypedCredentials(Parse($"--as-password-file {folder["file"]} --as-signature-file admin={folder["file"]}"), _ => [1]);

        var first = Assert.Single(credentials.Ask("to test"));
        credentials.ForgetSignatures();
        var second = Assert.Single(credentials.ReadSoFar);

        Assert.Equal((8, 8, 8, 0), (first.Password.Length, first.Signature.Length, second.Password.Length, second.Signature.Length));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("--as alice --as bob", false)]
    [InlineData("--approval file", false)]
    [InlineData("--wait --as alice", true)]
    public async Task Procedure_waits_for_admins_unless_another_kind_is_chosen(string line, bool waits)
    {
        var command = new RootCommand();
        Array.ForEach(CommandApprovals.Options, command.Add);
        using var approvals = new CommandApprovals(command.Parse(line));
        bool? seen = null;

        await approvals.RunProcedureAsync("to test", mayWait => Task.FromResult(seen = mayWait), TestContext.Current.CancellationToken);

        Assert.Equal(waits, seen);
    }

    [Fact]
    public void Refusals_of_procedures_and_of_hsms_name_their_request()
    {
        const string Cause = "approval by 2 different admin(s) is needed: request 3 (code 1234-5678-9012) waits for 2 more admin(s)";

        Assert.Equal("1234-5678-9012", PendingRequests.FindAwaitedCode(new HsmRefusedException("AdmitHsm", 0x200, Cause)));
        Assert.Equal(OperationTexts.Code(Request.Acts), PendingRequests.FindAwaitedCode(PendingRequests.WaitingError("request waits", Request)));
        Assert.Null(PendingRequests.FindAwaitedCode(PendingRequests.WaitingError("request waits")));

        var ofRetention = new RefusalException("Admins must approve this.", "Repeat it.", new HsmRefusedException("WriteSharedRecord", 0x200, Cause));
        Assert.Equal("1234-5678-9012", PendingRequests.FindAwaitedCode(ofRetention));
    }

    [Fact]
    public void Token_file_gives_its_signatures_only_to_its_own_request()
    {
        var written = RequestFile.Of("cluster-a", Request);
        var file = JsonNode.Parse(written.Format())!.AsObject();
        file["signatures"] = new JsonArray(new JsonObject { ["username"] = "bob", ["signature"] = "AQ==" });

        Assert.Equal("bob", Assert.Single(written.ReadSignatures(file, "file")).Admin);
        Assert.Throws<InvalidDataException>(() => (written with { Id = "other" }).ReadSignatures(file, "file"));
    }

    private static ParseResult Parse(string line)
    {
        var command = new RootCommand { Strongroom.AdminCli.Machines.MachineOptions.NoWait };
        Array.ForEach(CommandApprovals.Options, command.Add);
        return command.Parse(line);
    }
}
