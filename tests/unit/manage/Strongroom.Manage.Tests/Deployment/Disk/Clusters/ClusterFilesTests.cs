using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clusters;

public sealed class ClusterFilesTests : EmptyDeployment
{
    [Fact]
    public void Write_gives_each_certificate_its_file_and_skips_missing_ones()
    {
        var files = ClusterFiles.Write(At("out"), "c", new("csr", "hsm\n", "owner", "maker", "cluster", "anchor"));

        Assert.Equal(
            [
                "c_ClusterCsr.csr csr\n",
                "c_HsmCertificate.crt hsm\n",
                "c_OwnerHardwareCertificate.crt owner\n",
                "c_ManufacturerHardwareCertificate.crt maker\n",
                "c_CustomerHsmCertificate.crt cluster\n",
            ],
            files.Select(file => $"{Path.GetFileName(file)} {Text(file)}")
        );
        Assert.All(files, file => Assert.Equal(PrivateFile.Everyone, File.GetUnixFileMode(file)));
        Assert.Equal("cluster\n", ClusterFiles.ReadCustomerHsmCertificate(At("out"), "c"));
        Assert.Equal(At("new/c_ClusterCsr.csr"), Assert.Single(ClusterFiles.Write(At("new"), "c", new("csr", "", "", "", "", ""))));
    }
}
