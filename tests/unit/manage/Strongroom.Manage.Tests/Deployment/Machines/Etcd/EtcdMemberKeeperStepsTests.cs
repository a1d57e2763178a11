using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Processes;
using Strongroom.Manage.Tests.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Machines.Etcd;

[Collection(nameof(ScriptedClusters))]
public sealed class EtcdMemberKeeperStepsTests(TestHsm hsm)
{
    [Fact]
    public async Task Learner_votes_when_it_has_caught_up_and_no_other_member_restarts()
    {
        await using var cluster = new ScriptedCluster(hsm, "learner leader");
        var current = cluster.Trust(cluster.All);
        cluster.List.Files.SetLearnerMarker(true);
        (MachineState? State, string Changes)[] cases =
        [
            (current with { IsBusy = true }, ""),
            (current with { Trust = "old" }, ""),
            (current with { Trust = "old", Hsm = "sealed" }, "b promotes 1"),
            (null, "b promotes 1"),
            (current, "b promotes 1"),
        ];
        foreach (var (state, changes) in cases)
        {
            cluster.Report("b", state);
            Assert.Equal(changes, await KeepAsync(cluster));
        }

        Assert.False(File.Exists(Path.Combine(cluster.List.Files.Folder, "learner")));
        cluster.List.Change(cluster.All[0], machine => machine with { IsSecond = true });
        Assert.Equal("", await KeepAsync(cluster));
        Assert.True(cluster.List.Read()[0].IsSecond);

        cluster.List.Change(cluster.All[0], machine => machine with { IsSecond = false });
        cluster.Members.Change(0, status => status with { Applied = 1 });
        Assert.Equal("", await KeepAsync(cluster));

        // A keeper that waits for its learner looks again in the next round.
        using var keeper = new EtcdMemberKeeper(cluster.Layout, NullLogger.Instance);
        Assert.Equal("", await KeepAsync(cluster, keeper));
        cluster.Members.Change(0, status => status with { Applied = 5000 });
        Assert.Equal("b promotes 1", await KeepAsync(cluster, keeper));
    }

    [Theory]
    [InlineData("voter leader", true, "b removes 1, b adds OWN", 0)]
    [InlineData("unlisted leader", false, "b adds OWN", 1)]
    [InlineData("silent leader", false, "", 0)]
    public async Task Member_starts_again_when_it_is_silent_unlisted_or_the_second_of_two_voters(string states, bool isSecond, string changes, int keptFolders)
    {
        await using var cluster = new ScriptedCluster(hsm, states);
        await using var supervisor = new ScriptedSupervisor(cluster.Layout.SupervisorSocket);
        cluster.List.Change(cluster.All[0], machine => machine with { IsSecond = isSecond });

        Assert.Equal(changes.Replace("OWN", cluster.All[0].PeerUrl, StringComparison.Ordinal), await KeepAsync(cluster));

        Assert.Contains(SupervisorVerb.Reload, supervisor.Verbs);
        Assert.Equal(changes is "", cluster.List.Data.HasDatabase);
        Assert.Equal(keptFolders, Directory.GetDirectories(cluster.List.Files.Folder, "old-data-*").Length);
    }

    [Fact]
    public async Task Member_restarts_for_new_certificates_after_the_machines_with_earlier_names_and_not_during_a_move()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter");
        var files = cluster.List.Files;
        cluster.Report("b", ScriptedCluster.Serving with { IsBusy = true });
        files.SaveLoadedTrustHash("old");
        var next = new NextIdentity(files);
        next.BeginUse();
        Assert.Equal(("", false), (await KeepAsync(cluster), files.IsTrustLoaded));

        next.Delete();
        Assert.Equal(("a hands over to 2", true), (await KeepAsync(cluster), files.IsTrustLoaded));

        cluster.List.Change(all => [all[0], all[1] with { Name = "0" }]);
        Assert.Equal(("", false), (await KeepAsync(cluster), files.IsTrustLoaded));

        // A keeper that has had nothing to do reacts at once to new certificates, and to a join.
        cluster.Trust(cluster.List.Change(_ => cluster.All));
        using var keeper = new EtcdMemberKeeper(cluster.Layout, NullLogger.Instance);
        Assert.Equal("", await KeepAsync(cluster, keeper));
        files.SaveLoadedTrustHash("old");
        Assert.Equal("a hands over to 2", await KeepAsync(cluster, keeper));
        cluster.Members.Alarms.Add((1, true));
        Assert.Equal("a ends the alarm of 1", await KeepAsync(cluster, keeper));
        cluster.List.Change(cluster.All[1], machine => machine with { Stage = MachineStage.Joining });
        cluster.Members.Alarms.Add((2, true));
        Assert.Equal("a ends the alarm of 2", await KeepAsync(cluster, keeper));
    }

    [Fact]
    public async Task Members_are_defragmented_one_at_a_time_and_the_second_machine_becomes_ordinary_with_a_third()
    {
        await using var cluster = new ScriptedCluster(hsm, "voter leader voter");
        cluster.List.Change(cluster.All[0], machine => machine with { IsSecond = true });
        await KeepAsync(cluster);
        Assert.False(cluster.List.Read()[0].IsSecond);

        cluster.Members.Change(1, status => status with { Bytes = 500 << 20 });
        Assert.Equal("", await KeepAsync(cluster));
        cluster.Members.Change(0, status => status with { Bytes = 500 << 20, Applied = 1 });
        Assert.Equal("", await KeepAsync(cluster));
        cluster.Members.Change(0, status => status with { Applied = 5000 });
        Assert.Equal("a defragments", await KeepAsync(cluster));
        cluster.Report("c", ScriptedCluster.Serving with { IsBusy = true });
        Assert.Equal("", await KeepAsync(cluster));

        Assert.False(await RestartsDuringDefragmentationAsync(cluster, leaderOfB: 2));
        Assert.True(await RestartsDuringDefragmentationAsync(cluster, leaderOfB: 0));
    }

    [Fact]
    public async Task First_record_is_written_only_by_the_sole_member()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader");
        cluster.List.Change(_ => []);
        cluster.Members.Listed.Add(new(2, "b", "https://127.0.0.2:2380", IsLearner: false));
        await KeepAsync(cluster);
        Assert.Empty(cluster.List.Read());

        cluster.Members.Listed.RemoveAt(1);
        DeploymentFile.Change(cluster.Layout, all => all with { Hsms = [all.Hsms[0] with { Zone = "b" }] });
        await KeepAsync(cluster);

        var own = Assert.Single(cluster.List.Read());
        var certificate = cluster.List.Files.ReadCertificate();
        Assert.Equal(cluster.All[0] with { Zone = "b", Certificate = certificate, Hsms = own.Hsms }, own);
        Assert.Equal(cluster.All[0].Hsms, own.Hsms);
    }

    [Fact]
    public async Task Learner_copies_the_store_again_only_near_the_quota_and_after_the_voters()
    {
        await using var cluster = new ScriptedCluster(hsm, "learner leader");
        await using var supervisor = new ScriptedSupervisor(cluster.Layout.SupervisorSocket);
        cluster.List.Change(cluster.All[0], machine => machine with { IsSecond = true });

        cluster.Members.Change(0, status => status with { Bytes = 500 << 20 });
        Assert.Equal("", await KeepAsync(cluster));

        cluster.Members.Change(0, status => status with { Bytes = 8000L << 20 });
        cluster.Members.Change(1, status => status with { Bytes = 500 << 20 });
        Assert.Equal("", await KeepAsync(cluster));

        cluster.Members.Change(1, status => status with { Bytes = 0 });
        Assert.Equal($"b removes 1, b adds {cluster.All[0].PeerUrl}", await KeepAsync(cluster));
        Assert.Empty(Directory.GetDirectories(cluster.List.Files.Folder, "old-data-*"));
    }

    [Fact]
    public async Task Own_record_names_only_joined_hsms_and_a_kms_server_of_this_cluster()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader");
        cluster.Folder.AddHsm();
        var foreign = cluster.Folder.AddHsm() with { Cluster = "cluster-zzzzzzzzzzz" };
        var seal = Path.Combine(cluster.Layout.Hsm(foreign.Id), "cluster.sealed");
        await File.WriteAllTextAsync(seal, "", TestContext.Current.CancellationToken);
        DeploymentFile.Change(cluster.Layout, all =>
            all with
            {
                Clusters = [.. all.Clusters, new(foreign.Cluster, "FIPS", default)],
                Hsms = [.. all.Hsms.SkipLast(1), foreign],
            }
        );

        ReportingKms.WriteRecord(cluster.Layout, "cluster-zzzzzzzzzzz");
        await KeepAsync(cluster);
        Assert.Null(cluster.List.Read()[0].KmsServer);

        ReportingKms.WriteRecord(cluster.Layout, TestHsm.Cluster);
        await KeepAsync(cluster);
        Assert.Equal("kms-a", cluster.List.Read()[0].KmsServer);
        Assert.Equal(cluster.All[0].Hsms, cluster.List.Read()[0].Hsms);
    }

    [Theory]
    [InlineData("learner leader unlisted", MachineStage.Joining, "b promotes 1")]
    [InlineData("learner leader unlisted", MachineStage.Leaving, "")]
    [InlineData("voter leader voter", MachineStage.Leaving, "")]
    public async Task Second_machine_votes_from_the_join_of_a_third_until_etcd_has_removed_that(string states, MachineStage third, string changes)
    {
        await using var cluster = new ScriptedCluster(hsm, states);
        cluster.List.Change(cluster.All[0], machine => machine with { IsSecond = true });
        cluster.Trust(cluster.List.Change(cluster.All[2], machine => machine with { Stage = third }));
        cluster.Report("c", ScriptedCluster.Serving with { IsBusy = true });

        Assert.Equal(changes, await KeepAsync(cluster));
        Assert.True(cluster.List.Read()[0].IsSecond);
    }

    [Fact]
    public async Task Voter_that_has_lost_its_log_becomes_a_learner_and_tells_the_others_that_it_is_busy()
    {
        await using var cluster = new ScriptedCluster(hsm, "silent leader voter");
        await using var supervisor = new ScriptedSupervisor(cluster.Layout.SupervisorSocket);
        Directory.Delete(Path.Combine(cluster.List.Files.DataFolderOf("store"), "member", "wal"), recursive: true);
        cluster.List.Files.SaveLoadedTrustHash("old");
        cluster.Folder.ChangeMember(member => member with { IsRecovering = true });
        using var keeper = new EtcdMemberKeeper(cluster.Layout, NullLogger.Instance);

        await keeper.KeepAsync(TestContext.Current.CancellationToken);

        Assert.Equal($"b removes 1, b adds {cluster.All[0].PeerUrl}", string.Join(", ", cluster.Members.Changes));
        Assert.Single(Directory.GetDirectories(cluster.List.Files.Folder, "old-data-*"));
        Assert.True(keeper.IsBusy);

        // The same keeper notices that a join was interrupted after it had cleared the peers.
        cluster.Folder.ChangeMember(member => member with { Peers = null });
        Assert.Equal($"b removes 99, b adds {cluster.All[0].PeerUrl}", await KeepAsync(cluster, keeper));
    }

    [Theory]
    [InlineData("leader voter", "a ends the alarm of 2, a hands over to 2, a defragments")]
    [InlineData("voter leader", "a defragments")]
    [InlineData("leader voter voter", "a ends the alarm of 2, a hands over to 2")] // The scripted member still leads.
    public async Task Only_the_leader_ends_alarms_and_it_hands_over_before_it_defragments(string states, string changes)
    {
        await using var cluster = new ScriptedCluster(hsm, states);
        cluster.Members.Alarms.Add((2, true));
        cluster.Members.Change(0, status => status with { Bytes = 500 << 20 });
        cluster.Members.Change(1, status => status with { Bytes = 600 << 20 });

        Assert.Equal(changes, await KeepAsync(cluster));
    }

    // A restart loads the certificates. The round is cancelled, so the keeper looks for the leader only once.
    private static async Task<bool> RestartsDuringDefragmentationAsync(ScriptedCluster cluster, ulong leaderOfB)
    {
        var files = cluster.List.Files;
        var ended = new TaskCompletionSource();
        using var stop = new CancellationTokenSource();
        using var keeper = new EtcdMemberKeeper(cluster.Layout, NullLogger.Instance);
        cluster.Trust(cluster.All);
        cluster.Members.Defragment = async () =>
        {
            files.SaveLoadedTrustHash("old");
            cluster.Members.Change(1, status => status with { Leader = leaderOfB });
            await stop.CancelAsync();
            await ended.Task;
        };

        var keeping = keeper.KeepAsync(stop.Token);
        await Waiting.UntilAsync(() => keeping.IsCompleted || (stop.IsCancellationRequested && files.IsTrustLoaded));
        ended.SetResult();
        await keeping.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        Assert.True(stop.IsCancellationRequested);
        return files.IsTrustLoaded;
    }

    private static async Task<string> KeepAsync(ScriptedCluster cluster)
    {
        using var keeper = new EtcdMemberKeeper(cluster.Layout, NullLogger.Instance);
        var changes = await KeepAsync(cluster, keeper);
        Assert.True(changes is "" || keeper.IsBusy, "Other machines must wait while this member changes.");
        return changes;
    }

    // Returns the changes of one round. During a recovery the keeper notes no contact.
    private static async Task<string> KeepAsync(ScriptedCluster cluster, EtcdMemberKeeper keeper)
    {
        if (!cluster.List.Member.IsRecovering)
        {
            cluster.Folder.ChangeMember(member => member with { IsRecovering = true });
        }

        cluster.Members.Changes.Clear();
        await keeper.KeepAsync(TestContext.Current.CancellationToken);
        return string.Join(", ", cluster.Members.Changes);
    }
}
