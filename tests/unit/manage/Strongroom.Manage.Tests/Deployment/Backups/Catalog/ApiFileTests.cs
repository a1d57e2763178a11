using System.Text.Json.Nodes;
using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Manage.Tests.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Backups.Catalog;

public sealed class ApiFileTests : IAsyncDisposable
{
    private const string Cluster = MachineFolder.ClusterName;

    private static readonly ClusterEntry Deployed = BackupSite.Owner with { Cluster = Cluster, IsDeployed = true, Sharing = new() };
    private static readonly RecordSet Quorum = RecordSet.Empty.Apply([new RecordWrite("cluster/quorum", "{}"u8.ToArray())]);

    private readonly ScriptedHsms _site = new();
    private readonly ScriptedHsmSocket _hsm;
    private readonly ApiFile _api;

    public ApiFileTests()
    {
        _hsm = _site.Add();
        _api = ApiFile.Open(_site.Layout);
        _api.Change(record => record.With(Deployed));
    }

    private ClusterEntry Saved => ApiFile.ReadFrom(_site.Layout).Clusters[0];

    public ValueTask DisposeAsync()
    {
        _api.Dispose();
        return _site.DisposeAsync();
    }

    [Fact]
    public void Quorum_is_remembered_from_the_last_answer_of_the_HSM()
    {
        _site.Store(Quorum);
        Assert.Empty(_api.FollowSettings());
        Assert.True(Saved.HasQuorum);

        _site.Store(RecordSet.Empty);
        _api.FollowSettings();
        Assert.False(Saved.HasQuorum);

        _site.Store(Quorum);
        _api.FollowSettings();
        _hsm.Stop();
        _api.FollowSettings();
        Assert.True(Saved.HasQuorum);
    }

    [Fact]
    public void Stopped_HSM_is_no_way_around_a_quorum()
    {
        _hsm.Stop();
        _api.PermitDeletion(Cluster, "a backup");
        Retain(30);
        Assert.Equal((30, true), (Saved.RetentionDays, Saved.Sharing?.IsChanged == true));
        _api.Change(record => record.With(Saved with { HasQuorum = true }));

        var refusal = Assert.Throws<RefusalException>(() => Retain(7));

        Assert.Contains("has a quorum", refusal.Message, StringComparison.Ordinal);
        Assert.Equal((Problem.NotCommitted, 30), (refusal.Problem, Saved.RetentionDays));
        Assert.Throws<RefusalException>(() => _api.PermitDeletion(Cluster, "a backup"));
    }

    [Theory]
    [InlineData(true, "a backup")]
    [InlineData(false, null)]
    public void Deletion_needs_a_permission_as_soon_as_the_HSM_has_a_quorum(bool hasQuorum, string? subject)
    {
        _site.Store(hasQuorum ? Quorum : RecordSet.Empty);

        _api.PermitDeletion(Cluster, "a backup");

        Assert.Equal(subject, _site.Stored.ContentOf("deletions/newest") is { } content ? (string?)JsonNode.Parse(content)!["subject"] : null);
    }

    [Theory]
    [InlineData(true, 90)]
    [InlineData(false, 7)]
    public void Shorter_retention_from_an_edited_file_is_undone_under_a_quorum(bool hasQuorum, int days)
    {
        _site.Store(hasQuorum ? Quorum : RecordSet.Empty);
        _api.Change(record => record.With(Deployed with { RetentionDays = 7, Sharing = null }));

        _api.ChangeSettings(Cluster, record => record);

        Assert.Equal(days, Saved.RetentionDays);
    }

    [Fact]
    public void Deleted_cluster_changes_only_here_and_follows_nothing()
    {
        _site.Store(Quorum);
        _api.Change(record => record.With(Deployed with { Deleted = BackupSite.Now }));

        Retain(7);

        Assert.Empty(_api.FollowSettings());
        Assert.Equal((7, false), (Saved.RetentionDays, Saved.HasQuorum));
        Assert.Same(Quorum, _site.Stored);
    }

    [Fact]
    public void Unchanged_record_is_not_written_and_a_second_writer_is_refused()
    {
        File.Delete(_site.Layout.ApiFile);

        _api.Change(record => record);

        Assert.False(File.Exists(_site.Layout.ApiFile));
        Assert.Throws<RefusalException>(() => ApiFile.Open(_site.Layout));
    }

    [Fact]
    public void Cluster_without_an_HSM_does_not_stop_the_others_from_following()
    {
        _api.Change(record => record with { Clusters = [Deployed with { Cluster = BackupSite.OtherCluster }, Deployed] });
        _site.Store(Quorum);

        _api.FollowSettings();

        Assert.Equal((false, true), (_api.Current.Clusters[0].HasQuorum, _api.Current.Clusters[1].HasQuorum));
    }

    [Fact]
    public void Change_that_cannot_be_written_is_not_shown()
    {
        var before = _api.Current;
        File.Delete(_site.Layout.ApiFile);
        Directory.CreateDirectory(_site.Layout.ApiFile);

        Assert.NotNull(Record.Exception(() => _api.Change(record => record with { Clusters = [] })));

        Assert.Same(before, _api.Current);
    }

    [Fact]
    public void Owner_is_shared_only_after_another_machine_has_joined()
    {
        _api.Change(record => record.With(Deployed with { IsAdopted = false }));
        Retain(30);
        Assert.Empty(_api.FollowSettings());

        _site.AddRemote();
        Assert.Equal(Cluster, Assert.Single(_api.FollowSettings()));

        _api.ChangeSettings(Cluster, record => record);
        Assert.Empty(_api.FollowSettings());
    }

    private void Retain(int days) => _api.ChangeSettings(Cluster, record => record.With(record.Clusters[0] with { RetentionDays = days }));
}
