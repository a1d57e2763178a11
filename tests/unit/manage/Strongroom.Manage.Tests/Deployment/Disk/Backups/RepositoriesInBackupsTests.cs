using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class RepositoriesInBackupsTests : EmptyDeployment
{
    [Fact]
    public void Install_sets_only_the_repositories_that_are_missing()
    {
        var restored = new RepositoriesInBackups(Layout, Deployed);
        Put("regions/kept/region.json", "present");
        foreach (var region in new[] { "own", "kept" })
        {
            Put($"arrival/regions/{region}/region.json", "record");
            Put($"arrival/regions/{region}/region.key", "key");
        }

        Put($"clusters/{ClusterA}/regions/outdated/region.json");

        restored.TakeFrom(At("arrival"));
        restored.Install();

        var home = $"regions/{EndpointRecord.DefaultRegion}";
        Assert.Equal(("record", "key"), (Text($"{home}/region.json"), Text($"{home}/region.key")));
        Assert.Equal("present", Text("regions/kept/region.json"));
        Assert.Equal("", Names($"clusters/{ClusterA}"));
        Assert.Equal(
            ["regions/own/region.key", "regions/own/region.json", "regions/kept/region.json"],
            restored.ListFilesForBackup().Select(file => file.Name)
        );
    }

    [Fact]
    public void Backup_has_twelve_regions_at_most_and_always_its_own()
    {
        foreach (var region in Enumerable.Range(10, 12).Select(number => $"a{number}").Append(EndpointRecord.DefaultRegion))
        {
            Put($"regions/{region}/region.json");
        }

        var files = new RepositoriesInBackups(Layout, Deployed).ListFilesForBackup().ToArray();

        Assert.Equal(12, files.Length);
        Assert.Equal(("regions/own/region.json", At($"regions/{EndpointRecord.DefaultRegion}/region.json")), (files[0].Name, files[0].Path));
    }

    [Fact]
    public void Install_continues_after_the_key_was_moved_and_keeps_the_names_of_other_regions()
    {
        var restored = new RepositoriesInBackups(Layout, Deployed);
        Put($"clusters/{ClusterA}/regions/other/region.json", "record");

        restored.TakeFrom(At("arrival"));
        restored.Install();

        Assert.Equal(("record", "backups region.json"), (Text("regions/other/region.json"), Names("regions/other")));
    }

    [Fact]
    public void Install_sets_each_missing_repository()
    {
        Array.ForEach(["a", "b", "c"], region => Put($"clusters/{ClusterA}/regions/{region}/region.json"));

        new RepositoriesInBackups(Layout, Deployed).Install();

        Assert.Equal("a b c", string.Join(' ', new RegionFiles(Layout).RegionsWithRepository));
    }

    [Fact]
    public void Own_repository_is_that_of_the_region_of_the_cluster()
    {
        var cluster = new ClusterEntry(ClusterA, "111122223333", "r", "hsm2m.medium", "FIPS", Now);
        new ApiRecordFile(Layout).Write(ApiRecord.Empty.With(cluster));
        Put($"clusters/{ClusterA}/regions/own/region.json");
        var restored = new RepositoriesInBackups(Layout, Deployed);

        restored.Install();

        var (name, path) = Assert.Single(restored.ListFilesForBackup());
        Assert.Equal(("regions/own/region.json", At("regions/r/region.json")), (name, path));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(Layout.RegionBackups("r")));
    }

    [Fact]
    public void Install_continues_after_a_region_that_has_a_repository()
    {
        Array.ForEach(["a", "b"], region => Put($"clusters/{ClusterA}/regions/{region}/region.json"));
        var listedFirst = Path.GetFileName(Directory.GetDirectories(At($"clusters/{ClusterA}/regions"))[0]);
        Put($"regions/{listedFirst}/region.json");

        new RepositoriesInBackups(Layout, Deployed).Install();

        Assert.Equal("a b", string.Join(' ', new RegionFiles(Layout).RegionsWithRepository));
    }

    [Fact]
    public void Install_can_be_repeated_after_the_key_could_not_be_moved()
    {
        Array.ForEach(["region.key", "region.json"], name => Put($"clusters/{ClusterA}/regions/a/{name}", name));
        var obstacle = Directory.CreateDirectory(At("regions/a/region.key"));
        var restored = new RepositoriesInBackups(Layout, Deployed);
        Assert.ThrowsAny<SystemException>(restored.Install);
        obstacle.Delete();

        restored.Install();

        Assert.Equal(("region.key", "region.json"), (Text("regions/a/region.key"), Text("regions/a/region.json")));
    }
}
