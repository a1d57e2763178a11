using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Manage.Tests.Deployment.Clusters.Settings;

namespace Strongroom.Manage.Tests.Deployment.Backups;

public sealed class SharedChoicesTests(TestHsm hsm) : TwoMachines(hsm)
{
    private const string Cluster = TestHsm.Cluster;

    private static readonly ClusterEntry Adopted = new(Cluster, "000000000001", Region, "hsm2m.medium", "FIPS", default) { IsAdopted = true, Sharing = new() };

    private static readonly BackupEntry Backup = new(
        "backup-aaaaaaaaaaa",
        Adopted.Account,
        Region,
        Cluster,
        "hsm2m.medium",
        "FIPS",
        BackupState.Ready,
        default
    );

    private static readonly BackupEntry Foreign = Backup with { IsForeign = true, Sharing = new() };

    [Fact]
    public void Retention_and_tags_are_committed_for_all_servers()
    {
        using var first = Open(A, Adopted);
        using var second = Open(B, Adopted);

        Retain(first, 7);
        second.ChangeSettings(Cluster, record => record.With(record.Clusters[0] with { Tags = [new("team", "pki")] }));

        Assert.Empty(first.FollowSettings());
        Assert.All([first, second], api => Assert.Equal((7, "pki"), (api.Current.Clusters[0].RetentionDays, api.Current.Clusters[0].Tags[0].Value)));
        A.IsCutOff = true;
        Assert.Equal(Problem.NotCommitted, Assert.Throws<RefusalException>(() => Retain(first, 8)).Problem);
        Assert.Equal(7, ApiFile.ReadFrom(A.Layout).Clusters[0].RetentionDays);
    }

    [Theory]
    [InlineData(30, 90)]
    [InlineData(365, 90)]
    public void Longest_retention_of_upgraded_machines_applies(int ofFirst, int ofSecond)
    {
        using var first = Open(A, Adopted with { Sharing = null, RetentionDays = ofFirst, Tags = [new("a", "")] });
        using var second = Open(B, Adopted with { Sharing = null, RetentionDays = ofSecond, Tags = [new("b", "")] });

        Settle(first, second);

        Assert.All([first, second], api =>
            Assert.Equal((Math.Max(ofFirst, ofSecond), 2), (api.Current.Clusters[0].RetentionDays, api.Current.Clusters[0].Tags.Length))
        );
    }

    [Theory]
    [InlineData("a sealed single machine")]
    [InlineData("an upgraded machine")]
    [InlineData("a store that went back")]
    [InlineData("a cluster that is created from a backup")]
    public void Newest_choice_of_a_caller_wins_over_a_longer_stored_retention(string cause)
    {
        using var other = Open(B, Adopted);
        Retain(other, 365);
        var older = Stored;
        using var api = Open(A, cause == "an upgraded machine" ? Adopted with { Sharing = null } : Adopted);
        (A.IsAlone, A.IsCutOff) = (true, cause == "a sealed single machine");

        if (cause == "a cluster that is created from a backup")
        {
            api.Change(record => record.With(Adopted with { IsAdopted = false, RetentionDays = 7, Sharing = new(IsChanged: true) }));
        }
        else
        {
            Retain(api, 7);
        }

        A.IsCutOff = false;
        Stored = cause == "a store that went back" ? older : Stored;
        Settle(api, other);

        Assert.All([api, other], one => Assert.Equal(7, one.Current.Clusters[0].RetentionDays));
    }

    [Fact]
    public void Subnets_of_the_creating_machine_reach_the_others()
    {
        using var first = Open(A, Adopted with { IsAdopted = false, Subnets = [new("a", "subnet-chosen")], Sharing = new(IsChanged: true) });
        using var second = Open(B, Adopted with { Subnets = [new("a", "subnet-default")] });

        Settle(first, second);

        Assert.Equal("subnet-chosen", Assert.Single(second.Current.Clusters[0].Subnets).Subnet);
    }

    [Theory]
    [InlineData(true, "000000000002", "xx-west-2")]
    [InlineData(false, "000000000001", Region)]
    public void Cluster_belongs_to_its_creator_on_all_machines_that_know_the_account(bool isKnown, string account, string region)
    {
        using var first = Open(A, Adopted with { IsAdopted = false, Account = "000000000002", Region = "xx-west-2" });
        using var second = Open(B, Adopted, Backup);
        second.IsAccount = _ => isKnown;

        Settle(first, second);
        Ownership.AssignToAccount(second, B.Layout, Adopted.Account, Region);

        Assert.Equal((account, region, account), (second.Current.Clusters[0].Account, second.Current.Clusters[0].Region, second.Current.Backups[0].Account));
    }

    [Fact]
    public void Backup_that_another_server_keeps_for_ever_is_not_deleted_by_its_owner()
    {
        using var owner = Open(A, Adopted, Backup with { State = BackupState.PendingDeletion, Deletion = DateTimeOffset.UnixEpoch });
        using var other = Open(B, Adopted, Foreign);

        other.ChangeSettingsOfBackup(Backup.Backup, record => record.With(Foreign with { NeverExpires = true, Tags = [new("audit", "2026")], Policy = "{}" }));
        var kept = owner.ChangeSettings(Cluster, record => record).Backups[0];

        Assert.Equal((true, BackupState.Ready, null, "2026", "{}"), (kept.NeverExpires, kept.State, kept.Deletion, kept.Tags[0].Value, kept.Policy));
    }

    [Fact]
    public void Record_of_a_backup_exists_only_from_a_choice_until_its_deletion()
    {
        using var owner = Open(A, Adopted, Backup);
        using var other = Open(B, Adopted, Foreign);
        Settle(owner, other);
        Assert.Empty(Stored.Folders);

        owner.ChangeSettings(Cluster, record => record.With(record.Backups[0] with { NeverExpires = true }));
        Settle(owner, other);
        Assert.True(other.Current.Backups[0].NeverExpires);

        owner.ChangeSettings(Cluster, record => record.With(record.Backups[0] with { IsDeleted = true }));
        Settle(owner, other);
        Assert.Empty(RecordSet.Empty.WritesTo(Stored));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Choices_of_upgraded_machines_for_a_backup_are_combined(bool isKeptByFirst)
    {
        var kept = Backup with { NeverExpires = true, Tags = [new("a", "")], Policy = "{}" };
        var tagged = Backup with { Tags = [new("b", "")] };
        using var first = Open(A, Adopted, isKeptByFirst ? kept : tagged);
        using var second = Open(B, Adopted, isKeptByFirst ? tagged : kept);

        Settle(first, second);

        BackupEntry[] results = [first.Current.Backups[0], second.Current.Backups[0]];
        Assert.All(results, backup => Assert.True(backup is { NeverExpires: true, Tags.Length: 2, Policy: "{}" }));
    }

    private static ApiFile Open(SharingMachine machine, ClusterEntry cluster, params BackupEntry[] backups)
    {
        var api = ApiFile.Open(machine.Layout);
        api.Change(record => record.With(cluster) with { Backups = backups });
        return api;
    }

    private static void Retain(ApiFile api, int days) => api.ChangeSettings(Cluster, record => record.With(record.Clusters[0] with { RetentionDays = days }));

    // Does what the servers do in the background.
    private static void Settle(params ApiFile[] all)
    {
        foreach (var api in all.Concat(all))
        {
            Array.ForEach(api.FollowSettings(), cluster => api.ChangeSettings(cluster, record => record));
        }

        Assert.All(all, api => Assert.Empty(api.FollowSettings()));
    }
}
