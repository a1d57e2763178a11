using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Settings;

/// <summary>Which settings each kind of update merges, and with which cluster's store.</summary>
public sealed class SettingScopeTests : IAsyncDisposable
{
    private const string First = MachineFolder.ClusterName;
    private const string Second = "cluster-zzzzzzzzzzz";

    private readonly ScriptedHsms _hsms = new();
    private readonly ScriptedHsmSocket _first;

    public SettingScopeTests() => _first = _hsms.Add();

    private SharedSettings Settings => new(_hsms.Layout);

    private KmsFiles Kms => new(_hsms.Layout);

    private string Rules => Path.Combine(_hsms.Layout.Root, "key-rules.json");

    [Theory]
    [InlineData("all", "hsm region rules trail")]
    [InlineData("trial", "rules trail")]
    [InlineData("hsms", "hsm")]
    [InlineData("repositories", "region")]
    [InlineData("commits", "")]
    public void Update_writes_only_the_settings_of_its_kind(string kind, string written)
    {
        AddKms(First);
        _hsms.Store(AllSettings());
        if (kind == "trial")
        {
            Settings.PrepareRestore(First, isTrial: true);
        }

        Action update = kind switch
        {
            "hsms" => () => Settings.UpdateHsms(First),
            "repositories" => Settings.InheritRepositories,
            "commits" => Settings.CommitEdits,
            _ => () => Assert.Empty(Settings.Update(withKms: false).Failures),
        };
        update();

        Assert.Equal(written, ListWritten(_first));
    }

    [Theory]
    [InlineData(null, false, First)]
    [InlineData(Second, false, Second)]
    [InlineData(First, true, Second)]
    [InlineData("not valid", false, First)]
    public void Main_cluster_is_the_shared_one_or_that_of_the_KMS_or_the_oldest(string? ofKms, bool isShared, string main)
    {
        var second = AddSecondCluster();
        if (ofKms is not null)
        {
            AddKms(ofKms);
        }

        if (isShared)
        {
            HsmPlace.Keep(_hsms.Layout.Hsm(second.Deployed.Id), [new(ScriptedHsms.Remote, "127.0.0.9", 2223, "b")]);
        }

        Assert.Equal(main, Settings.FindMainCluster()?.Cluster);
    }

    [Fact]
    public void Cluster_without_a_joined_hsm_is_not_the_main_one()
    {
        AddSecondCluster();
        File.Delete(Path.Combine(_hsms.Layout.Hsm(_first.Deployed.Id), "cluster.sealed"));

        Assert.Equal(Second, Settings.FindMainCluster()?.Cluster);
    }

    [Fact]
    public void Further_cluster_gives_settings_only_to_its_own_hsms()
    {
        AddKms(First);
        var second = AddSecondCluster();
        var writes = RecordSet.Empty.WritesTo(AllSettings());
        WireSharedRecord[] records = [.. writes.Select(write => new WireSharedRecord(write.Path, write.Content))];
        second.On<ReadSharedRecordsRequest, ReadSharedRecordsReply>(_ => new("", 1, 0, records, false));
        var later = DateTimeOffset.UtcNow.AddHours(1);
        Assert.Empty(Settings.Check(later, cluster => cluster == First));
        var finding = Assert.Single(Settings.Check(later, cluster => cluster == Second));
        Assert.Equal("hsm/zeroizeAfterFailedUnseals", finding.Subject);
        Settings.PrepareRestore(Second, isTrial: false);

        Settings.Update(withKms: false);

        Assert.Equal("", ListWritten(_first));
        Assert.Equal("hsm", ListWritten(second));

        // Its other settings count as restored if it becomes the main cluster.
        Assert.True(new ClusterRecords(_hsms.Layout, Second).Files.IsRestored);
    }

    [Fact]
    public void Restore_of_a_cluster_ends_only_with_an_update_of_all_settings()
    {
        Settings.PrepareRestore(First, isTrial: false);

        Settings.UpdateHsms(First);
        Assert.True(Settings.IsRestoring(First));
        Assert.False(Settings.IsRestoring(Second));

        Settings.Update(withKms: false);
        Assert.False(Settings.IsRestoring(First));
    }

    [Fact]
    public void Idle_server_commits_an_edit_and_follows_other_machines()
    {
        var settings = new SharedSettings(_hsms.Layout) { Settled = new() };
        settings.Update(withKms: false);
        File.WriteAllText(Rules, "{}");
        settings.Update(withKms: false);
        Assert.Equal("{}", _hsms.Stored.Find(SharedValue.Kind, "key-rules.json")?.Json);

        settings.Update(withKms: false);
        _hsms.AddRemote();
        _hsms.Store(_hsms.Stored.With(SharedValue.Kind, new SharedValue("hsm/zeroizeAfterFailedUnseals", "5", 1)));
        settings.Update(withKms: false);
        Assert.Equal("hsm rules", ListWritten(_first));
    }

    [Fact]
    public void List_of_seeded_keys_is_committed_for_a_backup()
    {
        File.WriteAllText(SeededKeysFile.PathIn(_hsms.Layout), "one\ntwo\n");

        Settings.CommitEdits();

        Assert.Equal("""["one","two"]""", _hsms.Stored.Find(SharedValue.Kind, "seeded-hsm-keys")?.Json);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Seeded_keys_of_another_machine_or_a_backup_are_findings_until_they_are_removed(bool isRestored)
    {
        _hsms.Store(RecordSet.Empty.With(SharedValue.Kind, new SharedValue("seeded-hsm-keys", """["one"]""", 1)));
        if (isRestored)
        {
            Settings.PrepareRestore(First, isTrial: false);
        }

        Settings.Update(withKms: false);
        Assert.Equal("one", Assert.Single(KmsSeeding.FindSeededKeys(_hsms.Layout, null)).Subject);

        _hsms.Store(RecordSet.Empty.With(SharedValue.Kind, new SharedValue("seeded-hsm-keys", null, 2)));
        Settings.Update(withKms: false);
        Assert.Empty(KmsSeeding.FindSeededKeys(_hsms.Layout, null));
    }

    [Fact]
    public void Unreadable_records_of_the_KMS_are_a_failure_that_stops_nothing_else()
    {
        Directory.CreateDirectory(Path.Combine(new EndpointFiles(_hsms.Layout).Records.Folder, DeploymentRecords.FileName));

        Settings.Inherit(new KmsSetting(Kms, "quotas"));

        Assert.Contains(DeploymentRecords.FileName, Assert.Single(Settings.Update(withKms: true).Failures));
        Assert.Empty(Settings.Check(DateTimeOffset.UtcNow, _ => true));
    }

    public ValueTask DisposeAsync() => _hsms.DisposeAsync();

    private ScriptedHsmSocket AddSecondCluster()
    {
        _hsms.Folder.Save(_hsms.Cluster with { Cluster = Second });
        return _hsms.Add();
    }

    private void AddKms(string cluster)
    {
        Directory.CreateDirectory(Kms.Folder);
        Kms.Write(new(1, cluster, "a"));
    }

    private RecordSet AllSettings()
    {
        var store = _hsms.Folder.PathOf("repository");
        var repository = SharedValue.JsonOf(RepositorySetting.ValueOf(new(1, store), new string('a', 64)));
        SharedValue[] values =
        [
            new("hsm/zeroizeAfterFailedUnseals", "5", 1),
            new("regions/xx-central-1", repository, 1),
            new("regions/not-a-region", repository, 1),
            new("key-rules.json", "{}", 1),
            new("kms/trail_days", "500", 1),
        ];
        return values.Aggregate(RecordSet.Empty, (records, value) => records.With(SharedValue.Kind, value));
    }

    private string ListWritten(ScriptedHsmSocket hsm)
    {
        var ofHsm = SavedJson.ReadNode(_hsms.Layout.HsmSettings(hsm.Deployed.Id))!;
        string?[] names =
        [
            (int?)ofHsm["zeroizeAfterFailedUnseals"] == 5 ? "hsm" : null,
            .. new RegionFiles(_hsms.Layout).RegionsWithRepository.Select(region => region == "xx-central-1" ? "region" : region),
            File.Exists(Rules) ? "rules" : null,
            Kms.Read()?.TrailDays == 500 ? "trail" : null,
        ];
        return string.Join(' ', names.OfType<string>());
    }
}
