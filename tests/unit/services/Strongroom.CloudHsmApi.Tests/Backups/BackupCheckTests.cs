using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.ServiceHost.Monitoring;
using Kind = Strongroom.Deployment.Backups.Checks.BackupProblemKind;

namespace Strongroom.CloudHsmApi.Tests.Backups;

/// <summary>A backup counts when it has arrived in its region's store and contains the KMS.</summary>
public sealed class BackupCheckTests
{
    private const double Hour = 60;

    // The steps are separated by commas. "wait" lets the background work run.
    [Theory]
    [InlineData("", false, null, false)]
    [InlineData("backup", true, null, false)]
    [InlineData("no kms in backup", true, null, false)]
    [InlineData("kms, backup", true, null, false)]
    [InlineData("kms, old release's backup", true, null, false)]
    [InlineData("kms, store, backup, wait", true, null, false)]
    [InlineData("store, backup", false, null, false)]
    [InlineData("store, backup, 2 hours without work", false, Kind.NotStored, true)]
    [InlineData("backup, 2 days, store just now", false, Kind.Overdue, false)]
    [InlineData("store, store gone, backup, wait", false, Kind.NotStored, true)]
    [InlineData("store, backup, wait, store gone, wait", true, Kind.NotStored, true)]
    [InlineData("store, store gone, backup, wait, empty store, wait", true, null, false)]
    [InlineData("store, store gone, backup, wait, other store, work at once", true, null, false)]
    [InlineData("store, backup, wait, store gone, empty store, wait", false, Kind.Missing, true)]
    [InlineData("store, backup, wait, store gone, empty store, backup, wait", true, Kind.Missing, false)]
    [InlineData("s3, s3 refuses, backup, wait", false, Kind.NotStored, true)]
    [InlineData("s3, s3 damages, backup, wait", false, Kind.NotStored, true)]
    [InlineData("s3, s3 can't read, backup, wait", false, Kind.NotStored, true)]
    [InlineData("s3, s3 can't delete, backup, wait", true, null, false)]
    [InlineData("store, backup, wait, cut, wait", false, Kind.Damaged, true)]
    [InlineData("store, backup, wait, cut, backup, wait", true, Kind.Damaged, false)]
    [InlineData("store, backup, wait, overwritten, wait", true, null, false)]
    [InlineData("store, backup, wait, overwritten, 1 day", false, Kind.Damaged, true)]
    [InlineData("store, backup, wait, card overwritten, 1 day", false, Kind.Damaged, true)]
    [InlineData("store in another region, backup, wait", true, null, false)]
    [InlineData("store in another region, store gone, backup, wait", false, Kind.NotStored, true)]
    [InlineData("kms, damaged kms in backup", false, Kind.WithoutKms, true)]
    [InlineData("kms, store, backup, damaged kms in backup, wait", true, Kind.WithoutKms, true)]
    [InlineData("kms, damaged kms in backup, command without kms, wait", false, Kind.WithoutKms, true)]
    [InlineData("kms, damaged kms in backup, command, wait", true, null, false)]
    [InlineData("no kms in backup, kms", false, null, false)]
    [InlineData("kms, backup, 2 days, command without kms, wait", true, Kind.Overdue, true)]
    [InlineData("damaged kms in backup", false, Kind.WithoutKms, true)] // These machines have no KMS server.
    [InlineData("damaged kms in backup, other machine's backup", false, Kind.WithoutKms, true)]
    [InlineData("damaged kms in backup, command, wait", true, null, false)]
    [InlineData("backup, 2 days, command without kms, wait", true, Kind.Overdue, true)]
    [InlineData("backup, 2 days", true, Kind.Overdue, true)]
    [InlineData("backup, 2 days, servers just started", true, Kind.Overdue, false)]
    [InlineData("2 days", false, Kind.Overdue, true)]
    [InlineData("store, damaged settings", false, Kind.Unreadable, true)]
    public async Task Status_doctor_and_metric_agree_on_whether_backups_fail(string steps, bool counts, Kind? problem, bool isFailing)
    {
        using var world = new BackupWorld();
        var bucket = new TestBucket();
        await using var s3 = await ScriptedServer.StartAsync(bucket.AnswerAsync);
        await world.SettleAsync();
        foreach (var step in steps.Split(", ", StringSplitOptions.RemoveEmptyEntries))
        {
            bucket.Fault = step.StartsWith("s3 ", StringComparison.Ordinal) ? step["s3 ".Length..] : bucket.Fault;
            await (step == "s3" ? world.SetRepositoryAsync(world.InS3(s3.Url)) : DoAsync(world, step));
        }

        var status = world.Status;
        Assert.Equal((counts, problem, isFailing), (status.Last is not null, status.Problems.SingleOrDefault()?.Kind, status.IsFailing));
        var findings = BackupFindings.Of(world.Layout.Root, [status]).ToArray();
        Assert.Equal(isFailing, findings.Any(finding => finding.IsFault));
        Assert.Equal(counts && problem is null, findings.Any(finding => finding.Text.Contains("was backed up", StringComparison.Ordinal)));
        Assert.Equal(
            isFailing ? 1UL : 0UL,
            MetricsServer.ToBackupMetrics([status]).Single(metric => metric.Name.Contains("failing", StringComparison.Ordinal)).Value
        );
    }

    private static async Task DoAsync(BackupWorld world, string step)
    {
        var settings = new RegionFiles(world.Layout).RecordFile(BackupWorld.Region);
        switch (step)
        {
            case "store" or "other store":
                await world.SetRepositoryAsync(step);
                break;
            case "store in another region":
                await world.SetRepositoryAsync(new RegionRecord(RegionRecord.CurrentFormat, world.Folder("store")), "xx-west-1");
                break;
            case "cut" or "overwritten" or "card overwritten":
                var file = Directory.GetFiles(world.PathOf("store"), step == "card overwritten" ? "*.json" : "*.backup").Single();
                await File.WriteAllBytesAsync(file, new byte[new FileInfo(file).Length / (step == "cut" ? 2 : 1)], TestContext.Current.CancellationToken);
                break;
            case "store just now":
                await world.SetRepositoryAsync("store");
                File.SetLastWriteTimeUtc(settings, world.Clock.Now.UtcDateTime);
                break;
            case "wait" or "work at once" or "1 day" or "2 days":
                await world.SettleAsync(
                    step switch
                    {
                        "wait" => 1,
                        "1 day" => 24 * Hour,
                        "2 days" => 48 * Hour,
                        _ => 0,
                    }
                );
                break;
            case "2 hours without work":
                world.Clock.Advance(TimeSpan.FromHours(2));
                break;
            case "servers just started":
                File.Create(world.Layout.ServersSocket).Dispose();
                File.SetLastWriteTimeUtc(world.Layout.ServersSocket, world.Clock.Now.UtcDateTime);
                break;
            case "store gone":
                Directory.Delete(world.PathOf("store"), recursive: true);
                break;
            case "damaged settings":
                await File.WriteAllTextAsync(settings, "{", TestContext.Current.CancellationToken);
                break;
            case "kms":
                world.CreateKms();
                break;
            default:
                _ = step switch
                {
                    "s3 refuses" or "s3 damages" or "s3 can't read" or "s3 can't delete" => "",
                    "empty store" => world.Folder("store"),
                    "backup" => world.Make(),
                    "no kms in backup" => world.Make(hasKms: false),
                    "old release's backup" => world.Make(change: backup => backup with { HasKms = null }),
                    "damaged kms in backup" => world.Make(hasKms: false, backup => backup with { KmsFault = "damaged" }),
                    "other machine's backup" => world.Make(change: backup => backup with { IsForeign = true }),
                    "command" => world.Put(),
                    "command without kms" => world.Put(hasKms: false),
                    _ => throw new ArgumentException(step),
                };
                break;
        }
    }
}
