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
    [InlineData("", true)]
    [InlineData("--as alice --as bob", false)]
    [InlineData("--approval file", false)]
    public async Task Procedure_waits_for_admins_unless_another_kind_is_chosen(string line, bool waits)
    {
        var command = new RootCommand();
        Array.ForEach(CommandApprovals.Options, command.Add);
        using var approvals = new CommandApprovals(command.Parse(line));
        bool? seen = null;

        await approvals.RunProcedureAsync("to test", mayWait => Task.FromResult(seen = mayWait), "", TestContext.Current.CancellationToken);

        Assert.Equal(waits, seen);
    }

    [Fact]
    public void Refusals_of_procedures_and_of_hsms_name_their_request()
    {
        const string Cause = "approval by 2 different admin(s) is needed: request 3 (code 1234-5678-9012) waits for 2 more admin(s)";

        Assert.Equal("1234-5678-9012", PendingRequests.FindAwaitedCode(new HsmRefusedException("AdmitHsm", 0x200, Cause)));
        Assert.Equal(OperationTexts.Code(Request.Acts), PendingRequests.FindAwaitedCode(PendingRequests.Waiting("request waits", Request)));
        Assert.Null(PendingRequests.FindAwaitedCode(PendingRequests.Waiting("request waits")));

        var ofRetention = new RefusalException("Admins must approve this.", "Repeat it.", new HsmRefusedException("WriteSharedRecord", 0x200, Cause));
        Assert.Equal("1234-5678-9012", PendingRequests.FindAwaitedCode(ofRetention));
    }

    [Fact]
    public void Token_file_gives_its_signatures_only_to_its_own_request()
    {
        var written = RequestFile.Of("cluster-a", Request);
        var file = JsonNode.Parse(written.Format())!.AsObject();
        file["signatures"] = new JsonArray(new JsonObject { ["username"] = "bob", ["signature"] = "AQ==" });

        Assert.Equal("bob", Assert.Single(written.SignaturesIn(file, "file")).Admin);
        Assert.Throws<InvalidDataException>(() => (written with { Id = "other" }).SignaturesIn(file, "file"));
    }
}
