using System.IO.Pipelines;
using Strongroom.Deployment.Backups.Repositories;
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
        repository.WriteJobMarker("first");
        Assert.False(Has("store"));
        Put("store/one");

        repository.WriteJobMarker("first");
        repository.WriteJobMarker("second");

        Assert.Equal((false, true), (repository.HasJobMarker("first"), repository.HasJobMarker("second")));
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

    [Fact]
    public async Task Signs_and_uploads_keep_the_mark_the_logs_and_old_backups()
    {
        File.SetLastWriteTimeUtc(Put("store/old.backup"), DateTime.UnixEpoch);
        FolderRepository.Mark(At("store"));
        using var repository = new FolderRepository(At("store"));
        repository.CreateFolders("logs");

        repository.WriteJobMarker("one");
        await repository.PutAsync("two", Stream.Null, Cancel);

        Assert.Equal(".strongroom-job-one .strongroom-store logs old.backup two", Names("store"));
    }

    [Fact]
    public async Task Two_uploads_of_one_name_succeed_and_the_later_end_wins()
    {
        using var repository = new FolderRepository(Directory.CreateDirectory(At("store")).FullName);
        var pipe = new Pipe();
        await using var content = pipe.Reader.AsStream();
        var slow = repository.PutAsync("one", content, Cancel);

        await repository.PutAsync("one", Stream.Null, Cancel);
        await pipe.Writer.WriteAsync("slow"u8.ToArray(), Cancel);
        await pipe.Writer.CompleteAsync();
        await slow;

        Assert.Equal(("one", "slow"), (Names("store"), Text("store/one")));
    }

    // File.Delete reports a folder as a denied access, also to root.
    [Fact]
    public async Task Denied_deletion_is_reported_as_a_refusal_of_the_repository()
    {
        Put("store/one/file");
        using var repository = new FolderRepository(At("store"));

        var refusal = await Assert.ThrowsAsync<DeletionRefusedException>(() => repository.DeleteAsync("one", Cancel));

        Assert.Contains(At("store/one"), refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_new_folders_get_the_mode_of_the_repository_without_its_setgid_bit()
    {
        const UnixFileMode Shared = PrivateFile.OwnerOnlyDirectory | UnixFileMode.GroupWrite;
        Directory.CreateDirectory(At("store/logs")).UnixFileMode = PrivateFile.OwnerOnlyDirectory;
        File.SetUnixFileMode(At("store"), Shared | UnixFileMode.SetGroup);
        using var repository = new FolderRepository(At("store"));

        repository.CreateFolders("logs", "inner");

        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(At("store/logs")));
        Assert.Equal(Shared, File.GetUnixFileMode(At("store/logs/inner")));
    }
}
