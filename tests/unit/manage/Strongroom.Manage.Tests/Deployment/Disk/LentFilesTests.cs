using Strongroom.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class LentFilesTests : EmptyDeployment
{
    [Fact]
    public void Copy_follows_its_file_once_the_servers_have_a_user()
    {
        var lent = new LentFiles(Layout);
        var file = Put("own.crt", "first");
        var foreign = Put("foreign.key");
        lent.CreateFolderOnce(() => [file]);
        lent.CreateFolderOnce(() => [foreign]);
        lent.Refresh();
        Assert.Equal(file, lent.Find(file));
        Directory.CreateDirectory(Layout.Servers);

        lent.Refresh();
        var copy = lent.Find(file);
        Put(file, "second");
        Assert.Equal("first", Text(copy));
        Assert.Equal(foreign, lent.Find(foreign));
        lent.Refresh();
        Assert.Equal("second", Text(copy));
        File.Delete(file);
        lent.Refresh();
        Assert.False(Has(copy));
    }

    [Fact]
    public void Loan_ends_when_it_is_old_and_unused_or_taken_back()
    {
        var lent = new LentFiles(Layout);
        Directory.CreateDirectory(Layout.Servers);
        lent.CreateFolderOnce(() => []);
        string[] copies = [lent.Lend(Put("used")), lent.Lend(Put("unused")), lent.Lend(Put("taken"))];

        lent.TakeBack(At("taken"));
        lent.KeepOnly([], DateTime.UtcNow.AddDays(-1));
        Assert.Equal([true, true, false], copies.Select(Has));
        lent.KeepOnly([At("used")], DateTime.UtcNow.AddDays(1));
        Assert.Equal([true, false, false], copies.Select(Has));
        lent.Refresh();
        Assert.Equal([true, false, false], copies.Select(Has));
    }

    [Fact]
    public void Lend_makes_a_copy_only_when_the_servers_have_a_user()
    {
        var lent = new LentFiles(Layout);
        var file = Put("own.crt", new string('c', 1 << 20));
        Assert.Equal(file, lent.Lend(file));
        Assert.False(Has("lent"));

        lent.CreateFolderOnce(() => []);
        Assert.Equal(file, lent.Lend(file));
        Assert.Equal(file, lent.Find(file));

        Directory.CreateDirectory(Layout.Servers);
        lent.Refresh();
        Assert.NotEqual(file, lent.Find(file));
        Assert.Equal(Text(file), Text(lent.Find(file)));
    }

    [Fact]
    public void Move_ends_only_the_loans_of_moved_files()
    {
        var lent = new LentFiles(Layout);
        Directory.CreateDirectory(Layout.Servers);
        lent.CreateFolderOnce(() => []);
        string[] copies = [lent.Lend(Put("old")), lent.Lend(Put("staying"))];

        lent.Move(file => file == At("old") ? Put("new") : null);

        Assert.Equal([false, true], copies.Select(Has));
        Assert.NotEqual(At("new"), lent.Find(At("new")));
    }

    [Fact]
    public void Copy_is_private_and_is_written_only_for_new_readable_content()
    {
        var lent = new LentFiles(Layout);
        var file = Put("own.key", "key");
        Directory.CreateDirectory(Layout.Servers);
        lent.Refresh();
        Assert.Equal(file, lent.Lend(file));
        lent.CreateFolderOnce(() => []);
        var copy = lent.Lend(file);
        File.SetLastWriteTimeUtc(copy, Now.UtcDateTime);

        lent.Refresh();

        Assert.Equal(Now.UtcDateTime, File.GetLastWriteTimeUtc(copy));
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(copy));
        File.Delete(file);
        Directory.CreateDirectory(file);
        lent.Refresh();
        Assert.Equal(file, lent.Find(file));
    }

    [Fact]
    public void Begin_has_the_lock_and_starts_again_after_a_failure()
    {
        var lent = new LentFiles(Layout);
        var file = Put("own.crt");
        Directory.CreateDirectory(Layout.Servers);
        Assert.Throws<IOException>(() => lent.CreateFolderOnce(() => throw new IOException()));

        lent.CreateFolderOnce(() =>
        {
            Assert.Null(ChangeLock.TryOpenExclusively(At("lent.lock")));
            return [file];
        });

        lent.Refresh();
        Assert.NotEqual(file, lent.Find(file));
    }
}
