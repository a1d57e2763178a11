using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class ServerFoldersTests : EmptyDeployment
{
    [Fact]
    public void MoveAside_keeps_the_folders_and_the_anchor_beside_earlier_ones()
    {
        var folders = new ServerFolders(Layout);
        Put("endpoint/endpoint.json");
        Put("kms/kms.json");
        Put("kms-anchor");
        var earlier = Directory.CreateDirectory(At($"before-restore-{Now.ToUnixTimeSeconds()}")).FullName;

        var aside = folders.MoveAside(folders.List(), new TestClock(Now));

        Assert.NotEqual(earlier, aside);
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(aside));
        Assert.Equal("endpoint kms kms-anchor", Names(aside));
        Assert.Empty(folders.List());
    }

    [Fact]
    public void Backup_gets_the_needed_files_and_notices_a_late_anchor()
    {
        var folders = new ServerFolders(Layout);
        Put("client/endpoint-ca.crt");
        Put("kms/root.key");
        var needless = Put("kms/identity.sealed");
        var listed = folders.FindForBackup(file => file == needless).ToArray();
        Assert.Equal(["client/endpoint-ca.crt", "kms/root.key"], listed.Select(file => file.Name));
        Assert.False(folders.HasLateFile(listed));

        Put("kms/records/anchor");

        Assert.True(folders.HasLateFile(listed));
        Assert.False(folders.HasLateFile([.. folders.FindForBackup(_ => false)]));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void Copy_of_the_records_fits_into_a_backup_up_to_its_limit(int excess, bool isTooLarge)
    {
        using (var copy = File.Create(At("copy")))
        {
            copy.SetLength((2 << 20) + excess);
        }

        Assert.Equal(isTooLarge, ServerFolders.IsTooLarge(At("copy")));
    }

    [Theory]
    [InlineData(0, false, true)]
    [InlineData(1, false, false)]
    [InlineData(1, true, true)]
    public void Local_records_count_as_a_setting_unless_the_KMS_has_them_all(int revision, bool waits, bool counts)
    {
        var change = QueuedChange.Of(RecordSet.Empty, [new("folder/name", [1])]);
        var copy = LocalRecords.Empty with { Revision = revision, Committed = RecordSet.Empty.Apply([new("folder/other", [2])]) };
        new EndpointFiles(Layout).Records.Update(_ => waits ? copy with { Queue = [change] } : copy);
        File.SetLastWriteTimeUtc(At("endpoint/records.sealed"), Now.UtcDateTime);

        var dates = new ServerFolders(Layout).ReadDatesOfSettings().ToList();

        Assert.Equal(counts, dates.Contains(Now.UtcDateTime));
        Assert.Contains(File.GetLastWriteTimeUtc(At("endpoint/root.key")), dates);
    }

    [Fact]
    public void Each_date_is_that_of_its_own_file()
    {
        var (folders, time) = (new ServerFolders(Layout), Now.UtcDateTime);
        Assert.False(folders.HasKms);
        File.SetLastWriteTimeUtc(Put("servers.sock"), time.AddDays(1));
        File.SetLastWriteTimeUtc(Put("kms/kms.json"), time.AddDays(2));
        File.SetLastWriteTimeUtc(Put("kms/records/anchor"), time.AddDays(3));

        Assert.True(folders.HasKms);
        Assert.Equal(time.AddDays(1), folders.Started);
        Assert.Equal(time.AddDays(2), folders.KmsConfigured);
        Assert.Equal(time.AddDays(3), folders.AnchorWritten);
    }

    [Fact]
    public void Backup_gets_the_list_of_records_that_were_set_aside_and_notices_a_late_identity()
    {
        var folders = new ServerFolders(Layout);
        Put("kms/records/anchor");
        Put("kms/records/set-aside");
        var listed = folders.FindForBackup(_ => false).ToArray();
        Assert.Equal(["kms/records/anchor", "kms/records/set-aside"], listed.Select(file => file.Name));

        Put("kms/first-identity.sealed");

        Assert.True(folders.HasLateFile(listed));
    }

    [Fact]
    public void MoveAside_moves_only_the_named_folders_when_there_is_no_anchor()
    {
        var folders = new ServerFolders(Layout);
        Array.ForEach(["endpoint", "vault", "kms"], server => Put($"{server}/file"));

        var aside = folders.MoveAside(["vault"], new TestClock(Now));

        Assert.Equal((At($"before-restore-{Now.ToUnixTimeSeconds()}"), "vault"), (aside, Names(aside)));
        Assert.Equal("kms endpoint", string.Join(' ', folders.List()));
    }
}
