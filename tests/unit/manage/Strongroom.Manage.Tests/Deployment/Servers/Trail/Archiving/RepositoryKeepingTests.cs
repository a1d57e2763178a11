using Strongroom.Aws.Records;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Servers.Trail;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Archiving;

public sealed class RepositoryKeepingTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_log_expires_after_the_time_that_the_cluster_has_for_its_kind()
    {
        await using var machine = new ScriptedHsms();
        machine.Add();
        machine.Store(
            RecordSet
                .Empty.With(SharedValue.Kind, new SharedValue("kms/trail_days", "420", 1))
                .With(SharedValue.Kind, new SharedValue("hsm/audit", """{"keepDays":450}""", 1))
                .Apply([new RecordWrite("cluster/quorum", [1])])
        );
        Assert.Equal(420, new TrailRetention(machine.Layout).FindTrailLimits()?.Age.Days);

        // The clock is behind the dates of the files. So it has not jumped ahead since they were written.
        var clock = new TestClock(new DateTimeOffset(2020, 1, 1, 0, 0, 0, TimeSpan.Zero));
        var passed = new PassedTime(machine.Layout.TimeFile, clock, clock.Boot);
        var folder = machine.Folder.PathOf("repository");
        FolderRepository.Mark(folder);
        var regions = new RegionFiles(machine.Layout);
        regions.Replace(regions.HomeRegion, new RegionRecord(1, folder) { IsMarked = true }, new string('0', 64), hasLogs: true);
        var repository = LogRepository.FindFor(machine.Layout, machine.Cluster)!;
        foreach (var (source, file) in new[] { ("hsm-a", "segment-00000001.log.gz"), ("trail-a.2", "2019-12-01.0001.jsonl.gz") })
        {
            await repository.AddFolderAsync([source], isListed: false, Cancel);
            await repository.PutAsync(source, new(file, 0, 1, 1), [1], Cancel);
        }

        Array.ForEach(Directory.GetFiles(folder, "*~*", SearchOption.AllDirectories), piece => File.SetLastWriteTimeUtc(piece, clock.Now.UtcDateTime));
        var backup = Path.Combine(folder, "backup");
        await File.WriteAllTextAsync(backup, "", Cancel);

        foreach (var (days, left) in new[] { (419, "hsm-a trail-a.2"), (30, "hsm-a"), (2, "") })
        {
            clock.Advance(TimeSpan.FromDays(days));
            passed.Look();
            File.SetLastWriteTimeUtc(backup, clock.Now.UtcDateTime);

            await new RepositoryKeeping(machine.Layout, clock).RunAsync(Cancel);

            Assert.Equal(left, string.Join(' ', (await repository.ListSourcesAsync(Cancel)).Order(StringComparer.Ordinal)));
        }

        var logs = Path.Combine(folder, "logs", repository.Cluster);
        Assert.Empty(Directory.GetFileSystemEntries(logs));

        // Nothing expires when the clocks of the machine and of the repository jump together.
        await repository.AddFolderAsync(["hsm-a"], isListed: false, Cancel);
        var segment = Path.Combine(logs, "hsm-a", "segment-00000001.log.gz~0~1~1");
        await File.WriteAllTextAsync(segment, "", Cancel);
        File.SetLastWriteTimeUtc(segment, clock.Now.UtcDateTime);
        clock.Jump(TimeSpan.FromDays(500));
        passed.Look();
        File.SetLastWriteTimeUtc(backup, clock.Now.UtcDateTime);
        var keeping = new RepositoryKeeping(machine.Layout, clock);
        await keeping.RunAsync(Cancel);
        Assert.True(File.Exists(segment));
        Assert.Empty(keeping.Forecasts);

        // The names of these empty files claim a growth that fills the whole disk within four weeks.
        var dailyBytes = new DriveInfo(folder).TotalSize / 28;
        for (var offset = 0L; offset <= dailyBytes; offset += LogPiece.MaxLength)
        {
            var piece = new LogPiece("segment-00000002.log.gz", offset, LogPiece.MaxLength, long.MaxValue);
            await File.Create(Path.Combine(logs, "hsm-a", piece.Name)).DisposeAsync();
        }

        File.Delete(segment);
        await keeping.RunAsync(Cancel);
        var finding = Assert.Single(keeping.Forecasts);
        Assert.Equal((FindingKind.RecordsAtRisk.Code, folder), (finding.Code, finding.Subject));
        Assert.Contains($"the logs fill the backup repository {folder} ", finding.Text, StringComparison.Ordinal);
    }
}
