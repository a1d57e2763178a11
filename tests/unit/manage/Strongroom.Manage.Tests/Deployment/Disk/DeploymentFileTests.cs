using Strongroom.Deployment;
using Strongroom.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class DeploymentFileTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    private Layout Layout => new(_folder.Path);

    [Fact]
    public void A_directory_without_the_file_is_an_empty_deployment() => Assert.Empty(DeploymentFile.Read(Layout).Clusters);

    [Fact]
    public void Concurrent_changes_are_all_kept()
    {
        Parallel.For(0, 40, _ =>
            DeploymentFile.Change(Layout, record =>
                record with
                {
                    Clusters = [.. record.Clusters, new DeployedCluster(ClusterId.New().Value, "FIPS", default)],
                }
            )
        );

        Assert.Equal(40, DeploymentFile.Read(Layout).Clusters.DistinctBy(cluster => cluster.Cluster).Count());
    }

    [Fact]
    public void Newer_format_is_refused_and_left_unchanged()
    {
        const string Newer = """{"format":2,"clusters":[],"hsms":[]}""";
        File.WriteAllText(Layout.DeploymentFile, Newer);

        Assert.Contains("format 2", Assert.Throws<RefusalException>(() => DeploymentFile.Change(Layout, record => record)).Message, StringComparison.Ordinal);
        Assert.Equal(Newer, File.ReadAllText(Layout.DeploymentFile));
    }

    [Theory]
    [InlineData("{")]
    [InlineData("null")]
    [InlineData("""{"format":1}""")]
    public void Incomplete_file_is_refused_and_named(string text)
    {
        File.WriteAllText(Layout.DeploymentFile, text);

        Assert.Contains(Layout.DeploymentFile, Assert.Throws<RefusalException>(() => DeploymentFile.Read(Layout)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hsm.log", false, true)]
    [InlineData("hsm.log", true, false)]
    [InlineData("hsm.json", false, false)]
    public void Missing_file_is_refused_when_an_hsm_has_run_outside_development_mode(string ofHsm, bool isDevelopment, bool isRefused)
    {
        Directory.CreateDirectory(_folder["hsms/one"]);
        Directory.CreateDirectory(_folder["hsms/never-started"]);
        File.WriteAllText(_folder[$"hsms/one/{ofHsm}"], "");
        File.WriteAllText(isDevelopment ? Layout.DevelopmentFile : _folder["other"], "");

        Assert.Equal(isRefused, Record.Exception(() => DeploymentFile.Read(Layout)) is RefusalException);
    }

    [Fact]
    public void Write_fault_is_reported_only_when_the_path_exists_and_cannot_be_written()
    {
        Assert.Null(DeploymentFile.FindWriteFault(new Layout(_folder["missing"])));
        Assert.Null(DeploymentFile.FindWriteFault(Layout));
        DeploymentFile.Change(Layout, record => record);
        Assert.Null(DeploymentFile.FindWriteFault(Layout));

        File.Delete(Layout.DeploymentFile);
        Directory.CreateDirectory(Layout.DeploymentFile);

        Assert.NotNull(DeploymentFile.FindWriteFault(Layout));
    }

    [Fact]
    public void Change_of_a_cluster_starts_from_its_stored_record_and_keeps_the_others()
    {
        DeployedCluster first = new("cluster-aaaaaaaaaaa", "FIPS", default);
        DeployedCluster second = new("cluster-bbbbbbbbbbb", "FIPS", default);
        DeploymentFile.Change(Layout, first, cluster => cluster);
        DeploymentFile.Change(Layout, second, cluster => cluster with { Mode = "NON" });

        var changed = DeploymentFile.Change(Layout, second, cluster => cluster with { Mode = cluster.Mode + "_FIPS" });

        Assert.Equal(second with { Mode = "NON_FIPS" }, changed);
        Assert.Equal([first, changed], DeploymentFile.Read(Layout).Clusters);
    }

    [Theory]
    [InlineData("""{"format":1,"clusters":[]}""", Problem.Other)]
    [InlineData("""{"format":1,"hsms":[]}""", Problem.Other)]
    [InlineData("""{"format":0,"clusters":[],"hsms":[]}""", Problem.Other)]
    [InlineData("""{"format":2}""", Problem.NewerFormat)]
    public void Read_tells_a_damaged_file_from_a_newer_one(string text, Problem problem)
    {
        File.WriteAllText(Layout.DeploymentFile, text);

        Assert.Equal(problem, Assert.Throws<RefusalException>(() => DeploymentFile.Read(Layout)).Problem);
    }

    [Fact]
    public void Oversized_file_is_refused_before_it_is_read()
    {
        using (var large = File.Create(Layout.DeploymentFile))
        {
            large.SetLength((16 << 20) + 1);
        }

        var refusal = Assert.Throws<RefusalException>(() => DeploymentFile.Read(Layout));

        Assert.Contains("is larger than", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Change_is_refused_when_its_lock_cannot_be_created()
    {
        var missing = new Layout(_folder["missing"]);

        var refusal = Assert.Throws<RefusalException>(() => DeploymentFile.Change(missing, record => record));

        Assert.Contains("strongroom.json.lock could not be locked", refusal.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();
}
