using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Wire;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Restore;

public sealed class RestoredPartsTests : IDisposable
{
    private readonly BackupSite _site = new(hasRepository: false);
    private readonly BackupSite _lost = new();
    private readonly RestoredParts _parts;
    private readonly string _arrival;

    public RestoredPartsTests()
    {
        _site.Layout.Create();
        _site.List();
        var cluster = _site.Deploy();
        _parts = new(_site.Layout, cluster, _site, _site.Clock);
        _arrival = Directory.CreateDirectory(Path.Combine(new RepositoriesInBackups(_site.Layout, cluster).RestoreFolder, "regions", "own")).FullName;
        File.Copy(_lost.Regions.KeyFile(Region), Path.Combine(_arrival, "region.key"));
        File.Copy(_lost.Regions.RecordFile(Region), Path.Combine(_arrival, "region.json"));
    }

    public void Dispose()
    {
        _site.Dispose();
        _lost.Dispose();
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    [InlineData(false, true)]
    public async Task Only_a_real_restore_takes_the_repository(bool isReal, bool isFetched)
    {
        _lost.Put(Entry('a'));

        await (
            isFetched
                ? _parts.InstallRepositoriesAsync(isReal, Cancel, (_lost.Settings, Convert.ToHexStringLower(RegionKey)))
                : _parts.InstallRepositoriesAsync(isReal, Cancel)
        );

        Assert.Empty(_parts.Missing);
        Assert.False(Directory.Exists(_arrival));
        Assert.Equal(isReal ? _lost.Settings : null, _site.Regions.Read(Region));
        Assert.Equal((isReal, !isReal), (Says("its daily backups go to"), Says("stay on this machine")));
        Assert.Equal(isReal && !isFetched, Says("If this is only a drill"));
        Assert.False(Says("That was the repository"));
    }

    [Fact]
    public async Task Restore_from_a_copy_keeps_the_original_repository_and_warns()
    {
        _site.Put(Entry('a') with { NamedStore = _lost.Settings.Store });

        await _parts.InstallRepositoriesAsync(true, Cancel, (_site.Settings, null));

        Assert.Equal(_lost.Settings, _site.Regions.Read(Region));
        Assert.True(Says($"If {_site.Settings.Store} has replaced it"));
    }

    [Fact]
    public async Task Repository_that_is_gone_is_a_missing_part()
    {
        Directory.Delete(_lost.Settings.Store);

        await _parts.InstallRepositoriesAsync(true, Cancel);

        Assert.Contains("don't arrive there yet", Assert.Single(_parts.Missing).Message, StringComparison.Ordinal);
        Assert.Contains("backup repository set", _parts.Missing[0].Remedy, StringComparison.Ordinal);
        Assert.False(Says("its daily backups go to"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Replaced_region_key_is_a_missing_part_unless_it_is_given(bool isGiven)
    {
        _lost.Put(Entry('a'), key: OtherKey);

        await _parts.InstallRepositoriesAsync(true, Cancel, (_lost.Settings, isGiven ? Convert.ToHexStringLower(OtherKey) : null));

        Assert.Equal(isGiven ? 0 : 1, _parts.Missing.Count);
        Assert.Equal(isGiven ? OtherKey : RegionKey, _site.Regions.ReadKey(Region));
    }

    [Theory]
    [InlineData(null, null, "first restored without it")]
    [InlineData(null, OtherCluster, "first restored without it")]
    [InlineData(null, Cluster, null)]
    [InlineData(OtherCluster, null, "waits in")]
    [InlineData(Cluster, OtherCluster, "has its own KMS")]
    public async Task KMS_that_is_not_installed_is_a_missing_part(string? waiting, string? present, string? cause)
    {
        if (waiting is not null)
        {
            LetKmsWait(waiting);
        }

        if (present is not null)
        {
            CreateKms(present);
        }

        await _parts.InstallKmsAsync(null, replacesEndpoint: false, Cancel);

        Assert.Equal(cause is null ? 0 : 1, _parts.Missing.Count);
        Assert.Contains(cause ?? "", string.Concat(_parts.Missing.Select(part => part.Message)), StringComparison.Ordinal);
        Assert.Equal(waiting, new RestoredKmsFolder(_site.Layout).Cluster);
    }

    [Fact]
    public async Task Replacing_the_endpoint_succeeds_without_a_waiting_KMS_only_when_one_is_in_use()
    {
        Assert.StartsWith("No restored KMS", (await Assert.ThrowsAsync<RefusalException>(() => ReplaceEndpointAsync(false))).Message, StringComparison.Ordinal);

        CreateKms(Cluster);

        Assert.Empty(await ReplaceEndpointAsync(false));
        Assert.True(Says($"The KMS of {Cluster} is in use"));
    }

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public async Task Replacing_the_endpoint_pauses_the_restore_and_keeps_a_drill_a_drill(bool wasDrill, bool isDrill, bool hasRepository)
    {
        LetKmsWait(Cluster);
        CreateKms(OtherCluster);
        var journal = new Journal(_site.Layout);
        journal.Change("restore", Cluster, _ => new JournalEntry("restore", Cluster, [], "load") { Backup = new("", false, wasDrill) });

        Assert.Contains("has its own KMS", Assert.Single(await ReplaceEndpointAsync(isDrill)).Message, StringComparison.Ordinal);

        Assert.Equal(hasRepository, _site.Regions.Read(Region) is not null);
        Assert.True(journal.Find("restore", Cluster)!.IsPaused);
    }

    [Fact]
    public async Task Repository_and_moved_records_are_taken_from_a_KMS_that_must_wait()
    {
        LetKmsWait(Cluster);
        CreateKms(OtherCluster);
        Directory.Move(Path.GetDirectoryName(_arrival)!, Path.Combine(_site.Layout.RestoredKms.Root, "regions"));
        await File.WriteAllTextAsync(Path.Combine(_site.Layout.RestoredKms.Root, "moved-records"), "place\n", Cancel);

        await _parts.InstallKmsAsync(null, replacesEndpoint: false, Cancel);

        Assert.True(File.Exists(Path.Combine(_arrival, "region.json")));
        Assert.Equal("moved the KMS's records that were in etcd to place", _site.Output);
        Assert.Contains("only one KMS", Assert.Single(_parts.Missing).Remedy, StringComparison.Ordinal);
        Assert.True(_parts.NeedsEnrolment);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_a_real_restore_takes_the_audit_settings_and_repairs_the_repository(bool isReal)
    {
        var hsm = new HsmRecord(Maker, Cluster, "127.0.0.2", "file", "a");
        DeploymentFile.Change(_site.Layout, record => record with { Hsms = [hsm] });
        Directory.CreateDirectory(_site.Layout.Hsm(hsm.Id));
        await File.WriteAllTextAsync(_site.Layout.HsmSettings(hsm.Id), """{"zeroizeAfterFailedUnseals":5}""", Cancel);
        File.Copy(
            Assert.Single(new SettingsInBackups(_site.Layout, Owner.ToDeployed()).SaveForBackup()).Path,
            Path.Combine(_arrival, "..", "hsm-settings.json")
        );
        Directory.Delete(_lost.Settings.Store);

        await _parts.InstallRepositoriesAsync(isReal, Cancel, (_site.Settings, Convert.ToHexStringLower(RegionKey)));

        Assert.Equal(isReal, Says("restored the settings for the audit log"));
        Assert.Equal(isReal, Says("uses them after `strongroom hsm restart`"));
        Assert.Equal(isReal ? _site.Settings : null, _site.Regions.Read(Region));
    }

    [Fact]
    public async Task Repository_that_was_chosen_before_the_restore_stays()
    {
        _site.Regions.Replace(Region, _site.Settings, Convert.ToHexStringLower(RegionKey));
        _lost.Put(Entry('a') with { NamedStore = _lost.Settings.Store });

        await _parts.InstallRepositoriesAsync(true, Cancel, (_lost.Settings, null));

        Assert.Equal(_site.Settings, _site.Regions.Read(Region));
    }

    [Theory]
    [InlineData(2UL, 3UL)]
    [InlineData(1_000_000UL, 1_000_000UL)]
    [InlineData(1_000_001UL, 3UL)]
    public async Task HSM_skips_the_plausible_epochs_of_the_stored_backups_of_its_cluster(ulong epoch, ulong skipped)
    {
        await using var hsm = _site.AddHsm();
        List<ulong> requests = [];
        hsm.On<SkipEpochsRequest, SkipEpochsReply>(request =>
        {
            requests.Add(request.Last);
            return new();
        });
        _lost.Put(Entry('a') with { Position = new(3, 1) });
        _lost.Put(Entry('b') with { Position = new(epoch, 1) });
        _lost.Put(Entry('c') with { Position = new(50, 1), Content = OtherCluster });

        await _parts.InstallRepositoriesAsync(true, Cancel);

        Assert.Equal(skipped, Assert.Single(requests));
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData(null, true)]
    [InlineData("endpoint", false)]
    [InlineData("endpoint", true)]
    [InlineData("KMS and endpoint", false)]
    public async Task Endpoint_gets_the_chosen_address_or_that_of_the_replaced_one_or_its_own(string? replaced, bool isChosen)
    {
        await using var site = new SupervisedHsms();
        site.Add();
        var (ofBackup, own, chosen) = (TestHsm.RandomLoopback(), TestHsm.RandomLoopback(), TestHsm.RandomLoopback());
        var replacesKms = replaced == "KMS and endpoint";
        new RestoredKmsFolder(site.Layout).Reserve(SupervisedHsms.ClusterName, replacesKms);
        new EndpointSetup(site.Layout.RestoredKms, TimeProvider.System).CreateIfMissing(ofBackup, plainHttp: true);
        SupervisedHsms.AddKms(site.Layout.RestoredKms);
        if (replaced is not null)
        {
            new EndpointSetup(new Layout(site.Layout.Root), TimeProvider.System).CreateIfMissing(own, plainHttp: true);
        }

        if (replacesKms)
        {
            SupervisedHsms.AddKms(site.Layout);
        }

        var parts = new RestoredParts(site.Layout, site.Cluster, site.Folder, site.Time);

        await parts.InstallKmsAsync(isChosen ? chosen : null, replacesEndpoint: replaced == "endpoint", Cancel);

        var endpoint = new EndpointFiles(site.Layout).Read()!;
        var unchosen = replaced is null ? ofBackup : own;
        var aside = Directory.GetDirectories(site.Layout.Root, "before-restore-*");
        var moved = replaced is null ? "" : $"moved this deployment's {replaced}, with its users and access keys, to {Assert.Single(aside)}\n";
        var note = replaced is null && !isChosen ? ", as before" : $"; they reached it elsewhere before, so give them {site.Layout.EnvironmentFile}";
        Assert.Equal(isChosen ? chosen : unchosen, endpoint.Listens.Address);
        Assert.Equal($"{moved}AWS's clients will reach its KMS at {endpoint.Url}{note}", site.Printed);
        Assert.Equal((0, false, replacesKms ? 2 : 1), (parts.Missing.Count, parts.NeedsEnrolment, site.Reloads));
    }

    [Fact]
    public async Task Waiting_KMS_of_a_drill_replaces_the_endpoint_at_the_chosen_address()
    {
        await using var site = new SupervisedHsms();
        site.Add();
        var chosen = TestHsm.RandomLoopback();
        new RestoredKmsFolder(site.Layout).Reserve(SupervisedHsms.ClusterName, replacesKms: false);
        new EndpointSetup(site.Layout.RestoredKms, TimeProvider.System).CreateIfMissing(TestHsm.RandomLoopback(), plainHttp: true);
        SupervisedHsms.AddKms(site.Layout.RestoredKms);
        new EndpointSetup(new Layout(site.Layout.Root), TimeProvider.System).CreateIfMissing(TestHsm.RandomLoopback(), plainHttp: true);
        var options = new RestoreOptions(null, chosen, WithoutKms: false, WithoutRegionStore: true, ReplaceEndpoint: true);

        Assert.Empty(await new WaitingKms(site.Layout, site.Folder, site.Time, options).ReplaceEndpointAsync(Cancel));

        var endpoint = new EndpointFiles(site.Layout).Read()!;
        Assert.Equal((chosen, true), (endpoint.Listens.Address, endpoint.IsOfDrill));
        Assert.False(site.Says("has the identity from the backup"));
        Assert.True(File.Exists(Path.Combine(site.Layout.Root, "restored-settings")));
    }

    [Theory]
    [InlineData(true, "The KMS does not serve: its cause")]
    [InlineData(false, null)]
    public async Task Waiting_KMS_must_serve_afterwards_if_its_cluster_is_accepted(bool isAccepted, string? refusal)
    {
        await using var site = new SupervisedHsms();
        site.Add(isAccepted ? HsmState.Active : HsmState.Unaccepted);
        site.KmsReport = site.KmsReport with { State = ChildState.Waiting, Cause = "its cause" };
        new RestoredKmsFolder(site.Layout).Reserve(SupervisedHsms.ClusterName, replacesKms: false);
        new EndpointSetup(site.Layout.RestoredKms, TimeProvider.System).CreateIfMissing(TestHsm.RandomLoopback(), plainHttp: true);
        SupervisedHsms.AddKms(site.Layout.RestoredKms);
        var options = new RestoreOptions(null, null, false, WithoutRegionStore: true, ReplaceEndpoint: true);
        var waiting = new WaitingKms(site.Layout, site.Folder, site.Time, options);

        var failure = await Record.ExceptionAsync(() => waiting.ReplaceEndpointAsync(Cancel));
        var repeated = await Record.ExceptionAsync(() => waiting.ReplaceEndpointAsync(Cancel));

        Assert.Equal(refusal, failure?.Message);
        Assert.Equal(refusal, repeated?.Message);
    }

    [Fact]
    public async Task Replacing_the_endpoint_names_the_lost_KMS_servers()
    {
        await using var site = new SupervisedHsms();
        var hsm = site.Add();
        hsm.Report = hsm.Report with { Module = new() { KmsLagSeconds = new() { ["kms-lost"] = 0 } } };
        new RestoredKmsFolder(site.Layout).Reserve(SupervisedHsms.ClusterName, replacesKms: false);
        new EndpointSetup(site.Layout.RestoredKms, TimeProvider.System).CreateIfMissing(TestHsm.RandomLoopback(), plainHttp: true);
        SupervisedHsms.AddKms(site.Layout.RestoredKms);
        var options = new RestoreOptions(null, null, false, WithoutRegionStore: false, ReplaceEndpoint: true);

        Assert.Empty(await new WaitingKms(site.Layout, site.Folder, site.Time, options).ReplaceEndpointAsync(Cancel));

        Assert.True(site.Says("kms-lost"));
    }

    [Fact]
    public async Task Each_HSM_skips_the_epochs_of_the_stored_backups()
    {
        await using var site = new SupervisedHsms();
        List<ulong> requests = [];
        foreach (var hsm in new[] { site.Add(), site.Add() })
        {
            hsm.On<SkipEpochsRequest, SkipEpochsReply>(request =>
            {
                requests.Add(request.Last);
                return new();
            });
        }

        new RegionFiles(site.Layout).Replace(Region, _lost.Settings, Convert.ToHexStringLower(RegionKey), hasLogs: true);
        _lost.Put(Entry('a') with { Content = SupervisedHsms.ClusterName, Position = new(7, 1) }, key: OtherKey);
        var parts = new RestoredParts(site.Layout, site.Cluster, site.Folder, site.Time);

        await parts.InstallRepositoriesAsync(takesRepositories: false, Cancel);

        Assert.Equal("7 7", string.Join(' ', requests));
        Assert.Empty(parts.Missing);
    }

    [Fact]
    public async Task Folder_that_the_replaced_KMS_creates_again_is_also_moved_aside()
    {
        await using var site = new SupervisedHsms();
        site.Add();
        new RestoredKmsFolder(site.Layout).Reserve(SupervisedHsms.ClusterName, replacesKms: true);
        new EndpointSetup(site.Layout.RestoredKms, TimeProvider.System).CreateIfMissing(TestHsm.RandomLoopback(), plainHttp: true);
        SupervisedHsms.AddKms(site.Layout.RestoredKms);
        SupervisedHsms.AddKms(site.Layout);
        site.BeforeReport = () =>
        {
            site.BeforeReport = null;
            SupervisedHsms.AddKms(site.Layout);
        };
        var parts = new RestoredParts(site.Layout, site.Cluster, site.Folder, site.Time);

        await parts.InstallKmsAsync(null, replacesEndpoint: false, Cancel);

        Assert.Empty(parts.Missing);
        Assert.Equal(2, Directory.GetDirectories(site.Layout.Root, "before-restore-*").Length);
    }

    [Fact]
    public async Task Replacing_the_endpoint_returns_missing_parts_without_waiting_for_the_KMS()
    {
        await using var site = new SupervisedHsms();
        site.Add();
        site.KmsReport = site.KmsReport with { State = ChildState.Waiting };
        new RestoredKmsFolder(site.Layout).Reserve(SupervisedHsms.ClusterName, replacesKms: false);
        new EndpointSetup(site.Layout.RestoredKms, TimeProvider.System).CreateIfMissing(TestHsm.RandomLoopback(), plainHttp: true);
        SupervisedHsms.AddKms(site.Layout.RestoredKms);
        var regions = new RegionFiles(site.Layout);
        regions.Replace(Region, _lost.Settings, Convert.ToHexStringLower(RegionKey), hasLogs: true);
        Directory.Delete(_lost.Settings.Store);
        var options = new RestoreOptions(null, null, false, WithoutRegionStore: true, ReplaceEndpoint: true);

        var missing = await new WaitingKms(site.Layout, site.Folder, site.Time, options).ReplaceEndpointAsync(Cancel);

        var cause = $"The backups of {SupervisedHsms.ClusterName} go to {_lost.Settings.Store}, but don't arrive";
        Assert.StartsWith(cause, Assert.Single(missing).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Backup_without_the_KMS_is_a_missing_part_with_advice()
    {
        _parts.NoteMissingKms();

        Assert.Contains("`strongroom-backup 3`", Assert.Single(_parts.Missing).Remedy, StringComparison.Ordinal);
    }

    private Task<IReadOnlyList<RefusalException>> ReplaceEndpointAsync(bool isDrill) =>
        new WaitingKms(_site.Layout, _site, _site.Clock, new(null, null, false, isDrill, true)).ReplaceEndpointAsync(Cancel);

    private bool Says(string text) => _site.Output.Contains(text, StringComparison.Ordinal);

    private void LetKmsWait(string cluster)
    {
        new RestoredKmsFolder(_site.Layout).Reserve(cluster, replacesKms: false);
        Directory.CreateDirectory(Path.Combine(_site.Layout.RestoredKms.Root, "kms"));
    }

    private void CreateKms(string cluster) =>
        File.WriteAllText(
            Path.Combine(Directory.CreateDirectory(Path.Combine(_site.Layout.Root, "kms")).FullName, "kms.json"),
            $$"""{"format":1,"cluster":"{{cluster}}","server":"kms-1"}"""
        );
}
