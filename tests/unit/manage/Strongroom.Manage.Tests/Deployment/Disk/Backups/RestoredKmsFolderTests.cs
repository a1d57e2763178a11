using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class RestoredKmsFolderTests : EmptyDeployment
{
    [Fact]
    public void Restored_kms_waits_until_its_folders_are_moved()
    {
        var folder = new RestoredKmsFolder(Layout);
        folder.Reserve(ClusterA, replacesKms: true);
        Assert.Null(folder.Cluster);
        Assert.False(folder.ReplacesKms);
        Put("restored-kms/kms/kms.json", "record");
        Assert.True(folder.ReplacesKms);
        folder.Reserve(ClusterA, replacesKms: false);
        Assert.False(folder.ReplacesKms);

        folder.BeginMove();
        folder.MoveServerFolders();
        Assert.Equal(ClusterA, folder.Cluster);
        Put("restored-kms/client/endpoint-ca.crt", "CA");
        folder.MoveAuthority();

        Assert.False(folder.IsUntouched);
        Assert.Equal(("record", "CA"), (Text("kms/kms.json"), Text("client/endpoint-ca.crt")));
        folder.Delete();
        Assert.False(folder.Exists);
    }

    [Fact]
    public void Waiting_folder_is_private_and_the_CA_is_moved_once_for_everybody()
    {
        var folder = new RestoredKmsFolder(Layout);
        folder.Reserve(ClusterA, replacesKms: false);
        Put("restored-kms/client/endpoint-ca.crt", "restored");

        folder.MoveAuthority();
        Assert.Equal(PrivateFile.Everyone, File.GetUnixFileMode(At("client/endpoint-ca.crt")));
        Put("client/endpoint-ca.crt", "renewed");
        folder.MoveAuthority();

        Assert.Equal("renewed", Text("client/endpoint-ca.crt"));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(At("restored-kms")));
    }

    [Fact]
    public void Folders_of_all_servers_are_moved()
    {
        string[] servers = ["kms", "vault", "kmip", "xks", "endpoint"];
        Array.ForEach(servers, server => Put($"restored-kms/{server}/file", server));

        new RestoredKmsFolder(Layout).MoveServerFolders();

        Assert.All(servers, server => Assert.Equal(server, Text($"{server}/file")));
    }

    [Fact]
    public void Folder_of_an_earlier_release_has_its_servers_but_names_no_cluster()
    {
        var folder = new RestoredKmsFolder(Layout);
        Assert.False(folder.HasArrived);
        Put("restored-kms/kms/kms.json");
        Put("vault/vault.json");

        Assert.Equal((true, true, false), (folder.Exists, folder.Has("kms"), folder.Has("vault")));
        Assert.Null(folder.Cluster);
    }
}
