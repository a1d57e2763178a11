using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk.Backups;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Repositories;

public sealed class TransfersTests
{
    [Fact]
    public async Task Small_file_is_read_up_to_its_limit()
    {
        using var folder = new TemporaryDirectory();
        using var repository = new FolderRepository(folder.Path);
        await File.WriteAllBytesAsync(folder["largest"], new byte[256 << 10], Cancel);
        await File.WriteAllBytesAsync(folder["larger"], new byte[(256 << 10) + 1], Cancel);

        Assert.Equal(256 << 10, (await repository.ReadSmallAsync("largest", null, Cancel)).Length);
        await Assert.ThrowsAsync<DamagedManifestException>(() => repository.ReadSmallAsync("larger", null, Cancel));
    }

    [Fact]
    public async Task Upload_and_notice_fail_when_the_repository_returns_other_content()
    {
        var bucket = new TestBucket();
        await using var server = await BucketServer.StartAsync(http =>
        {
            bucket.Objects["p/a"] = [9];
            return bucket.AnswerAsync(http);
        });
        using var repository = BackupRepositories.Open(server.Settings);

        var upload = await Assert.ThrowsAsync<IOException>(() => repository.UploadAsync("a", [1], Cancel));
        var notice = await Assert.ThrowsAsync<IOException>(() => repository.AnnounceAsync("a", Cancel));

        Assert.All([upload, notice], failure => Assert.Equal("The copy of a was damaged when it was read back.", failure.Message));
    }
}
