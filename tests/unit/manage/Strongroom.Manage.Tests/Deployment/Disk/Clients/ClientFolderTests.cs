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

        Assert.Equal(lacks, folder.LacksAuthorityOf(At("new.crt")));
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
        Put(ClientConfiguration.PathIn(Layout), $$"""{"clusters":[{"cluster_id":"{{ClusterA}}","label":"own","learned_file":"{{folder.LearnedFile}}"}]}""");
        folder.CopyAuthority(Put("anchor", "CA"));

        Assert.Equal((true, false), (folder.HasEntryFor(Deployed), folder.HasEntryFor(Deployed with { Cluster = ClusterB })));
        Assert.Equal(PrivateFile.Everyone, File.GetUnixFileMode(folder.AuthorityFile));
        Assert.Equal("CA", folder.FindAuthority());
        Assert.Null(folder.FindEndpointAuthority());
        Put("client/endpoint-ca.crt", "of the endpoint");
        Assert.Equal("of the endpoint", folder.FindEndpointAuthority());
        Assert.Equal("own", folder.FindLabel());
        Deploy();
        Assert.Null(folder.FindLabel());

        folder.DeleteCluster();

        Assert.False(folder.HasEntryFor(Deployed) || Has("env"));
        Assert.Null(folder.ReadFacts(ClusterA));
    }

    [Fact]
    public void Damaged_folder_has_no_facts_and_lacks_no_CA()
    {
        var folder = new ClientFolder(Layout);
        Put(ClientConfiguration.PathIn(Layout), "{");

        Assert.Null(folder.ReadFacts(ClusterA));
        Assert.False(folder.LacksAuthorityOf(Put("new.crt", "CA")));
    }

    [Fact]
    public void Label_certificate_and_learned_key_are_those_of_the_connected_cluster()
    {
        var folder = new ClientFolder(Layout);
        Put(
            ClientConfiguration.PathIn(Layout),
            $$"""
            {"clusters":[
              {"cluster_id":"{{ClusterB}}","label":"other","cluster_key_sha256":"other"},
              {"cluster_id":"{{ClusterA}}","label":"own","cluster_key_sha256":"own",
               "learned_file":"{{folder.LearnedFile}}","client_cert_path":"{{Put("own.crt")}}"}
            ]}
            """
        );

        folder.ResetLearned(ClusterA);

        Assert.Equal("own", folder.FindLabel());
        Assert.Equal(At("own.crt"), folder.FindClientCertificate(ClusterA).Certificate);
        Assert.Contains("\"own\"", Text(folder.LearnedFile), StringComparison.Ordinal);
        Assert.True(File.GetUnixFileMode(folder.LearnedFile).HasFlag(PrivateFile.Everyone));
    }

    [Fact]
    public void New_CA_keeps_the_mode_that_the_operator_of_a_client_has_set()
    {
        var folder = new ClientFolder(Layout);
        Put("installed.json");
        File.SetUnixFileMode(Put(folder.AuthorityFile, "old"), PrivateFile.OwnerOnly);

        folder.WriteAuthority("new");

        Assert.Equal(("new", PrivateFile.OwnerOnly), (Text(folder.AuthorityFile), File.GetUnixFileMode(folder.AuthorityFile)));
    }
}
