using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class FormerRepositoryFilesTests : EmptyDeployment
{
    private FormerRepositoryFiles Former => new(Layout, "r");

    [Fact]
    public void Each_former_repository_has_its_own_list_of_originals()
    {
        Put("regions/r/region.json");
        var first = new RegionRecord(1, "s3://bucket") { S3Endpoint = "https://first.invalid" };
        Former.Add(first);
        Former.Add(first with { S3Endpoint = "https://second.invalid" });

        foreach (var file in Former.Pending)
        {
            var record = RegionFiles.ReadFile(file)!;
            Former.MarkCopied(file, record, [record == first ? "one" : "two"]);
        }

        var lists = Former.WithOriginals.Select(list => $"{list.Left.Store.S3Endpoint} {list.Left.Backups.Single()}");
        Assert.Equal(["https://first.invalid one", "https://second.invalid two"], lists.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("""{"backups":["one"]}""")]
    [InlineData("""{"store":{"format":1},"backups":["one"]}""")]
    [InlineData("""{"store":{"format":1,"store":"/backups"}}""")]
    public void Incomplete_list_of_originals_is_refused(string text)
    {
        var file = Put("regions/r/copied-1.json", text);

        Refused($"{file} can't be read", () => _ = Former.WithOriginals.ToArray());
    }

    [Fact]
    public void DeleteDownloads_keeps_the_settings_of_the_region()
    {
        Put("regions/r/region.key");
        Array.ForEach(["one", "two"], id => Put(Former.DownloadFileOf(Entry(id, "r"))));
        Assert.Equal("one.copying region.key two.copying", Names("regions/r"));

        Former.DeleteDownloads();

        Assert.Equal("region.key", Names("regions/r"));
    }
}
