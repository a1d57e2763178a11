using Strongroom.Deployment;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Removing;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Manage.Tests.Deployment.Procedures;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Machines.Removing;

[Collection(nameof(ScriptedClusters))]
public sealed class MachineRemovalTheftTests(TestHsm hsm)
{
    private const string Approvals = "get the admins' approvals";
    private const string Mark = "mark the machines";
    private const string Withdraw = "remove their HSMs, and replace the cluster key";

    [Fact]
    public async Task Each_machine_has_its_own_request_and_a_theft_is_not_approved_as_a_plain_removal()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter voter");
        await using var own = new ApprovingMachine(cluster);
        await own.ServeClientsAsync(hsm);
        var all = own.List.Change(cluster.All[1], machine => machine with { Hsms = [TestHsm.Hsm], KmsServer = "kms-b" });

        var plain = await RemoveAsync(own, "b", isStolen: false, Approvals);
        Assert.StartsWith("Warning: The other members of etcd restart in turn", plain.Printed);
        Assert.Matches($"^remove the machine b at {all[1].Address}, .*\n.*{TestHsm.Hsm}.*\n.*kms-b.*$", Assert.Single(own.Opened));

        own.Opened.Clear();
        own.Request = own.Request with { Missing = 1 };
        var waiting = await Assert.ThrowsAsync<RefusalException>(() => RemoveAsync(own, "b c", isStolen: true, Approvals));
        Assert.StartsWith("The request 7", waiting.Message);
        Assert.Equal(new[] { all[2], all[1] }.Select(machine => MachineRemoval.OperationsOf(machine, own.List.Cluster, isStolen: true)), own.Opened);

        // The admins see all requests before the command waits for the first one.
        var progress = new ChosenSteps("find the machines", Approvals);
        var both = new MachineRemoval(own.Layout, ["b", "c"], progress, TimeProvider.System) { IsStolen = true, Waits = false };
        await Assert.ThrowsAsync<RefusalException>(() => both.RunAsync(TestContext.Current.CancellationToken));
        Assert.StartsWith("Line: The request 7 ", progress.Lines[^1]);
        Assert.Equal(QuorumService.Cluster, Assert.Single(own.Services));

        own.Request = own.Request with { Missing = 0 };
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => RemoveAsync(own, "b", isStolen: false, Approvals));
        Assert.Equal("Request 7 already asks to remove b as stolen.", refusal.Message);

        cluster.Report("c", ScriptedCluster.Serving with { Hsm = "sealed" });
        own.List.Change(all[1], machine => machine with { IsStolen = true });
        var stolen = await RemoveAsync(own, "b", isStolen: true, Approvals);
        Assert.StartsWith("Warning: b can't prove that its keys are destroyed", stolen.Lines[0]);
        Assert.StartsWith("Warning: c is sealed", stolen.Lines[2]);
        Assert.Equal(
            $"find the machines, check that the others have a majority, {Approvals}, wait until etcd refuses their certificates, "
                + "replace the KMS's keys, make a backup, take them off the list of machines",
            stolen.Whole.ListWithoutLock()
        );

        // The removal waits for neither the leaving machine nor a joining one.
        cluster.Report("b", null);
        own.List.Change(all[2], machine => machine with { Stage = MachineStage.Joining });
        Assert.DoesNotContain("finishes only when", (await RemoveAsync(own, "b", isStolen: true, Approvals)).Printed);
    }

    [Fact]
    public async Task Removal_reports_valid_tickets_when_the_theft_was_marked_too_late()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter");
        await using var own = new ApprovingMachine(cluster);
        await own.ServeClientsAsync(hsm);
        var b = cluster.All[1] with { Hsms = [TestHsm.Hsm] };
        List<string> withdrawn = [];
        own.Control.On<ReleaseHsmRequest, ReleaseHsmReply>(_ => new());
        own.Control.On<WithdrawHsmRequest, WithdrawHsmReply>(request =>
        {
            withdrawn.Add(request.Hsm);
            return new();
        });

        var plain = await MarkAsync(b, isStolen: false);
        Assert.Matches(
            $"^Done: b is removed\nWarning: The last logs of b .*\nLine: Keep a removed machine running .*\nLine: Take {b.Address} out of the load balancer.*$",
            plain.Printed
        );
        Assert.Equal("a False False, b True False", ListMarks());

        Assert.Equal($"Line: {MachineRemoval.TheftSteps}", (await MarkAsync(b, isStolen: true)).Lines[1]);
        Assert.Equal("a False False, b True True", ListMarks());
        Assert.Equal($"Line: {MachineRemoval.TheftSteps}", (await MarkAsync(b with { IsStolen = true }, isStolen: false)).Lines[1]);
        Assert.Equal("a False False, b True True", ListMarks());

        var late = await Assert.ThrowsAsync<RefusalException>(() => MarkAsync(b with { IsBeingRemoved = true }, isStolen: true));
        Assert.StartsWith("Login tickets may still be valid, because the HSMs of b ", late.Message);
        Assert.StartsWith($"{MachineRemoval.EndLoginsStep}\n{MachineRemoval.TheftSteps}\nTake ", late.Remedy);

        // A withdrawal without a receipt ends the tickets.
        own.List.Change(b, _ => b with { IsBeingRemoved = true });
        var ended = await RemoveAsync(own, "b", isStolen: true, Mark, Withdraw);
        Assert.Equal($"Done: {TestHsm.Hsm} is removed; the cluster has a new key", ended.Lines[0]);
        Assert.Equal(TestHsm.Hsm, Assert.Single(withdrawn));

        await Assert.ThrowsAsync<RefusalException>(() => MarkAsync(b with { Hsms = [] }, isStolen: true));
        Assert.Equal("a False False, b True False", ListMarks());

        own.List.Change(cluster.All[0], machine => machine with { IsBeingRemoved = true });
        var mutual = await Assert.ThrowsAsync<RefusalException>(() => MarkAsync(b, isStolen: false));
        Assert.Equal("a is being removed itself, so b was not removed.", mutual.Message);
        Assert.Equal("a True False, b False False", ListMarks());

        string ListMarks() => string.Join(", ", own.List.Read().Select(machine => $"{machine.Name} {machine.IsBeingRemoved} {machine.IsStolen}"));

        Task<ChosenSteps> MarkAsync(Machine stored, bool isStolen)
        {
            own.List.Change(stored, _ => stored);
            return RemoveAsync(own, "b", isStolen, Mark);
        }
    }

    [Fact]
    public async Task Receipt_is_taken_only_from_a_machine_that_serves_and_is_not_stolen()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var cluster = new ScriptedCluster(hsm, "leader voter");
        await using var own = new ApprovingMachine(cluster);
        await own.ServeClientsAsync(hsm);
        var b = cluster.All[1] with { Hsms = [TestHsm.Hsm, "hsm-zzzzzzzzzzz"] };
        var afterRelease = b;
        List<string> receipts = [];
        own.Control.On<ReleaseHsmRequest, ReleaseHsmReply>(_ =>
        {
            own.Store(afterRelease);
            cluster.Answer("b", "\"AQID\"");
            return new();
        });
        own.Control.On<WithdrawHsmRequest, WithdrawHsmReply>(request =>
        {
            receipts.Add(request.Receipt is { } receipt ? Convert.ToHexString(receipt.Span) : "none");
            return new();
        });

        var erased = await WithdrawAsync(MachineState.Active);
        Assert.Equal($"Done: {TestHsm.Hsm} has destroyed its keys, and is removed; the cluster has a new key", erased.Lines[0]);
        await WithdrawAsync("sealed");

        // Another run marks the theft while the machine erases its HSM.
        afterRelease = b with { IsStolen = true };
        var late = await Assert.ThrowsAsync<RefusalException>(() => WithdrawAsync(MachineState.Active));
        Assert.StartsWith("Login tickets may still be valid, because the HSMs of b ", late.Message);
        Assert.Contains($"Line: {MachineRemoval.TheftSteps}", (await WithdrawAsync("sealed")).Lines);

        // Another run marks it just before.
        own.Store(b);
        cluster.Report("b", ScriptedCluster.Serving);
        var procedure = new MachineRemoval(own.Layout, ["b"], own.Folder, TimeProvider.System).Procedure;
        await procedure.Steps[0].Run(cancel);
        own.Store(afterRelease);
        await procedure.Steps.Single(step => step.Name == Withdraw).Run(cancel);

        Assert.Equal("010203 none 010203 none none", string.Join(' ', receipts));

        Task<ChosenSteps> WithdrawAsync(string state)
        {
            own.Store(b);
            cluster.Report("b", ScriptedCluster.Serving with { Hsm = state });
            return RemoveAsync(own, "b", isStolen: false, Withdraw);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Theft_counts_when_another_run_marks_it_while_this_one_waits(bool isStolen)
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter");
        await using var own = new ApprovingMachine(cluster);
        await own.ServeClientsAsync(hsm);
        var marked = cluster.All[1] with { IsBeingRemoved = true, IsStolen = true };
        var progress = new MarkAfter(() => own.Store(marked));

        await new MachineRemoval(own.Layout, ["b"], progress, TimeProvider.System) { IsStolen = isStolen }.RunAsync(TestContext.Current.CancellationToken);

        Assert.Equal(MachineRemoval.TheftSteps, progress.Texts[1]);
        Assert.True(own.List.Read()[1].IsStolen);
    }

    [Fact]
    public async Task Request_names_the_theft_unless_a_plain_removal_has_withdrawn_the_hsms()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter");
        await using var own = new ApprovingMachine(cluster);
        await own.ServeClientsAsync(hsm);
        var b = cluster.All[1];
        (Machine Stored, bool IsStolen, bool NamesTheft)[] cases =
        [
            (b with { IsStolen = true }, false, true),
            (b with { IsBeingRemoved = true }, true, false),
            (b with { IsBeingRemoved = true, Hsms = [TestHsm.Hsm] }, true, true),
        ];

        foreach (var (stored, isStolen, namesTheft) in cases)
        {
            own.Opened.Clear();
            own.Store(stored);
            var progress = new ChosenSteps();
            var removal = new MachineRemoval(own.Layout, ["b"], progress, TimeProvider.System) { IsStolen = isStolen, Waits = false }.Procedure;

            await removal.RunStepAsync("find the machines");
            await removal.RunStepAsync(Approvals);

            Assert.Equal(MachineRemoval.OperationsOf(stored, own.List.Cluster, namesTheft), Assert.Single(own.Opened));
            Assert.Equal(stored.Hsms.Length == 1, progress.Printed.Contains("b can't prove", StringComparison.Ordinal));

            // The command runs the procedure again after it has asked for passwords.
            await removal.RunStepAsync(Approvals);
            Assert.Single(progress.Lines, line => line.Contains("restart in turn", StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task Each_step_covers_all_named_machines_and_no_other()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter voter voter");
        await using var own = new ApprovingMachine(cluster);
        await own.ServeClientsAsync(hsm);
        Array.ForEach(cluster.All, machine => own.Store(machine with { Hsms = [$"hsm-{machine.Name}"], KmsServer = $"kms-{machine.Name}" }));
        List<string> withdrawn = [];
        own.Control.On<ChangeKmsServerRequest, ChangeKmsServerReply>(request =>
        {
            withdrawn.Add(request.Name);
            return new(1);
        });

        await RemoveAsync(own, "b c", isStolen: false, Mark, "withdraw their KMS servers");
        Assert.Equal("b c", string.Join(' ', own.List.Read().Where(machine => machine.IsBeingRemoved).Select(machine => machine.Name)));
        Assert.Equal("kms-b kms-c", string.Join(' ', withdrawn));

        // A repetition also replaces the keys of a machine that nobody trusts any more.
        withdrawn.Clear();
        own.List.Change(cluster.All[1], machine => machine with { Stage = MachineStage.Leaving });
        var last = await RemoveAsync(own, "b c", isStolen: false, "replace the KMS's keys", "take them off the list of machines");

        Assert.Equal("kms-b kms-c", string.Join(' ', withdrawn));
        Assert.Contains("Done: b is removed\nDone: c is removed\n", last.Printed);
        Assert.StartsWith($"Line: Take {cluster.All[1].Address} and {cluster.All[2].Address} out of", last.Lines[^1]);
        Assert.Equal("a d", string.Join(' ', own.List.Known.Select(machine => machine.Name)));
        Assert.Equal(
            "b removed 0 False, c removed 0 False",
            string.Join(", ", own.List.ReadFormer().Select(former => $"{former.Name} {former.Store} {former.Hsms.Length} {former.KmsServer is not null}"))
        );

        own.List.Change(cluster.All[0], machine => machine with { Stage = MachineStage.Leaving });
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => RemoveAsync(own, "d", isStolen: false, Mark));
        Assert.Equal("a is being removed itself, so d was not removed.", refusal.Message);
    }

    private static async Task<ChosenSteps> RemoveAsync(ApprovingMachine own, string names, bool isStolen, params string[] steps)
    {
        var progress = new ChosenSteps(["find the machines", .. steps]);
        var removal = new MachineRemoval(own.Layout, names.Split(' '), progress, TimeProvider.System) { IsStolen = isStolen, Waits = false };
        await removal.RunAsync(TestContext.Current.CancellationToken);
        return progress;
    }

    // Finds the machines, lets the action happen, and marks them.
    private sealed class MarkAfter(Action meanwhile) : IProgress<ProgressReport>, IProcedureHook
    {
        public List<string> Texts { get; } = [];

        public void Report(ProgressReport value) => Texts.Add(value.Text);

        public Procedure Wrap(Procedure procedure) =>
            procedure with
            {
                Steps = [procedure.Steps[0], ProcedureStep.Check("wait", meanwhile), procedure.Steps.Single(step => step.Name == Mark)],
            };
    }
}
