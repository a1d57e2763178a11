using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Manage.Tests.Deployment.Health;
using Strongroom.Store.Anchors;

namespace Strongroom.Manage.Tests.Deployment.Machines.Forks;

public sealed class ForkAdviceTests
{
    private static readonly ForkReport Saved = new("1/9")
    {
        HasHistory = true,
        Difference = new("2 HSM keys", "", ""),
        OwnBackup = "own.backup",
        StoreBackup = "store.backup",
    };

    // The states that the machine a can have, and whether it may then have the newer history.
    private static readonly Dictionary<string, (string Hsm, ForkReport? Fork, bool MayHaveHistory)> States = new()
    {
        ["off"] = (MachineStatus.Silent, null, true),
        ["sealed"] = ("sealed", null, true),
        ["reading"] = ("unaccepted", new("1/9"), true),
        ["failing"] = ("unaccepted", new("1/9") { HasFailed = true }, true),
        ["rotated"] = ("sealed", Saved with { OwnBackup = null, StoreBackup = null, HasFailed = true }, true),
        ["saved"] = ("unaccepted", Saved, true),
        ["outdated"] = ("unaccepted", Saved with { NewerBackup = "backup-x" }, true),
        ["overwritten"] = ("unaccepted", new("1/9") { HasHistory = false }, false),
        ["old"] = ("unaccepted", null, false),
    };

    public static MatrixTheoryData<string, string> All => new(States.Keys, [WitnessedHead.Own, "hsm-a", "backup-x"]);

    [Fact]
    public void Recovery_continues_from_the_machine_with_most_commits_after_the_others_have_stopped()
    {
        var stopped = new MachineStatus("a", "", "", "voter", "unaccepted", "ok", null, null);
        var most = Saved with { Commits = 9, Difference = new("1 alias", "2 grants", "3 settings") };
        MachineStatus[] machines = [stopped with { Fork = Saved with { Commits = 8 } }, stopped with { Name = "b", Fork = most }, stopped with { Name = "c" }];

        var fork = new ForkAdvice("/d", "cluster-x", new([], []), machines, null).Find()!;

        const string Folder = "--dir \"${STRONGROOM_DIR:-/d}\"";
        Assert.Equal(("cluster-x", "the store of cluster-x is forked: the machine b has commits that the cluster's store lacks"), (fork.Cluster, fork.Text));
        Assert.Equal("Only b has: 1 alias. Only the cluster's store has: 2 grants. Different: 3 settings.", fork.Steps[0]);
        Assert.StartsWith("Both sides are saved in DIR/backups on b, as own.backup and store.backup. own", fork.Steps[1]);
        Assert.Equal(
            $"    a$ strongroom stop {Folder}|    c$ strongroom stop {Folder}|    b$ strongroom machine recover {Folder} --off a --off c",
            string.Join('|', fork.Steps[3..6])
        );
        Assert.StartsWith("Then let a and c join again", fork.Steps[6]);

        // A machine that has not read its side yet may have even more.
        machines[2] = machines[2] with { Fork = new("1/9") };
        Assert.StartsWith("c is saving both sides", new ForkAdvice("/d", "cluster-x", new([], []), machines, null).Find()!.Steps[0]);
        machines[2] = machines[2] with { Fork = new("1/9") { HasFailed = true } };
        Assert.StartsWith("Only b has", new ForkAdvice("/d", "cluster-x", new([], []), machines, null).Find()!.Steps[0]);
    }

    [Theory]
    [InlineData("hsm-b", "hsm-b", "If hsm-b uses another copy")]
    [InlineData("backup-x", "backup-x", "restore --dir /d-restored --repository REPOSITORY --backup backup-x\n")]
    [InlineData(WitnessedHead.Own, "this machine", "store accept --dir /d --cluster cluster-x")]
    public void Fork_of_the_kms_names_its_witness_without_a_list_of_machines(string witness, string knower, string step)
    {
        var fork = new ForkAdvice("/d", "cluster-x", new([], [new(witness, new(new(1, 9), new(1, 1)))]), [], null).Find()!;

        Assert.EndsWith($"it lacks commits that {knower} knows", fork.Text, StringComparison.Ordinal);
        Assert.Contains(step, string.Join('\n', fork.Steps), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("off", "backup-x", "If that is not possible, restore backup-x")]
    [InlineData("off", "hsm-a", "If the cluster was recovered without this machine")]
    [InlineData("old", WitnessedHead.Own, "The machines are comparing their databases")]
    [InlineData("rotated", WitnessedHead.Own, "a has not saved both sides yet")]
    public void Advice_depends_on_the_witness_and_on_what_is_saved(string state, string witness, string step) =>
        Assert.Contains(step, Advise(state, witness), StringComparison.Ordinal);

    [Theory]
    [MemberData(nameof(All))]
    public void Acceptance_is_advised_only_when_nothing_has_the_newer_history(string state, string witness)
    {
        var accepts = Advise(state, witness).Contains("store accept", StringComparison.Ordinal);
        Assert.False(accepts && (States[state].MayHaveHistory || witness == "backup-x"));
    }

    [Theory]
    [InlineData("off", "backup-x", "Start and unseal a")]
    [InlineData("reading", "hsm-a", "a is saving both sides")]
    [InlineData("failing", "hsm-a", "a can't read both sides")]
    [InlineData("failing", "hsm-a", "a$ strongroom logs --dir \"${STRONGROOM_DIR:-/srv/strongroom}\" --hsm servers")]
    [InlineData("old", "hsm-a", "The machines are comparing their databases")]
    [InlineData("saved", "backup-x", "a$ strongroom machine recover")]
    [InlineData("saved", "hsm-a", "Only a has: 2 HSM keys. Only the cluster's store has: nothing.")]
    [InlineData("rotated", WitnessedHead.Own, "run `strongroom backup create` on a machine that serves")]
    [InlineData("outdated", "hsm-a", "--repository /offsite --backup backup-x")]
    [InlineData("old", "backup-x", "--repository /offsite --backup backup-x")]
    [InlineData("overwritten", "hsm-a", "store accept")]
    public void Advice_names_the_way_that_loses_least(string state, string witness, string step) =>
        Assert.Contains(step, Advise(state, witness), StringComparison.Ordinal);

    [Theory]
    [InlineData(BackupProblemKind.Overdue, true)]
    [InlineData(BackupProblemKind.Outranked, false)]
    public void Removal_is_not_advised_while_a_backup_is_ahead_of_the_cluster(BackupProblemKind kind, bool isAdvised)
    {
        var status = new DeploymentStatus("/srv/strongroom", 1, [])
        {
            Backups = [new("cluster-x", "", "/offsite", null, [new(kind, "", true)])],
            Machines = MachinesStatus.Of([Healthy.Silent("a", PortState.Unreachable), Healthy.Machine("b"), Healthy.Machine("c")], 0, null),
        };

        Assert.Equal(isAdvised, MachineRules.Find(status).Any(finding => finding.Remedy?.Contains("machine delete a", StringComparison.Ordinal) == true));
        Assert.Equal(isAdvised, status.Machines!.Machines[0].Remedy!.Contains("machine delete a", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true, "b$ strongroom store accept")]
    [InlineData(false, "a$ strongroom unseal")]
    public void Recovery_is_not_advised_after_admins_have_accepted_the_store(bool isInterrupted, string step)
    {
        var serving = new MachineStatus("b", "", "", "voter", "active", "ok", null, null);
        MachineStatus[] machines = [serving with { Name = "a", Hsm = "sealed", Fork = Saved }, serving with { IsAccepting = isInterrupted }];

        var advice = string.Join('\n', new ForkAdvice("/srv/strongroom", "cluster-x", new([], []), machines, "/offsite").Find()!.Steps);

        Assert.Contains(step, advice, StringComparison.Ordinal);
        Assert.DoesNotContain("machine recover", advice, StringComparison.Ordinal);
    }

    [Fact]
    public void Each_machine_that_has_not_compared_its_disk_must_be_started()
    {
        var serving = new MachineStatus("b", "", "", "voter", "active", "ok", null, null);
        var locked = serving with { Name = "a", Hsm = "sealed" };
        var off = serving with { Name = "c", Hsm = MachineStatus.Silent };
        var facts = new ForkFacts([new("hsm-a", new(new(1, 9), new(1, 1)))], []);

        var fork = new ForkAdvice("/d", "cluster-x", facts, [locked, serving, off], null).Find()!;

        Assert.Contains("Start and unseal a and c, and", fork.Steps[0], StringComparison.Ordinal);
    }

    [Fact]
    public void No_fork_is_named_when_nothing_is_missing_or_the_state_of_the_only_hsm_says_it()
    {
        var own = new ForkFacts([new(WitnessedHead.Own, new(new(1, 9), new(1, 1)))], []);
        var seenByTwo = own with { OfHsms = [.. own.OfHsms, new("hsm-b", new(new(1, 9), new(1, 1)))] };
        MachineStatus[] off = [new("a", "", "", "voter", MachineStatus.Silent, "ok", null, null)];

        Assert.Null(new ForkAdvice("/d", "cluster-x", new([], []), off, null).Find());
        Assert.Null(new ForkAdvice("/d", "cluster-x", own, [], null).Find());
        var fork = new ForkAdvice("/d", "cluster-x", seenByTwo, [], null).Find()!;
        Assert.EndsWith("that hsm-b knows", fork.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Recovery_is_advised_when_another_machine_is_sealed_and_only_the_own_side_is_saved()
    {
        var report = Saved with { StoreBackup = null, HasFailed = true };
        var holder = new MachineStatus("a", "", "", "voter", "unaccepted", "ok", null, null) { Fork = report };
        MachineStatus[] machines = [holder, holder with { Name = "b", Hsm = "sealed", Fork = null }];

        var fork = new ForkAdvice("/d", "cluster-x", new([], []), machines, null).Find()!;

        Assert.StartsWith("Only a has: 2 HSM keys.", fork.Steps[0], StringComparison.Ordinal);
        Assert.StartsWith("a has not saved both sides yet.", fork.Steps[1], StringComparison.Ordinal);
    }

    [Fact]
    public void Fork_names_the_newer_backup_and_the_machine_with_an_unfinished_acceptance()
    {
        var report = Saved with { NewerBackup = "backup-x" };
        var holder = new MachineStatus("a", "", "", "voter", "unaccepted", "ok", null, null) { Fork = report };
        var deciding = holder with { Name = "b", Fork = null, IsAccepting = true };

        var outdated = new ForkAdvice("/d", "cluster-x", new([], []), [holder], null).Find()!;
        var accepted = new ForkAdvice("/d", "cluster-x", new([], []), [holder, deciding], null).Find()!;

        Assert.EndsWith("store lacks, and backup-x is even newer", outdated.Text, StringComparison.Ordinal);
        Assert.Contains("accepted the store of cluster-x on b,", accepted.Text, StringComparison.Ordinal);
        Assert.StartsWith("Unseal b if it is sealed", accepted.Steps[0], StringComparison.Ordinal);
    }

    private static string Advise(string state, string witness)
    {
        var stopped = new MachineStatus("b", "", "", "voter", "unaccepted", "ok", null, null);
        MachineStatus[] machines = [stopped with { Name = "a", Hsm = States[state].Hsm, Fork = States[state].Fork }, stopped, stopped with { Name = "c" }];
        var facts = new ForkFacts([new(witness, new(new(1, 9), new(1, 1)))], []);
        return string.Join('\n', new ForkAdvice("/srv/strongroom", "cluster-x", facts, machines, "/offsite").Find()!.Steps);
    }
}
