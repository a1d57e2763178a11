using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clients;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clients;

public sealed class ClientFolderTests : EmptyDeployment
{
    [Theory]
    [InlineData("third", 1, true)]
    [InlineData("third", -1, false)]
    [InlineData("second\n", 1, false)]
    public void Lacks_is_true_only_for_a_newer_ca_that_is_not_listed(string pem, int days, bool lacks)
    {
        var folder = new ClientFolder(Layout);
        folder.WriteAuthority("first second");
        File.SetLastWriteTimeUtc(Put("new.crt", pem), DateTime.UtcNow.AddDays(days));

        Assert.Equal(lacks, folder.Lacks(At("new.crt")));
    }

    [Fact]
    public void ResetLearned_stores_the_configured_keys_and_addresses()
    {
        var folder = new ClientFolder(Layout);
        const string Facts = """{"cluster_key_sha256":"key","hsms":[1],"next_cluster_key_sha256":"next"}""";
        Put(ClientConfiguration.PathIn(Layout), $$"""{"clusters":[{"cluster_id":"{{ClusterA}}","label":"own",{{Facts[1..]}}]}""");

        folder.ResetLearned(ClusterA);

        Assert.Equal($"{{\"format\":1,\"configured\":{Facts},\"learned\":{Facts}}}\n", Text("client/learned.json"));
    }

    [Fact]
    public void Folder_belongs_to_its_cluster_until_that_is_deleted()
    {
        var folder = new ClientFolder(Layout);
        Put("env");
        Put(ClientConfiguration.PathIn(Layout), $$"""{"clusters":[{"cluster_id":"{{ClusterA}}","label":"own","learned_file":"{{folder.Learned}}"}]}""");
        folder.CopyAuthority(Put("anchor", "CA"));

        Assert.Equal((true, false), (folder.IsOf(Deployed), folder.IsOf(Deployed with { Cluster = ClusterB })));
        Assert.Equal(PrivateFile.Everyone, File.GetUnixFileMode(folder.Authority));
        Assert.Equal("CA", folder.FindAuthority());
        Assert.Null(folder.FindEndpointAuthority());
        Put("client/endpoint-ca.crt", "of the endpoint");
        Assert.Equal("of the endpoint", folder.FindEndpointAuthority());
        Assert.Equal("own", folder.FindLabel());
        Deploy();
        Assert.Null(folder.FindLabel());

        folder.DeleteCluster();

        Assert.False(folder.IsOf(Deployed) || Has("env"));
        Assert.Null(folder.ReadFacts(ClusterA));
    }
}
