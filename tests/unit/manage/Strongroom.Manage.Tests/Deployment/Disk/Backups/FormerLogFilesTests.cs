using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class FormerLogFilesTests : EmptyDeployment
{
    [Theory]
    [InlineData(false, true, "new")]
    [InlineData(true, true, "old")]
    [InlineData(false, false, "old")]
    public void Logs_of_a_renamed_folder_are_read_at_its_new_place_with_the_former_key(bool oldExists, bool newHasLogs, string place)
    {
        var key = new string('a', 64);
        Put(oldExists ? "old/file" : "other/file");
        Put(newHasLogs ? "new/logs/file" : "new/file");
        var leftover = Put("regions/r/former-logs-left/region.key", "of an interrupted run");
        Assert.Empty(FormerLogFiles.ListComplete(Layout, "r"));

        FormerLogFiles.Add(Layout, "r", (new RegionRecord(1, At("old")), key), (new RegionRecord(1, At("new")), new string('b', 64)));

        var files = Assert.Single(FormerLogFiles.ListComplete(Layout, "r"));
        Assert.Equal((At(place), key + "\n"), (files.Read().Record.Store, Text(leftover)));
        Put(leftover, "damaged");
        Assert.Null(files.TryReadKey());
    }

    [Fact]
    public void Bucket_of_the_same_name_on_another_server_is_another_place_and_each_change_is_kept()
    {
        var key = new string('a', 64);
        var first = new RegionRecord(1, "s3://bucket") { S3Endpoint = "https://first.invalid" };
        var second = first with { S3Endpoint = "https://second.invalid" };
        Put("regions/r/region.json");
        Put("folder/logs/file");

        FormerLogFiles.Add(Layout, "r", (first, key), (second, key));
        FormerLogFiles.Add(Layout, "r", (second, key), (new RegionRecord(1, At("folder")), key));

        var kept = FormerLogFiles.ListComplete(Layout, "r").Select(files => files.Read().Record).OrderBy(record => record.S3Endpoint, StringComparer.Ordinal);
        Assert.Equal(new[] { first, second }, kept.ToArray());
    }

    [Fact]
    public void Renamed_folder_needs_a_copy_only_for_a_new_key_and_the_key_is_private_until_it_is_deleted()
    {
        var (former, next) = (new RegionRecord(1, At("old")), new RegionRecord(1, At("new")));
        var key = new string('a', 64);
        Put("regions/r/region.json");
        Put("new/logs/file");
        FormerLogFiles.Add(Layout, "r", (former, key), (next, key));
        Assert.Empty(FormerLogFiles.ListComplete(Layout, "r"));

        FormerLogFiles.Add(Layout, "r", (former, key), (next, new string('b', 64)));

        var files = Assert.Single(FormerLogFiles.ListComplete(Layout, "r"));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(files.Folder));
        files.Delete();
        Assert.Null(files.TryReadKey());
    }
}
