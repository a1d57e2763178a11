using Strongroom.AdminCli.Backups;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Servers;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;

namespace Strongroom.AdminCli.Tests.Backups;

[Collection(typeof(AloneInProcess))]
public sealed class BackupRepositoryOptionsTests
{
    [Fact]
    public void Each_option_reaches_the_record()
    {
        using var folder = new TemporaryDirectory();
        File.WriteAllText(folder["ca"], SmallCa.Pem);
        var options = $"--s3-endpoint https://s3.test --s3-credentials /creds --s3-ca {folder["ca"]} --s3-kms-key key";

        var record = BackupRepositoryOptions.Parse(RealCommands.Root.Parse($"backup repository set r --region-key k {options}"), "s3://vault");

        var expected = new RegionRecord(1, "s3://vault")
        {
            S3Endpoint = "https://s3.test",
            Credentials = "/creds",
            S3Authorities = $"{SmallCa.Pem}\n",
            S3Encryption = "aws:kms",
            S3KmsKey = "key",
        };
        Assert.Equal(expected, record);
    }

    [Theory]
    [InlineData("vault/site", "--s3-credentials", "is a folder; S3's options")]
    [InlineData("vault/site", "--s3-endpoint", "is a folder; S3's options")]
    [InlineData("s3://vault", "--s3-region", "S3 asks for an access key.")]
    [InlineData(" ", "--s3-region", "is empty")]
    public void Location_is_called_a_missing_folder_only_when_it_is_meant_as_one(string location, string option, string cause)
    {
        var parsed = RealCommands.Parse("backup", "list", "--repository", location, option, "value");

        Assert.Contains(cause, Assert.Throws<RefusalException>(() => BackupRepositoryOptions.Find(parsed)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "3")]
    [InlineData(null, "3")]
    [InlineData(false, "no KMS")]
    public void Listed_backup_has_each_value_in_its_column(bool? hasKms, string kms)
    {
        var entry = new BackupEntry("backup-a", "account", "region", "cluster-a", "type", "mode", BackupState.Ready, DateTimeOffset.UnixEpoch.AddHours(13))
        {
            Position = new(1, 2, 3),
            HasKms = hasKms,
        };

        var row = StoredBackupCommands.RowOf(new ListedBackup("backup-a", new(1, entry, [1]), [], "damaged"));

        Assert.Equal($"backup-a|cluster-a|1970-01-01T13:00:00Z|1|2|{kms}|the region key||damaged", string.Join('|', row.Select(cell => cell.Text)));
    }
}
