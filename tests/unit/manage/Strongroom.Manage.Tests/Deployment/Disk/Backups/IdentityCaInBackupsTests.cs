using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class IdentityCaInBackupsTests : EmptyDeployment
{
    private IdentityCaInBackups InBackups => new(Layout, Deployed);

    [Fact]
    public void Backup_has_the_id_of_the_present_CA_and_a_restore_reads_it()
    {
        Deploy(First);
        Assert.Empty(InBackups.SaveForBackup());
        Assert.Null(InBackups.ReadRestored());
        Certify(1);
        Assert.Single(InBackups.SaveForBackup());
        Certify(2);

        var (name, file) = Assert.Single(InBackups.SaveForBackup());
        Put($"clusters/{ClusterA}/{name}", Text(file));

        Assert.Equal("02", InBackups.ReadRestored());
    }

    [Fact]
    public void Backup_goes_on_without_the_id_when_it_cannot_be_written()
    {
        Deploy(First);
        Certify(1);
        Put($"clusters/{ClusterA}/identity-ca/in-the-way");

        Assert.Empty(InBackups.SaveForBackup());
    }

    [Fact]
    public async Task Backup_has_the_id_only_beside_other_settings()
    {
        Deploy(First);
        Certify(1);
        Assert.Equal("", await ListFilesAsync());

        Put(Layout.HsmSettings(First.Id), """{"zeroizeAfterFailedUnseals":5}""");
        Assert.Equal("regions/hsm-settings.json regions/identity-ca", await ListFilesAsync());

        Task<string> ListFilesAsync() =>
            new KmsInBackups(Layout).WriteAsync(
                Deployed,
                withKms: false,
                "backup",
                parts => Task.FromResult(string.Join(' ', (parts?.Files ?? []).Select(file => file.Name))),
                Cancel
            );
    }

    [Fact]
    public async Task Manifest_has_the_id_of_the_CA_of_its_HSM()
    {
        Certify(1);
        PutBackup("one.backup", HsmA);
        var backup = Entry("backup-aaaaaaaaaaa", "xx-west-1") with { Hsm = HsmA };
        using var repository = new FolderRepository(Directory.CreateDirectory(At("store")).FullName);

        await RegionUpload.PutAsync(Layout, repository, new byte[32], backup, At("one.backup"), Cancel);

        Assert.Equal("01", BackupManifest.Parse(await File.ReadAllBytesAsync(At($"store/{backup.Backup}.json"), Cancel), backup.Backup).IdentityCa);
    }

    private void Certify(byte authority)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=hsm", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(new[] { authority }));
        using var certificate = request.CreateSelfSigned(Now, Now.AddDays(1));
        Put($"hsms/{HsmA}/owner-hardware.crt", certificate.ExportCertificatePem());
        Put($"hsms/{HsmA}/cluster.sealed");
    }
}
