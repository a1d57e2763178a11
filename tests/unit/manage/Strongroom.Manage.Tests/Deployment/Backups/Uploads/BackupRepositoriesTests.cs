using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk.Backups;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Uploads;

public sealed class BackupRepositoriesTests
{
    [Fact]
    public async Task Folder_below_a_repository_needs_no_mark_and_waits_for_the_same_mount()
    {
        using var site = new BackupSite();
        site.NewFolder("repository/logs");

        using var below = BackupRepositories.OpenBelow(site.Settings with { IsMarked = true }, "logs");

        Assert.Empty(await below.ListAsync(withVersions: false, Cancel));
        Assert.Same(FolderGate.Of(site.Settings.Store), Assert.IsType<TimedRepository>(below).AwaitAnswer.Target);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_a_place_with_many_files_gets_the_longer_time_limit(bool isBucket)
    {
        using var site = new BackupSite();
        await using var server = await BucketServer.StartAsync(_ => Task.CompletedTask);
        var settings = isBucket ? server.Settings : site.Settings;

        using var root = BackupRepositories.Open(settings);
        using var logs = BackupRepositories.OpenBelow(settings, "logs", hasManyFiles: true);

        Assert.False(Assert.IsType<TimedRepository>(root).HasManyFiles);
        Assert.True(Assert.IsType<TimedRepository>(logs).HasManyFiles);
    }
}
