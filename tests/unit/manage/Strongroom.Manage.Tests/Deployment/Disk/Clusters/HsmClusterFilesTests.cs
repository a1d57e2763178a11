using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clusters;

public sealed class HsmClusterFilesTests : EmptyDeployment
{
    [Fact]
    public void Repository_counts_as_read_only_since_the_start_and_without_a_warning()
    {
        var files = new HsmClusterFiles(Layout, First.Id);
        var socket = Put(Layout.ControlSocket(First.Id));
        File.SetLastWriteTimeUtc(socket, DateTime.UtcNow.AddDays(1));
        files.WriteUnknownHsms(["backup", HsmB]);
        Assert.False(files.HasReadRepository);
        File.SetLastWriteTimeUtc(socket, DateTime.UtcNow.AddDays(-1));
        Assert.True(files.HasReadRepository);
        Assert.Equal(["backup", HsmB], files.ReadUnknownHsms());
        files.WriteBackupWarning("");
        Assert.True(files.HasReadRepository);

        files.WriteBackupWarning("older");
        Assert.False(files.HasReadRepository);
        files.DeleteBackupWarning();

        Assert.Null(files.ReadBackupWarning());
        Assert.Empty(files.ReadUnknownHsms());
    }

    [Fact]
    public void Each_fact_comes_from_its_own_file()
    {
        var files = new HsmClusterFiles(Layout, First.Id);
        Assert.False(files.HasFolder || files.ReplacesLostSite || files.ReadReachedEpoch().HasValue);
        string[] names = ["cluster.crt", "owner-hardware.crt", "customerCA.crt", "cluster.csr"];
        Array.ForEach(names, name => Put($"hsms/{HsmA}/{name}", name));
        var members = Put($"hsms/{HsmA}/etcd-members.json");

        files.MarkReplacesLostSite();
        files.WriteReachedEpoch(7);
        files.ForgetEtcdMembers();

        Assert.Equal(string.Join(' ', names), $"{files.ReadCertificate()} {files.ReadIdentity()} {files.ReadTrustAnchor()} {files.ReadRequest()}");
        Assert.Equal((true, true, 7UL, false), (files.HasFolder, files.ReplacesLostSite, files.ReadReachedEpoch() ?? 0, Has(members)));
    }
}
