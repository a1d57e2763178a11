using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Manage.Tests.Deployment.Disk.Servers;

public sealed class ShippedLogFoldersTests : EmptyDeployment
{
    [Fact]
    public void Only_the_named_growing_file_and_empty_sources_are_deleted()
    {
        var folders = new ShippedLogFolders(At("repository"), ClusterA);
        Assert.False(folders.HasRepository);
        var logs = $"repository/logs/{ClusterA}";
        Put($"{logs}/a/growing/piece");
        Put($"{logs}/b/growing/piece");
        Put($"{logs}/b/finished");

        foreach (var source in new[] { "a", "b", "missing" })
        {
            folders.DeletePiecesFolder(source, "growing");
            folders.DeleteIfEmpty(source);
        }

        Assert.Equal((true, "b", "finished"), (folders.HasRepository, Names(logs), Names($"{logs}/b")));
        Assert.InRange(folders.FreeBytes, 1, new DriveInfo(Layout.Root).TotalSize - 1);
    }
}
