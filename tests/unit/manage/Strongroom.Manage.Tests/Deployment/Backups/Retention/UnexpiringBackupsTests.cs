using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Retention;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Procedures.Reporting;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Retention;

public sealed class UnexpiringBackupsTests : IDisposable
{
    private readonly BackupSite _site = new();

    private string Found => string.Join('\n', UnexpiringBackups.Find(_site.Layout, Now).Select(finding => finding.Text));

    public void Dispose() => _site.Dispose();

    [Fact]
    public void Refused_deletion_is_overdue_at_once_but_an_extra_backup_gets_two_days()
    {
        _site.List(
            Entry('a') with
            {
                IsDeleted = true,
                Refused = Now,
                Deletion = Now,
            },
            Entry('b') with
            {
                IsDeleted = true,
                Deletion = Now.AddDays(-9),
            },
            Entry('c') with
            {
                IsDeleted = true,
                Refused = Now,
                IsExtra = true,
                Deletion = Now.AddHours(-48),
            },
            Entry('d') with
            {
                IsDeleted = true,
                Refused = Now,
                IsExtra = true,
                Deletion = Now.AddHours(-49),
            },
            Entry('e') with
            {
                Refused = Now,
            }
        );

        Assert.Equal($"backups are overdue, because {_site.Settings.Store} does not let this machine delete them: {IdOf('a')}, {IdOf('d')}", Found);
    }

    [Fact]
    public void Own_backup_is_named_a_day_after_its_retention_time()
    {
        _site.List(Entry('a', 92), Entry('b', 91), Entry('c', 92) with { NeverExpires = true }, Entry('d', 92) with { Restored = Now.AddDays(-1) });

        Assert.EndsWith($"replaces them: {IdOf('a')} in {Region}", Found, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(8, "abc", null)]
    [InlineData(9, "abc", "c.backup")]
    [InlineData(9, "abcde", "c.backup and 2 more")]
    public void Manual_backups_are_named_after_the_retention_time_of_their_cluster(int daysOld, string letters, string? ending)
    {
        _site.Api.Change(record => record.With(Owner with { RetentionDays = 7 }));
        Directory.CreateDirectory(_site.Layout.Backups);
        foreach (var letter in letters)
        {
            File.WriteAllBytes(Path.Combine(_site.Layout.Backups, $"{letter}.backup"), ContentOf(Entry(letter, daysOld)));
        }

        Assert.Equal(ending is not null, Found.StartsWith("manual backups", StringComparison.Ordinal));
        Assert.EndsWith(ending ?? "", Found, StringComparison.Ordinal);
    }

    [Fact]
    public void Backups_that_are_gone_or_being_deleted_are_not_named()
    {
        _site.List(
            Entry('a', 92) with
            {
                IsMissing = true,
            },
            Entry('b', 92) with
            {
                IsDeleted = true,
            },
            Entry('c', 92) with
            {
                State = BackupState.PendingDeletion,
            }
        );

        Assert.Equal("", Found);
    }

    [Fact]
    public void Backups_of_a_lost_deployment_get_the_command_for_the_next_step()
    {
        _site.List(Entry('a', 100) with { IsForeign = true }, Entry('b', 95) with { IsForeign = true, NeverExpires = true });
        var expire = OwnCommand.In(_site.Layout, "backup repository expire", "--region", Region, "--cluster", Cluster);
        var text = $"backups of {Cluster} by a deployment that has stored none for 95 days do not expire: {IdOf('a')}";
        Assert.Equal(new Finding(FindingKind.BackupsNotExpiring, "backups", text, $"If that deployment is lost: {expire}"), Find());

        _site.List(_site.Known('a'));
        new ExpiryRequest(IdOf('a'), Now, Now, IncludesLast: false).Write(_site.Layout, Region);
        Assert.EndsWith($"{expire} --including-last", Find().Remedy, StringComparison.Ordinal);

        new ExpiryRequest(IdOf('a'), Now, Now.AddDays(-2), IncludesLast: true).Write(_site.Layout, Region);
        Assert.EndsWith(
            OwnCommand.Of("backup prune", "--repository", _site.Settings.Store, "--s3-credentials", "FILE"),
            Find().Remedy,
            StringComparison.Ordinal
        );

        Assert.Contains(OwnCommand.In(_site.Layout, "logs"), Find().Remedy, StringComparison.Ordinal);

        new ExpiryRequest(IdOf('a'), Now, Now, IncludesLast: true).Write(_site.Layout, Region);
        var subject = $"backups of {Cluster} by a deployment that has stored none for 100 days";
        Assert.Equal(Finding.Passed($"{subject} will expire"), Find());

        _site.List(_site.Known('a') with { NeverExpires = true });
        Assert.Equal("", Found);

        Finding Find() => Assert.Single(UnexpiringBackups.Find(_site.Layout, Now));
    }

    [Fact]
    public void Each_repository_is_named_with_only_its_own_overdue_backups()
    {
        var east = _site.Settings with { Store = _site.NewFolder("east") };
        _site.Regions.Replace("xx-east-2", east, Convert.ToHexStringLower(RegionKey), hasLogs: true);
        var refused = Entry('a') with { IsDeleted = true, Refused = Now };
        _site.List(refused, refused with { Backup = IdOf('b'), Store = "xx-east-2" });

        Assert.Equal($"{Overdue(east.Store, 'b')}\n{Overdue(_site.Settings.Store, 'a')}", Found);
        var prune = OwnCommand.Of("backup prune", "--repository", east.Store, "--s3-credentials", "FILE");
        Assert.EndsWith(prune, UnexpiringBackups.Find(_site.Layout, Now)[0].Remedy, StringComparison.Ordinal);

        static string Overdue(string store, char letter) => $"backups are overdue, because {store} does not let this machine delete them: {IdOf(letter)}";
    }

    [Fact]
    public void Own_backup_is_named_after_the_retention_time_of_its_cluster()
    {
        _site.List(Entry('a', 9), Entry('b', 9) with { Content = OtherCluster });
        _site.Api.Change(record => record.With(Owner with { RetentionDays = 7 }));

        Assert.EndsWith($"replaces them: {IdOf('a')} in {Region}", Found, StringComparison.Ordinal);
    }
}
