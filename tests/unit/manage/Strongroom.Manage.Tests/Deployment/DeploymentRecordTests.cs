using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment;

public sealed class DeploymentRecordTests : EmptyDeployment
{
    [Fact]
    public void Stored_members_are_read_and_a_missing_election_timeout_is_500_ms()
    {
        const string Stored = """
            {
              "format": 1,
              "clusters": [{
                "cluster": "cluster-aaaaaaaaaaa", "mode": "?", "created": "2030-01-01T00:00:00Z",
                "etcd": [{ "name": "etcd-a", "address": "127.0.0.4" }],
                "member": {
                  "name": "a", "address": "127.0.0.5", "store": "one",
                  "peers": "peers", "transfer": "machine join", "is_recovering": true
                }
              }],
              "hsms": [{
                "hsm": "hsm-aaaaaaaaaaa", "cluster": "cluster-aaaaaaaaaaa", "address": "127.0.0.2",
                "root_of_trust": "file", "zone": "a", "ceremony": "/media/roots"
              }]
            }
            """;
        Put("strongroom.json", Stored);

        var record = DeploymentFile.Read(Layout);

        var cluster = Assert.Single(record.Clusters);
        Assert.Equal((ClusterA, DeployedCluster.UnknownMode, Now), ($"{cluster.Id}", cluster.Mode, cluster.Created));
        Assert.Equal(new EtcdMember("etcd-a", "127.0.0.4"), Assert.Single(cluster.Etcd!));
        var member = new ManagedMember("a", "127.0.0.5", "one")
        {
            Peers = "peers",
            Transfer = "machine join",
            IsRecovering = true,
            ElectionTimeoutMs = 500,
        };
        Assert.Equal(member, cluster.Member);
        Assert.Equal(First with { Ceremony = "/media/roots" }, Assert.Single(record.Hsms));
    }
}
