using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Deployment.Servers.Kms;

namespace Strongroom.Manage.Tests.Deployment.Machines.Forks;

[Collection(nameof(ScriptedClusters))]
public sealed class ForkServiceTests(TestHsm hsm)
{
    [Theory]
    [InlineData(false, false, false)]
    [InlineData(true, false, true)]
    [InlineData(false, true, true)]
    public async Task Report_of_a_healed_fork_stays_during_a_recovery_and_until_the_kms_has_checked_its_records(bool isRecovering, bool hasKms, bool stays)
    {
        using var machine = new MachineFolder();
        machine.AddMember();
        machine.ChangeMember(member => member with { IsRecovering = isRecovering });
        machine.List.Notes.WriteFork(new("1/9"));
        WriteKms(machine.Layout, hasKms ? MachineFolder.ClusterName : "cluster-zzzzzzzzzzz", isShared: true);
        using var service = new ForkService(machine.Layout, NullLogger.Instance);

        await service.BackUpSidesOnceAsync(TestContext.Current.CancellationToken);

        Assert.Equal(stays, machine.List.Notes.ReadFork() is not null);
    }

    [Theory]
    [InlineData(true, "head-2 other")]
    [InlineData(false, "")]
    public async Task Shared_kms_must_contain_the_heads_that_other_servers_miss(bool isShared, string expected)
    {
        await using var cluster = new ScriptedCluster(hsm, "leader");
        WriteKms(cluster.Layout, TestHsm.Cluster, isShared);
        new ClusterRecords(cluster.Layout, TestHsm.Cluster).Change(all =>
            all.With(MissingKmsHead.Kind, new MissingKmsHead("own", "head-1")).With(MissingKmsHead.Kind, new MissingKmsHead("other", "head-2"))
        );
        using var service = new ForkService(cluster.Layout, NullLogger.Instance);

        Assert.Equal(expected, string.Join('|', await service.ListKmsHeadsAsync(TestContext.Current.CancellationToken)));
    }

    [Fact]
    public void Hsm_is_listed_when_it_misses_a_head_and_belongs_to_the_cluster_of_the_kms()
    {
        using var machine = new ForkedMachine();
        using var service = new ForkService(machine.Layout, NullLogger.Instance);
        WriteKms(machine.Layout, machine.Hsm.Cluster, isShared: true);
        Assert.Empty(service.ListForkedHsms());

        machine.Miss("hsm-bbbbbbbbbbb");
        Assert.Equal(machine.Hsm.Hsm, Assert.Single(service.ListForkedHsms()));

        DeploymentFile.Change(machine.Layout, record =>
            record with
            {
                Clusters = [.. record.Clusters, new("cluster-zzzzzzzzzzz", "FIPS", default)],
                Hsms = [machine.Hsm with { Cluster = "cluster-zzzzzzzzzzz" }],
            }
        );
        Assert.Empty(service.ListForkedHsms());
    }

    [Fact]
    public async Task Damaged_member_is_repaired_only_while_no_command_replaces_it()
    {
        await using var cluster = new ScriptedCluster(hsm, "voter leader voter");
        cluster.Members.Change(1, status => status with { KnowsDamage = true });
        cluster.Members.Alarms.Add((1, false));
        using var service = new ForkService(cluster.Layout, NullLogger.Instance);
        var usual = cluster.List.Member;

        foreach (var busy in new[] { usual with { Peers = null }, usual with { Transfer = "store move" }, usual with { IsRecovering = true } })
        {
            cluster.Folder.ChangeMember(_ => busy);
            await service.RepairMemberAsync(TestContext.Current.CancellationToken);
            Assert.False(cluster.List.Data.IsSuspended);
        }

        cluster.Folder.ChangeMember(_ => usual);
        var next = new NextIdentity(cluster.List.Files);
        next.BeginUse();
        await service.RepairMemberAsync(TestContext.Current.CancellationToken);
        Assert.False(cluster.List.Data.IsSuspended);
        next.Delete();

        // A repair for an earlier etcd must not be reused.
        cluster.Folder.ChangeMember(_ => usual with { Store = "earlier" });
        await service.RepairMemberAsync(TestContext.Current.CancellationToken);
        cluster.Folder.ChangeMember(_ => usual);
        await ForkServiceLoopTests.RunUntilAsync(service, "repairing the member of etcd", () => cluster.List.Data.IsSuspended);
    }

    private static void WriteKms(Layout layout, string cluster, bool isShared)
    {
        var files = new KmsFiles(layout);
        Directory.CreateDirectory(files.Folder);
        files.Write(new KmsRecord(KmsRecord.CurrentFormat, cluster, "own") { IsShared = isShared });
    }
}
