using System.Net;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;

namespace Strongroom.Manage.Tests.Deployment.Machines;

public sealed class MoveAdviceTests
{
    [Fact]
    public void Approve_command_names_the_new_address()
    {
        var refusal = PendingRequests.WaitingError("request 1 waits", address: IPAddress.Parse("10.0.0.23"));

        Assert.Contains("approve --key NAME.key --address 10.0.0.23\n", refusal.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void Interrupted_move_is_the_only_fault_once_the_member_leaves_etcd()
    {
        using var machine = new MachineFolder();
        machine.AddMember();
        var entry = new Strongroom.Deployment.Procedures.JournalEntry("machine set-address", "", ["10.0.0.31"], "move the HSM");
        Assert.Empty(ProcedureRules.CheckBegunMove(machine.Layout, entry));

        new NextIdentity(machine.List.Files).BeginUse();
        var findings = new FindingList([new(FindingKind.HsmNeedsRestart, "hsm", "text"), .. ProcedureRules.CheckBegunMove(machine.Layout, entry)]);

        Assert.True(findings.HasFault);
        Assert.Matches("machine set-address --dir \\S+ 10.0.0.31", Assert.Single(findings.AtLeast(Severity.Warning)).Remedy);
    }

    [Fact]
    public void Unfinished_move_names_the_way_back()
    {
        var finding = ProcedureRules.DescribeUnfinished("machine set-address", "wait for the admins", "strongroom");

        Assert.Contains("present address", finding.Remedy, StringComparison.Ordinal);
    }
}
