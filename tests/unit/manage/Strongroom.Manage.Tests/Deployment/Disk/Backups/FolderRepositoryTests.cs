using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class FolderRepositoryTests : EmptyDeployment
{
    [Fact]
    public async Task File_is_stored_listed_fetched_and_deleted()
    {
        File.SetLastWriteTimeUtc(Put("store/old.storing"), DateTime.UtcNow.AddDays(-3));
        File.SetLastWriteTimeUtc(Put("store/running.storing"), DateTime.UtcNow.AddDays(-1));
        using var repository = new FolderRepository(At("store"));
        using var content = new MemoryStream([1, 2, 3]);
        using var fetched = new MemoryStream();

        await repository.PutAsync("one", content, Cancel);
        await repository.GetAsync("one", null, fetched, Cancel);

        Assert.Equal(content.ToArray(), fetched.ToArray());
        var listed = Assert.Single(await repository.ListAsync(withVersions: false, Cancel));
        Assert.Equal(("one", 3L), (listed.Name, listed.Bytes));
        await repository.DeleteAsync("one", Cancel);
        Assert.Equal("running.storing", Names("store"));
    }

    [Theory]
    [InlineData(UnixFileMode.GroupRead, UnixFileMode.None)]
    [InlineData(UnixFileMode.GroupWrite, UnixFileMode.GroupRead)]
    public async Task Group_can_read_a_file_only_when_it_can_write_the_folder(UnixFileMode ofFolder, UnixFileMode ofFile)
    {
        Directory.CreateDirectory(At("store")).UnixFileMode = PrivateFile.OwnerOnlyDirectory | ofFolder;
        using var repository = new FolderRepository(At("store"));

        await repository.PutAsync("one", Stream.Null, Cancel);
        repository.CreateFolders("logs", "inner");

        Assert.Equal(PrivateFile.OwnerOnly | ofFile, File.GetUnixFileMode(At("store/one")));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory | ofFolder, File.GetUnixFileMode(At("store/logs/inner")));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Marked_repository_is_refused_until_it_has_its_mark_or_a_backup(bool getsMark)
    {
        Put("store/other.json");
        using var repository = new FolderRepository(At("store"), isMarked: true);
        await Assert.ThrowsAsync<IOException>(() => repository.ListAsync(withVersions: false, Cancel));
        await Assert.ThrowsAsync<IOException>(() => repository.PutAsync("one", Stream.Null, Cancel));
        await Assert.ThrowsAsync<IOException>(() => repository.DeleteAsync("other.json", Cancel));

        if (getsMark)
        {
            FolderRepository.Mark(At("store"));
        }
        else
        {
            Put("store/backup-one.json");
        }

        Assert.NotEmpty(await repository.ListAsync(withVersions: false, Cancel));
    }

    [Fact]
    public async Task Failed_upload_keeps_the_earlier_content_and_leaves_no_draft()
    {
        Put("store/one", "earlier");
        using var repository = new FolderRepository(At("store"));
        using var content = new MemoryStream([1]);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => repository.PutAsync("one", content, new CancellationToken(canceled: true)));

        Assert.Equal(("one", "earlier"), (Names("store"), Text("store/one")));
    }

    [Fact]
    public void Sign_replaces_the_earlier_one_and_creates_no_repository()
    {
        using var repository = new FolderRepository(At("store"));
        repository.LeaveSign("first");
        Assert.False(Has("store"));
        Put("store/one");

        repository.LeaveSign("first");
        repository.LeaveSign("second");

        Assert.Equal((false, true), (repository.HasSign("first"), repository.HasSign("second")));
    }

    [Fact]
    public async Task Listing_has_the_date_of_each_file_and_an_upload_removes_all_old_drafts()
    {
        File.SetLastWriteTimeUtc(Put("store/one", "a"), Now.UtcDateTime);
        Array.ForEach(["a", "b"], name => File.SetLastWriteTimeUtc(Put($"store/{name}.storing"), DateTime.UtcNow.AddHours(-49)));
        using var repository = new FolderRepository(At("store"));

        Assert.Equal(Now, Assert.Single(await repository.ListAsync(withVersions: false, Cancel)).Written);

        await repository.PutAsync("two", Stream.Null, Cancel);
        Assert.Equal("one two", Names("store"));
    }

    [Fact]
    public void Unmounted_repository_gets_no_folders()
    {
        using var repository = new FolderRepository(Directory.CreateDirectory(At("store")).FullName, isMarked: true);

        Assert.Throws<IOException>(() => repository.CreateFolders("logs"));
        Assert.Equal("", Names("store"));
    }
}
