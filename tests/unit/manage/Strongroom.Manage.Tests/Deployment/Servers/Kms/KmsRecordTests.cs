using Strongroom.Deployment.Servers.Kms;

namespace Strongroom.Manage.Tests.Deployment.Servers.Kms;

public sealed class KmsRecordTests
{
    [Fact]
    public void WithFiles_replaces_each_file_that_is_named()
    {
        var bare = new KmsRecord(KmsRecord.CurrentFormat, "cluster", "server");

        Assert.Equal(bare, bare.WithFiles(file => $"/lent/{file}"));
        Assert.Equal(In("/lent/"), In("").WithFiles(file => $"/lent/{file}"));

        KmsRecord In(string folder) =>
            bare with
            {
                ProxyAuthorities = folder + "a",
                ProxyClientCertificate = folder + "b",
                ProxyClientKey = folder + "c",
                ClusterClientCertificate = folder + "d",
                ClusterClientKey = folder + "e",
                AttestationAuthorities = folder + "f",
            };
    }
}
