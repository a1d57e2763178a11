using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Settings;

public sealed class RepositoryChangeTests : IAsyncDisposable
{
    private const string Region = "xx-central-1";

    private readonly ScriptedHsms _hsms = new();

    private RegionFiles Regions => new(_hsms.Layout);

    [Fact]
    public async Task Change_waits_for_the_end_of_a_move_and_keeps_an_existing_key()
    {
        Assert.Null(new RepositoryChange(_hsms.Layout).FindApprovingCluster());
        _hsms.Add();
        File.WriteAllText(_hsms.Folder.PathOf("key"), new string('b', 64));
        _hsms.Store(RecordSet.Empty.Apply([new RecordWrite($"jobs/{JobNames.Repository}", "{}"u8.ToArray())]));
        Assert.Contains("is still open", (await Assert.ThrowsAsync<RefusalException>(() => ChangeAsync("key"))).Message);

        _hsms.Store(RecordSet.Empty.Apply([new RecordWrite($"jobs/{JobNames.Repository}", """{"is_done":true}"""u8.ToArray())]));
        Assert.StartsWith("There is no folder", (await Assert.ThrowsAsync<RefusalException>(() => ChangeAsync("missing/key"))).Message);
        Assert.Null(Regions.Read(Region));

        await ChangeAsync("key");
        Assert.Equal(new string('b', 64), Regions.ReadKeyText(Region));
        Assert.Equal(MachineFolder.ClusterName, new RepositoryChange(_hsms.Layout).FindApprovingCluster());
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("first repository", false)]
    [InlineData("no quorum", false)]
    [InlineData("serves", false)]
    [InlineData("restored", false)]
    public async Task Stopped_cluster_with_a_quorum_keeps_its_repository(string exception, bool isRefused)
    {
        var hsm = _hsms.Add();
        var entry = new ClusterEntry(MachineFolder.ClusterName, "111122223333", Region, "hsm2m.medium", "NON_FIPS", default) { IsDeployed = true };
        new ApiRecordFile(_hsms.Layout).Write(ApiRecord.Empty.With(entry with { HasQuorum = exception != "no quorum" }));
        if (exception != "first repository")
        {
            Regions.Replace(Region, new(1, Directory.CreateDirectory(_hsms.Folder.PathOf("former")).FullName), new string('a', 64));
        }

        if (exception != "serves")
        {
            hsm.Stop();
        }

        if (exception == "restored")
        {
            new SharedSettings(_hsms.Layout).PrepareRestore(MachineFolder.ClusterName, isTrial: false);
        }

        var failure = await Record.ExceptionAsync(() => ChangeAsync("key"));

        Assert.Equal(isRefused ? "Admins must approve another backup repository" : null, failure?.Message.Split(',')[0]);
        Assert.Equal(_hsms.Folder.PathOf(isRefused ? "former" : "next"), Regions.Read(Region)!.Store);
    }

    [Fact]
    public async Task Return_to_a_former_repository_withdraws_its_move_notice()
    {
        _hsms.Add();
        var folder = Directory.CreateDirectory(_hsms.Folder.PathOf("next")).FullName;
        var notice = Path.Combine(folder, $"{MachineFolder.ClusterName}.moved");
        File.WriteAllText(notice, "elsewhere");

        await ChangeAsync("key");

        Assert.False(File.Exists(notice));
    }

    public ValueTask DisposeAsync() => _hsms.DisposeAsync();

    private Task ChangeAsync(string keyFile) =>
        new RepositoryChange(_hsms.Layout).RunAsync(
            Region,
            new(1, Directory.CreateDirectory(_hsms.Folder.PathOf("next")).FullName),
            _hsms.Folder.PathOf(keyFile),
            TestContext.Current.CancellationToken
        );
}
