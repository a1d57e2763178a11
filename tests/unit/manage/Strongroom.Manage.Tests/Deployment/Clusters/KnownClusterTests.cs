using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Clusters;

public sealed class KnownClusterTests : EmptyDeployment
{
    [Fact]
    public void Find_needs_a_certificate_and_an_hsm_on_another_machine()
    {
        HsmRecord[] here = [First, Second];
        HsmPlace[] own = [new(HsmA, First.Address, 2223, "a"), new(HsmB, Second.Address, 2223, "b")];
        Put($"hsms/{HsmA}/cluster.crt", "of the first");
        Put($"hsms/{HsmB}/customerCA.crt", "anchor");
        HsmPlace.Keep(Layout.Hsm(First.Id), own);
        HsmPlace.Keep(Layout.Hsm(Second.Id), [.. own, new("hsm-ccccccccccc", "127.0.0.9", 2224, "c")]);
        Assert.Null(KnownCluster.Find(Layout, here));
        Assert.Equal("c", Assert.Single(KnownCluster.FindRemoteHsms(Layout, here)).Zone);

        Put($"hsms/{HsmB}/cluster.crt", "of the second");

        var known = KnownCluster.Find(Layout, here)!;
        Assert.Equal("127.0.0.9:2224", Assert.Single(known.EndPoints).ToString());
        Assert.Equal(("of the second", "anchor"), (known.Certificates.ClusterCertificate, known.Certificates.TrustAnchor));
    }
}
