using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class BackupFileTests : EmptyDeployment
{
    [Theory]
    [InlineData("1", false, false)]
    [InlineData("2", false, true)]
    [InlineData("3", true, false)]
    public void Read_returns_the_facts_of_the_first_line(string form, bool hasKms, bool lacksKms)
    {
        var file = Put("one.backup", $"strongroom-backup {form} {ClusterA} {HsmA} FIPS file 2030-01-01T00:00:00Z\nrest");

        Assert.Equal(
            new BackupFile(ClusterA, HsmA, "FIPS", "file")
            {
                HasKms = hasKms,
                LacksKms = lacksKms,
                Made = Now,
            },
            BackupFile.Read(file)
        );
    }

    [Theory]
    [InlineData("strongroom-backup 4", "time\n")]
    [InlineData("other 1", "time\n")]
    [InlineData("strongroom-backup 1", "time")]
    [InlineData("strongroom-backup 1", "time more\n")]
    public void Read_refuses_other_files(string start, string end)
    {
        var file = Put("one.backup", $"{start} {ClusterA} {HsmA} FIPS file {end}");

        Refused("is not a backup", () => BackupFile.Read(file));
        Assert.Null(BackupFile.ReadOrNull(file));
    }

    [Fact]
    public void Download_is_private_and_replaces_an_earlier_one()
    {
        Refused("can't be read", () => BackupFile.Read(At("new")));

        BackupFile.Create(At("new")).Dispose();
        BackupFile.Create(Put("earlier", "content")).Dispose();

        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(At("new")));
        Assert.Equal("", Text("earlier"));
    }

    [Theory]
    [InlineData("../cluster", HsmA, "is not a cluster id")]
    [InlineData(ClusterA, "../hsm", "is not an HSM id")]
    public void Read_refuses_an_invalid_id(string cluster, string hsm, string reason) =>
        Refused(reason, () => BackupFile.Read(Put("one", $"strongroom-backup 1 {cluster} {hsm} FIPS file time\n")));

    [Fact]
    public void Read_refuses_a_folder_but_accepts_an_invalid_time()
    {
        Refused("can't be read", () => BackupFile.Read(Layout.Root));
        Assert.Null(BackupFile.Read(Put("one", $"strongroom-backup 1 {ClusterA} {HsmA} FIPS file time\n")).Made);
    }
}
