using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures;
using Strongroom.Store.Anchors;

namespace Strongroom.Manage.Tests.Deployment.Health.Status;

public sealed class NextCommandTests
{
    [Theory]
    [InlineData(HsmRunState.Blank, HsmRunState.Blank, "cluster create --dir /srv --cluster cluster-a --ceremony /roots")]
    [InlineData(HsmRunState.Active, HsmRunState.Blank, "hsm create --dir /srv --cluster cluster-a --ceremony /roots --as admin")]
    [InlineData(HsmRunState.Down, HsmRunState.Blank, "hsm create --dir /srv --cluster cluster-a --ceremony /roots --as admin")]
    [InlineData(HsmRunState.Active, HsmRunState.Sealed, "unseal --dir /srv")]
    public void Next_command_joins_a_new_HSM_to_an_existing_cluster(HsmRunState first, HsmRunState second, string command)
    {
        HsmStatus[] all = [Hsm("hsm-a", first), Hsm("hsm-b", second)];
        Assert.EndsWith(command, NextCommand.For("/srv", all[1] with { JoinsHere = StatusReader.CanJoinLocalHsm(all, all[1]) }), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(HsmRunState.Blank, "cluster-a", false, false, true)]
    [InlineData(HsmRunState.Uninitialized, "cluster-a", false, false, true)]
    [InlineData(HsmRunState.Initialized, "cluster-a", false, false, true)]
    [InlineData(HsmRunState.Initialized, "cluster-b", false, false, false)]
    [InlineData(HsmRunState.Initialized, "cluster-a", true, false, false)]
    [InlineData(HsmRunState.Sealed, "cluster-a", false, false, false)]
    [InlineData(HsmRunState.Unaccepted, "cluster-a", false, true, true)]
    [InlineData(HsmRunState.Unaccepted, "cluster-a", false, false, false)]
    public void Next_command_continues_the_interrupted_procedure_of_the_cluster(
        HsmRunState state,
        string cluster,
        bool isPaused,
        bool hasBackup,
        bool continues
    )
    {
        using var machine = new MachineFolder();
        var entry = new JournalEntry("restore", cluster, ["--as", "otto"], "a step")
        {
            IsPaused = isPaused,
            Backup = hasBackup ? new LoadedBackup("fingerprint", false, false) : null,
        };
        new Journal(machine.Layout).Change(entry.Command, cluster, _ => entry);

        var command = NextCommand.For(machine.Layout.Root, Hsm("hsm-aaaaaaaaaaa", state));

        Assert.Equal(continues, command.EndsWith($"restore --dir {machine.Layout.Root} --as otto", StringComparison.Ordinal));
    }

    [Fact]
    public void Next_command_ignores_a_damaged_journal()
    {
        using var machine = new MachineFolder();
        File.WriteAllText(Path.Combine(machine.Layout.Root, "journal.json"), "{");

        Assert.Contains("cluster activate", NextCommand.For(machine.Layout.Root, Hsm("hsm-a", HsmRunState.Initialized)), StringComparison.Ordinal);
    }

    [Fact]
    public void First_hsm_is_created_by_the_command_that_has_begun()
    {
        using var machine = new MachineFolder();
        var root = machine.Layout.Root;
        File.WriteAllText(Path.Combine(root, "init.json"), "{}");
        Assert.Equal($"strongroom init --dir {root}", NextCommand.ToCreateHsm(root));

        machine.Save(machine.Cluster);
        var entry = new JournalEntry("quickstart", "", ["--hsms", "2"], "a step");
        new Journal(machine.Layout).Change(entry.Command, entry.Cluster, _ => entry);
        var (hsm, repeated) = (Hsm("hsm-a", HsmRunState.Initialized), $"strongroom quickstart --dir {root} --hsms 2");

        Assert.Equal(repeated, NextCommand.ToCreateHsm(root));
        Assert.Equal(repeated, NextCommand.ToContinue(root, "quickstart"));
        Assert.Equal($"strongroom restore --dir {root}", NextCommand.ToContinue(root, "restore"));
        Assert.Equal(repeated, NextCommand.For(root, hsm with { Cluster = MachineFolder.ClusterName }));
        Assert.StartsWith("strongroom cluster activate", NextCommand.For(root, hsm), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, true, "store accept")]
    [InlineData(WitnessedHead.Own, false, "store accept")]
    [InlineData(WitnessedHead.Own, true, "status")]
    [InlineData("hsm-other", false, "status")]
    public void Acceptance_is_advised_only_when_no_newer_copy_may_exist(string? witness, bool hasMember, string command)
    {
        using var machine = new MachineFolder();
        var deployed = machine.AddHsm();
        if (hasMember)
        {
            machine.AddMember();
        }

        if (witness is not null)
        {
            new ForkFiles(machine.Layout.Hsm(deployed.Id)).SaveMissing([new(witness, new(new(1, 9), new(1, 1)))]);
        }

        var hsm = Hsm(deployed.Hsm, HsmRunState.Unaccepted) with { Cluster = deployed.Cluster };
        Assert.StartsWith($"strongroom {command} --dir", NextCommand.For(machine.Layout.Root, hsm));
    }

    [Theory]
    [InlineData(HsmRunState.Unaccepted, MachineFolder.ClusterName, "machine recover")]
    [InlineData(HsmRunState.Down, MachineFolder.ClusterName, "store move")]
    [InlineData(HsmRunState.Down, "cluster-a", "logs")]
    public void Next_command_finishes_the_change_of_the_member_of_the_same_cluster(HsmRunState state, string cluster, string command)
    {
        using var machine = new MachineFolder();
        machine.Save(
            machine.Cluster with
            {
                Member = new("a", "127.0.0.1", "store") { Transfer = "store move", IsRecovering = true },
            }
        );

        var next = NextCommand.For(machine.Layout.Root, Hsm("hsm-a", state) with { Cluster = cluster });

        Assert.StartsWith($"strongroom {command} --dir", next, StringComparison.Ordinal);
    }

    private static HsmStatus Hsm(string id, HsmRunState state) => new(id, "cluster-a", state, "", "file", "127.0.0.1", "/roots", true, 1, 1, 0, 0, 0, new());
}
