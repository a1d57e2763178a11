using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.Manage.Tests.Deployment.Disk.Setup;

public sealed class CustomerFolderTests : EmptyDeployment
{
    private CustomerFolder Folder => new(Layout);

    [Fact]
    public void Password_is_private_and_read_without_its_line_end()
    {
        Folder.WritePassword("alice", "secret");

        Assert.Equal((true, false), (Folder.HasPassword("alice"), Folder.HasPassword("bob")));
        Assert.Equal("secret"u8.ToArray(), Folder.ReadPassword("alice"));
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(Folder.PasswordFile("alice")));
    }

    [Theory]
    [InlineData("cluster.crt", "cluster-ca.crt")]
    [InlineData("cluster-ca.crt", "cluster.crt")]
    public void Signed_certificate_is_read_only_when_both_files_exist(string first, string second)
    {
        Put($"customer/{first}", first);
        Assert.Null(Folder.ReadSignedCertificate());

        Put($"customer/{second}", second);
        var (certificate, authority) = Folder.ReadSignedCertificate()!.Value;

        Assert.Equal(("cluster.crt", "cluster-ca.crt"), (certificate.Trim(), authority.Trim()));
    }

    [Fact]
    public void Unfinished_mark_applies_only_to_its_cluster()
    {
        Folder.MarkUnfinished(Deployed);
        Assert.Equal((true, false), (Folder.IsUnfinished(Deployed), Folder.IsUnfinished(new(ClusterB, "FIPS", Now))));

        Folder.DeleteUnfinishedMark();
        Assert.False(Folder.IsUnfinished(Deployed));
    }

    [Fact]
    public void Copy_of_a_root_certificate_replaces_an_earlier_one()
    {
        Put("ceremony/owner-root.crt", "new");
        Put("customer/owner-root.crt", "old");

        Folder.CopyRootCertificate("owner");

        Assert.Equal("new", Text("customer/owner-root.crt"));
    }

    [Fact]
    public void Files_have_their_documented_names_and_everyone_can_read_the_request()
    {
        Put("ceremony/manufacturer-root.crt", "root");

        Folder.WriteRequest("request");
        Folder.WritePassword("alice", "secret");
        Folder.CopyRootCertificate("manufacturer");

        Assert.Equal("alice.password cluster.csr manufacturer-root.crt", Names("customer"));
        Assert.Equal("request", Text("customer/cluster.csr"));
        Assert.Equal(PrivateFile.Everyone, File.GetUnixFileMode(At("customer/cluster.csr")));
    }
}
