using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws;
using Strongroom.CloudHsmApi.Backups.Schedule;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Files;
using Strongroom.Wire;

namespace Strongroom.CloudHsmApi.Tests;

public sealed class BackupTests
{
    [Fact]
    public async Task Cluster_is_backed_up_daily_and_old_backups_are_deleted_except_the_last()
    {
        using var world = new ApiWorld();
        var cluster = await world.ActiveClusterAsync();
        await world.CallAsync(
            "ModifyCluster",
            new()
            {
                ["ClusterId"] = cluster,
                ["BackupRetentionPolicy"] = new JsonObject { ["Type"] = "DAYS", ["Value"] = "7" },
            }
        );
        var kept = (string)(await world.BackupsAsync())[0]["BackupId"]!;
        await world.CallAsync("ModifyBackupAttributes", new() { ["BackupId"] = kept, ["NeverExpires"] = true });
        for (var day = 0; day < 10; day++)
        {
            world.Clock.Advance(TimeSpan.FromHours(24));
            await world.SettleAsync();
        }

        Assert.Equal(["PENDING_DELETION", "READY"], (await world.BackupsAsync()).Select(State).Distinct().Order());
        Assert.Equal(8, (await world.BackupsAsync()).Count(backup => State(backup) == "READY")); // 7 days and the one that never expires
        Assert.Equal(kept, (string)(await world.BackupsAsync())[^1]["BackupId"]!);

        world.Fleet.Set(cluster, null); // no HSM answers, so there is no new backup
        foreach (var days in new[] { 400, 7 })
        {
            world.Clock.Advance(TimeSpan.FromDays(days));
            await world.SettleAsync();
        }

        Assert.Equal(2, (await world.BackupsAsync()).Length);
        Assert.Equal(2, world.Fleet.Files.Count);
    }

    [Fact]
    public async Task One_backup_follows_each_change_of_a_root_of_trust()
    {
        using var world = new ApiWorld();
        await world.ActiveClusterAsync();
        foreach (var (root, backups) in new[] { ("first", 2), ("first", 2), ("second", 3) })
        {
            world.Fleet.Roots = [root];
            await world.SettleAsync();
            Assert.Equal(backups, (await world.BackupsAsync()).Length);
        }
    }

    [Fact]
    public async Task One_backup_follows_each_change_of_the_store()
    {
        using var world = new ApiWorld();
        await world.ActiveClusterAsync();
        (string, string?, int)[] changes =
        [
            ("", null, 1),
            ("/first", "a", 2),
            ("/first", "a", 2),
            ("s3://second", "a", 3),
            ("s3://second", "b", 4),
            ("s3://second", null, 4),
        ];
        foreach (var (store, key, backups) in changes)
        {
            (world.Fleet.Target, world.Fleet.KeyId) = (store, key);
            await world.SettleAsync();
            Assert.Equal(backups, (await world.BackupsAsync()).Length);
        }
    }

    [Fact]
    public async Task Lowering_the_retention_can_be_undone_for_seven_days()
    {
        using var world = new ApiWorld();
        var cluster = await world.ActiveClusterAsync();
        for (var day = 0; day < 10; day++)
        {
            world.Clock.Advance(TimeSpan.FromHours(24));
            await world.SettleAsync();
        }

        await world.CallAsync(
            "ModifyCluster",
            new()
            {
                ["ClusterId"] = cluster,
                ["BackupRetentionPolicy"] = new JsonObject { ["Type"] = "DAYS", ["Value"] = "7" },
            }
        );
        await world.SettleAsync();
        var ending = (await world.BackupsAsync()).Where(backup => State(backup) == "PENDING_DELETION").ToArray();
        Assert.Equal(4, ending.Length);
        Assert.All(ending, backup => Assert.Equal(world.Clock.Now.AddDays(7).ToUnixTimeSeconds(), (double)backup["DeleteTimestamp"]!));

        // The same retention policy does not delete a restored backup at once.
        await world.CallAsync("RestoreBackup", new() { ["BackupId"] = (string)ending[0]["BackupId"]! });
        world.Clock.Advance(TimeSpan.FromDays(6.5));
        await world.SettleAsync();
        Assert.All(ending, backup => Assert.Contains((string)backup["BackupId"]!, world.Fleet.Files));
        Assert.Equal("READY", State((await world.BackupsAsync()).Single(backup => (string)backup["BackupId"]! == (string)ending[0]["BackupId"]!)));
        world.Clock.Advance(TimeSpan.FromDays(0.5));
        await world.SettleAsync();
        Assert.Equal([(string)ending[0]["BackupId"]!], ending.Select(backup => (string)backup["BackupId"]!).Where(world.Fleet.Files.Contains));
    }

    [Fact]
    public async Task Clock_jumps_delete_no_backup_and_create_few()
    {
        using var world = new ApiWorld();
        var cluster = await world.ActiveClusterAsync();
        for (var day = 0; day < 8; day++)
        {
            world.Clock.Advance(TimeSpan.FromHours(24));
            await world.SettleAsync();
        }

        var deleted = (string)(await world.BackupsAsync())[0]["BackupId"]!;
        await world.CallAsync("DeleteBackup", new() { ["BackupId"] = deleted });
        var before = world.Fleet.Files.ToArray();
        foreach (var days in new[] { 100, -100, -10_000, 10_000 })
        {
            world.Clock.Jump(TimeSpan.FromDays(days));
            world.Restart();
            for (var look = 0; look < 10; look++)
            {
                await world.SettleAsync();
            }
        }

        Assert.Empty(before.Except(world.Fleet.Files));
        Assert.InRange(world.Fleet.Files.Count - before.Length, 1, 4);
        Assert.Equal(
            [deleted],
            (await world.BackupsAsync()).Where(backup => State(backup) == "PENDING_DELETION").Select(backup => (string)backup["BackupId"]!)
        );
        Assert.Equal("ACTIVE", await world.StateAsync(cluster));
    }

    [Fact]
    public async Task Cluster_is_restored_from_its_last_backup_regardless_of_its_date()
    {
        using var world = new ApiWorld();
        var cluster = await world.ActiveClusterAsync();
        world.Clock.Jump(TimeSpan.FromDays(10));
        await world.SettleAsync();
        world.Clock.Jump(TimeSpan.FromDays(-10));
        await world.SettleAsync();
        var before = world.Fleet.Files.ToArray();

        // Keys were made since.
        await world.CallAsync("DeleteHsm", new() { ["ClusterId"] = cluster, ["HsmId"] = world.Fleet.Read().Hsms[0].Hsm });
        await world.SettleAsync();
        await world.CreateHsmAsync(cluster);
        await world.SettleAsync();
        Assert.Equal([world.Fleet.Restored], world.Fleet.Files.Except(before));
    }

    [Fact]
    public async Task Cluster_is_backed_up_when_an_HSM_was_added_or_removed()
    {
        using var world = new ApiWorld();
        var cluster = await world.ActiveClusterAsync();
        var second = await world.CreateHsmAsync(cluster, "b");
        await world.SettleAsync();
        Assert.Equal(2, world.Fleet.Files.Count);
        await world.CallAsync("DeleteHsm", new() { ["ClusterId"] = cluster, ["HsmId"] = second });
        await world.SettleAsync();
        Assert.Equal(3, world.Fleet.Files.Count);
        await world.SettleAsync();
        Assert.Equal(3, world.Fleet.Files.Count);
    }

    [Fact]
    public async Task A_restored_cluster_is_not_backed_up_before_it_is_accepted()
    {
        using var world = new ApiWorld();
        var cluster = await world.ActiveClusterAsync();
        world.Fleet.Set(cluster, HsmState.Unaccepted);
        world.Clock.Advance(TimeSpan.FromHours(24));
        await world.SettleAsync();
        Assert.Single(await world.BackupsAsync());
        world.Fleet.Set(cluster, HsmState.Active);
        world.Clock.Advance(TimeSpan.FromMinutes(5));
        await world.SettleAsync();
        Assert.Equal(2, (await world.BackupsAsync()).Length);
    }

    [Fact]
    public async Task Cluster_created_by_a_command_gets_its_first_backup_within_minutes()
    {
        using var world = new ApiWorld();
        world.Fleet.MakeByCommand(HsmState.Active, world.Clock.Now);
        await world.SettleAsync();
        Assert.Empty(await world.BackupsAsync());
        world.Clock.Advance(TimeSpan.FromMinutes(5));
        await world.SettleAsync();
        Assert.Single(await world.BackupsAsync());
    }

    [Fact]
    public async Task Clusters_are_backed_up_without_an_endpoint_and_get_its_account_later()
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        var (fleet, clock) = (new FakeFleet(), new TestClock());
        fleet.MakeByCommand(HsmState.Active, clock.Now);
        using (
            var unserved = new CloudHsmService(
                ApiFile.Open(layout),
                fleet,
                fleet,
                Ownership.Nobody,
                EndpointRecord.DefaultRegion,
                clock,
                new PassedTime(null, clock, clock.Boot),
                NullLogger.Instance
            )
        )
        {
            for (var day = 0; day < 100; day++)
            {
                clock.Advance(TimeSpan.FromHours(24));
                await unserved.SettleAsync(TestContext.Current.CancellationToken);
            }
        }

        Assert.InRange(fleet.Files.Count, 96, 98); // 90 days, and 7 in which a backup can be kept
        using var records = ApiFile.Open(layout);
        var backups = records.Current.Backups;
        Directory.CreateDirectory(layout.RegionBackups(EndpointRecord.DefaultRegion));
        await File.WriteAllTextAsync(FileOf(EndpointRecord.DefaultRegion), "backup", TestContext.Current.CancellationToken);

        Ownership.AssignToAccount(records, layout, ApiWorld.Account, ApiWorld.Region);

        var cluster = Assert.Single(records.Current.Clusters);
        Assert.Equal((ApiWorld.Account, ApiWorld.Region), (cluster.Account, cluster.Region));
        Assert.All(records.Current.Backups, backup => Assert.Equal(ApiWorld.Account, backup.Account));
        Assert.Equal(backups[^1].Backup, Assert.Single(records.Current.BackupsOf(cluster)).Backup);
        Assert.True(File.Exists(FileOf(ApiWorld.Region)));

        string FileOf(string region) => Path.Combine(layout.RegionBackups(region), backups[^1].Backup + ".backup");
    }

    [Fact]
    public async Task A_deleted_backup_is_gone_after_seven_days_unless_it_is_restored()
    {
        using var world = new ApiWorld();
        var cluster = await world.ActiveClusterAsync();
        world.Fleet.Set(cluster, null);
        var id = new JsonObject { ["BackupId"] = (string)(await world.BackupsAsync())[0]["BackupId"]! };
        var deleted = (await world.CallAsync("DeleteBackup", id.DeepClone().AsObject()))["Backup"]!;
        Assert.Equal(world.Clock.Now.AddDays(7).ToUnixTimeSeconds(), (double)deleted["DeleteTimestamp"]!);
        world.Clock.Advance(TimeSpan.FromDays(6.9));
        await world.SettleAsync();
        Assert.Equal("READY", (string)(await world.CallAsync("RestoreBackup", id.DeepClone().AsObject()))["Backup"]!["BackupState"]!);
        await world.CallAsync("DeleteBackup", id.DeepClone().AsObject());
        world.Clock.Advance(TimeSpan.FromDays(7));
        await world.SettleAsync();
        Assert.Empty(await world.BackupsAsync());
        Assert.Empty(world.Fleet.Files);
    }

    [Fact]
    public async Task RestoreBackup_is_refused_when_the_file_is_being_deleted()
    {
        using var world = new ApiWorld();
        var cluster = await world.ActiveClusterAsync();
        var backup = (string)(await world.BackupsAsync())[0]["BackupId"]!;
        world.Fleet.DeleteByCommand(cluster); // or it would be backed up again
        await world.CallAsync("DeleteBackup", new() { ["BackupId"] = backup });
        world.Clock.Advance(TimeSpan.FromDays(7));
        var answers = new List<Task<AwsException>>();
        world.Fleet.Interrupt = step =>
        {
            if (step == "delete backup")
            {
                answers.Add(world.RefusedAsync("RestoreBackup", new() { ["BackupId"] = backup }));
                throw new IOException("The region's store does not answer.");
            }
        };
        await world.SettleAsync();
        Assert.Contains("DELETED", (await Assert.Single(answers)).Message, StringComparison.Ordinal);
        Assert.Equal("DELETED", State(Assert.Single(await world.BackupsAsync())));

        // The next process finishes the deletion.
        world.Fleet.Interrupt = _ => { };
        world.Restart();
        await world.SettleAsync();
        Assert.Empty(await world.BackupsAsync());
        Assert.Empty(world.Fleet.Files);
    }

    [Fact]
    public async Task A_backup_stays_when_it_is_restored_after_its_deletion_was_planned()
    {
        using var folder = new TemporaryDirectory();
        using var records = ApiFile.Open(new Layout(folder.Path));
        var (fleet, clock) = (new FakeFleet(), new TestClock());
        var passed = new PassedTime(null, clock, clock.Boot);
        var steps = new BackupSteps(
            records,
            fleet,
            fleet,
            new RegionSteps(records, fleet, ApiWorld.Account, clock, passed, NullLogger.Instance),
            ApiWorld.Account,
            clock,
            passed,
            NullLogger.Instance
        );
        var backup = new BackupEntry(
            "backup-abcdefghijk",
            ApiWorld.Account,
            ApiWorld.Region,
            "cluster-abcdefghijk",
            "hsm2m.medium",
            "FIPS",
            BackupState.PendingDeletion,
            clock.Now
        )
        {
            Deletion = clock.Now + DeletionNotices.Period,
        };
        records.Change(record => record.With(backup));
        fleet.Files.Add(backup.Backup);
        clock.Advance(DeletionNotices.Period);
        var planned = steps.FindNextStep(backup)!;
        records.Change(record => record.With(backup with { State = BackupState.Ready, Deletion = null, Restored = clock.Now }));
        await planned(TestContext.Current.CancellationToken);
        Assert.Equal([backup.Backup], fleet.Files);
        Assert.Equal(BackupState.Ready, Assert.Single(records.Current.Backups).State);
    }

    [Fact]
    public async Task A_lost_cluster_comes_back_in_another_region_from_a_copy_of_its_backup()
    {
        using var world = new ApiWorld();
        var cluster = await world.ActiveClusterAsync();
        var backup = (string)(await world.BackupsAsync())[0]["BackupId"]!;
        var announced = (await world.CallAsync("CopyBackupToRegion", new() { ["BackupId"] = backup, ["DestinationRegion"] = "eu-north-1" }))[
            "DestinationBackup"
        ]!;
        await world.SettleAsync();
        var copy = Assert.Single(await world.BackupsAsync(region: "eu-north-1"));
        Assert.Equal(
            ("READY", backup, cluster, ApiWorld.Region),
            ((string)copy["BackupState"]!, (string)copy["SourceBackup"]!, (string)copy["SourceCluster"]!, (string)copy["SourceRegion"]!)
        );
        Assert.Equal(backup, (string)announced["SourceBackup"]!);
        Assert.Null(copy["ClusterId"]);

        var request = new JsonObject
        {
            ["HsmType"] = "hsm2m.medium",
            ["SubnetIds"] = new JsonArray("subnet-0000000c"),
            ["SourceBackupId"] = (string)copy["BackupId"]!,
        };
        Assert.Contains(
            "exists",
            (await world.RefusedAsync("CreateCluster", request.DeepClone().AsObject(), region: "eu-north-1")).Message,
            StringComparison.Ordinal
        );
        world.Fleet.DeleteByCommand(cluster);
        Assert.Equal(cluster, ApiWorld.Id(await world.CallAsync("CreateCluster", request, region: "eu-north-1"), "Cluster", "ClusterId"));
        await world.CallAsync("CreateHsm", new() { ["ClusterId"] = cluster, ["AvailabilityZone"] = "eu-north-1a" }, region: "eu-north-1");
        await world.SettleAsync();
        Assert.Equal((string)copy["BackupId"]!, world.Fleet.Restored);
    }

    [Fact]
    public async Task HSM_is_not_deleted_when_its_cluster_cannot_be_backed_up()
    {
        using var world = new ApiWorld();
        var cluster = await world.ActiveClusterAsync();
        world.Fleet.Set(cluster, null);
        world.Clock.Advance(TimeSpan.FromHours(1));
        await world.CallAsync("DeleteHsm", new() { ["ClusterId"] = cluster, ["HsmId"] = world.Fleet.Read().Hsms[0].Hsm });
        await world.SettleAsync();
        var hsm = Assert.Single((await world.DescribeAsync(cluster))["Hsms"]!.AsArray())!;
        Assert.Equal(("DELETE_IN_PROGRESS", "No HSM answers."), ((string)hsm["State"]!, (string)hsm["StateMessage"]!));
        world.Fleet.Set(cluster, HsmState.Active);
        world.Clock.Advance(TimeSpan.FromMinutes(5));
        await world.SettleAsync();
        Assert.Empty((await world.DescribeAsync(cluster))["Hsms"]!.AsArray());
    }

    [Fact]
    public async Task HSM_whose_creation_failed_is_deleted_without_a_backup()
    {
        using var world = new ApiWorld();
        var cluster = await world.ActiveClusterAsync();
        await world.CallAsync("DeleteHsm", new() { ["ClusterId"] = cluster, ["HsmId"] = world.Fleet.Read().Hsms[0].Hsm });
        await world.SettleAsync();
        var hsm = await world.CreateHsmAsync(cluster);
        world.Fleet.Interrupt = _ =>
        {
            world.Fleet.Set(cluster, HsmState.Failed);
            throw new IOException("The disk is full.");
        };
        await world.SettleAsync();
        Assert.Contains("The disk is full.", (await world.DescribeAsync(cluster))["Hsms"]!.ToJsonString(), StringComparison.Ordinal);
        world.Fleet.Interrupt = _ => { };
        await world.CallAsync("DeleteHsm", new() { ["ClusterId"] = cluster, ["HsmId"] = hsm });
        await world.SettleAsync();
        Assert.Empty((await world.DescribeAsync(cluster))["Hsms"]!.AsArray());
    }

    private static string State(JsonObject backup) => (string)backup["BackupState"]!;
}
