using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Pkcs11;
using Strongroom.Wire;
using static Strongroom.Manage.Tests.Deployment.Backups.SupervisedHsms;

namespace Strongroom.Manage.Tests.Deployment.Backups.Restore;

/// <summary>Whole restores into a scripted HSM, which is already created and certified.</summary>
public sealed class ClusterRestoreRunTests : IAsyncDisposable
{
    private static readonly RestoreOptions Plain = new(null, null, WithoutKms: false, WithoutRegionStore: false, ReplaceEndpoint: false);

    private readonly SupervisedHsms _site = new();
    private readonly ScriptedCommands _commands = new();

    private string BackupPath => _site.Folder.PathOf("copy.backup");

    private string AcceptCommand => OwnCommand.In(_site.Layout, "store accept", "--cluster", ClusterName);

    private JournalEntry? Unfinished => new Journal(_site.Layout).Find("restore", ClusterName);

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Theory]
    [InlineData(1, false, false, false, false)]
    [InlineData(2, false, false, false, true)]
    [InlineData(2, true, false, false, false)]
    [InlineData(3, true, false, false, false)]
    [InlineData(2, false, true, true, false)]
    public async Task Restore_records_its_choices_and_what_is_missing_and_pauses(int form, bool withoutKms, bool isDrill, bool hasOwnKms, bool lacksKms)
    {
        var hsm = AddHsm();
        if (hasOwnKms)
        {
            AddKms(_site.Layout);
        }

        List<RefusalException> shown = [];
        var input = InputOf(Plain with { WithoutKms = withoutKms, WithoutRegionStore = isDrill }, form) with { ShowMissing = shown.Add };

        var missing = await RunAsync(input);

        var isTrial = withoutKms || isDrill;
        var loaded = new LoadedBackup(BackupFingerprint.Of(BackupPath), withoutKms, isDrill) { Id = "copy", Missing = lacksKms ? missing[0].Message : null };
        var clusterFolder = _site.Layout.Cluster(_site.Cluster.Id);
        Assert.Equal(lacksKms ? 1 : 0, missing.Count);
        Assert.Equal(missing, shown);
        Assert.Equal((true, loaded), (Unfinished!.IsPaused, Unfinished!.Backup));
        Assert.Equal(
            [$"restore --state {_site.Layout.Hsm(hsm.Deployed.Id)} --backup {BackupPath} --kms-store  --kms-files {clusterFolder}", "forget"],
            _commands.Calls
        );
        Assert.Equal(
            (isTrial, !isTrial),
            (MergeFiles.OfCluster(_site.Layout, ClusterName).IsTrial, new HsmClusterFiles(_site.Layout, hsm.Deployed.Id).ReplacesLostSite)
        );
        Assert.Equal(!isTrial, ClusterRestore.HasReplacedLostSite(_site.Layout));
        Assert.Equal("anchor", new ClusterFolder(_site.Layout, _site.Cluster.Id).ReadTrustAnchor());
        Assert.StartsWith($"{ClusterName} is restored into {hsm.Name}, which will serve on 127.0.0.1\n", _site.Printed, StringComparison.Ordinal);
        Assert.Equal((hasOwnKms, true, false), (_site.Says("No KMS was restored"), _site.Says(AcceptCommand), _site.Says("kms enable")));
    }

    [Theory]
    [InlineData(SecretSource.Pipe, "passphrase", HsmState.Sealed, false, null)]
    [InlineData(SecretSource.Terminal, "passphrase", HsmState.Sealed, false, "Correct that, and repeat the command.")]
    [InlineData(SecretSource.Pipe, "passphrase", HsmState.Blank, false, "Correct that, and repeat the command.")]
    [InlineData(SecretSource.Pipe, "file", HsmState.Blank, true, "Correct that, and repeat the command. Or choose another backup with --backup.")]
    public async Task Failed_load_seals_the_HSM_again_only_when_a_pipe_has_unsealed_it(
        SecretSource source,
        string root,
        HsmState state,
        bool isFetched,
        string? remedy
    )
    {
        var hsm = AddHsm(state, root);
        var input = InputOf(Plain with { AtLeast = isFetched ? new(1, 2) : null }, root: root) with
        {
            RootsPassphrase = [1],
            OptionsToContinue = ["--zone", "a"],
        };
        var reloads = 0;
        _commands.Source = source;
        _commands.Load = () =>
        {
            reloads = _site.Reloads;
            return false;
        };

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => RunAsync(input));

        var twoCommands = $"{OwnCommand.In(_site.Layout, "unseal")}\n{OwnCommand.FromJournal(_site.Layout.Root, "restore", ["--zone", "a"])}";
        Assert.StartsWith($"{hsm.Name} did not restore the backup", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(remedy ?? twoCommands, refusal.Remedy);
        Assert.Equal(remedy is null ? 2 : 0, _site.Reloads - reloads);
        Assert.Equal(state == HsmState.Sealed ? "unseal restore" : "restore", string.Join(' ', _commands.Calls.Select(call => call.Split(' ')[0])));
        Assert.Equal(new byte[1], input.RootsPassphrase);
        Assert.Equal(("load", false), (Unfinished!.StepId, Unfinished!.IsPaused));
        Assert.True(MergeFiles.IsAnyRestored(_site.Layout, ClusterName));
    }

    [Fact]
    public async Task Restore_continues_when_the_HSM_finishes_the_load_of_an_earlier_run()
    {
        var hsm = AddHsm();
        _commands.Load = () =>
        {
            hsm.Enter(HsmState.Unaccepted);
            return false;
        };

        Assert.Empty(await RunAsync(InputOf(Plain)));

        Assert.StartsWith($"{hsm.Name} was still restoring the backup from an earlier run.", _site.Printed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task HSM_with_a_cluster_gets_no_backup()
    {
        AddHsm(HsmState.Unaccepted);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => RunAsync(InputOf(Plain)));

        Assert.Contains("has a store that waits for an admin", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(_commands.Calls);
    }

    [Fact]
    public async Task Doubtful_backup_is_restored_but_not_accepted()
    {
        AddHsm();

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => RunAsync(InputOf(Plain with { IsAcceptedNext = true, IsDoubtful = true })));

        Assert.Equal(AcceptCommand, refusal.Remedy);
        Assert.True(Unfinished is { IsPaused: true, Backup.AcceptedId: null });
    }

    [Theory]
    [InlineData(HsmState.Active, null)]
    [InlineData(HsmState.Failed, typeof(RefusalException))]
    [InlineData(HsmState.Unaccepted, typeof(HsmRefusedException))]
    public async Task Restore_stays_in_the_journal_only_until_the_admins_have_accepted(HsmState afterwards, Type? error)
    {
        var hsm = AddHsm();
        string? asked = null;
        hsm.On<AcceptStoreAndWaiveRequest, AcceptStoreAndWaiveReply>(request =>
        {
            asked = $"{request.Words[0].User} {Unfinished?.Backup?.AcceptedId}";
            hsm.Enter(afterwards);
            return afterwards == HsmState.Unaccepted ? throw new HsmRefusedException("", Ckr.FunctionFailed, "refused") : new(1, 2, 3);
        });
        var input = InputOf(Plain with { IsAcceptedNext = true }) with { WaivesFipsProvider = true, AskAdmins = () => [new("anna", default, default)] };

        var failure = await Record.ExceptionAsync(() => RunAsync(input));

        Assert.Equal(error, failure?.GetType());
        Assert.Equal(("anna copy", afterwards == HsmState.Unaccepted), (asked, Unfinished is not null));
        Assert.False(_site.Says("It serves once"));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("no repository")]
    public async Task Repeated_run_after_the_acceptance_changes_nothing_and_repeats_what_was_missing(string? missing)
    {
        AddHsm(HsmState.Active);
        var input = InputOf(Plain);
        var loaded = new LoadedBackup(BackupFingerprint.Of(BackupPath), false, false) { Missing = missing };
        new Journal(_site.Layout).Change("restore", ClusterName, _ => new JournalEntry("restore", ClusterName, [], "accept") { Backup = loaded });

        var failure = await Record.ExceptionAsync(() => RunAsync(input));

        Assert.Equal(missing is null ? null : $"The cluster serves, but the interrupted run has reported this: {missing}", failure?.Message);
        Assert.Equal("forget", Assert.Single(_commands.Calls));
        Assert.Equal((true, false, false), (_site.Says("there is nothing to accept"), _site.Says("is restored into"), _site.Says("Its backups stay")));
        Assert.Null(Unfinished);
    }

    [Theory]
    [InlineData("00", null, true)]
    [InlineData(null, "00", true)]
    [InlineData(null, null, false)]
    public async Task Other_identity_CAs_are_reported_from_the_manifest_or_from_the_backup(string? inManifest, string? inBackup, bool warns)
    {
        AddHsm();
        using var root = new TestAuthority("other");
        await File.WriteAllTextAsync(Path.Combine(_site.Layout.Ceremony, "owner-root.crt"), root.Pem, BackupSite.Cancel);
        if (inBackup is not null)
        {
            var restored = Directory.CreateDirectory(Path.Combine(_site.Layout.Cluster(_site.Cluster.Id), "regions")).FullName;
            await File.WriteAllTextAsync(Path.Combine(restored, "identity-ca"), inBackup, BackupSite.Cancel);
        }

        await RunAsync(InputOf(Plain with { IdentityCa = inManifest }));

        Assert.Equal((warns, warns, !warns), (_site.Says("has other identity CAs"), _site.Says("instead of its original ones"), _site.Says("CAs are unknown")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task KMS_without_a_server_gets_an_endpoint_at_the_chosen_address_and_needs_an_enrolment(bool isDrill)
    {
        var hsm = AddHsm();
        var address = TestHsm.RandomLoopback();
        _commands.Load = () =>
        {
            Directory.CreateDirectory(Path.Combine(_site.Layout.RestoredKms.Root, "kms"));
            hsm.Enter(HsmState.Unaccepted);
            return true;
        };

        Assert.Empty(await RunAsync(InputOf(Plain with { Address = address, WithoutRegionStore = isDrill }, form: 3)));

        var endpoint = new EndpointFiles(_site.Layout).Read()!;
        Assert.Equal((address, isDrill), (endpoint.Listens.Address, endpoint.IsOfDrill));
        Assert.True(_site.Says(OwnCommand.In(_site.Layout, "kms enable")));
        Assert.True(File.Exists(Path.Combine(_site.Layout.Root, "restored-settings")));
    }

    [Fact]
    public async Task Fetched_backup_is_loaded_with_its_key_and_its_source_becomes_the_repository()
    {
        AddHsm();
        var source = new RegionRecord(RegionRecord.CurrentFormat, Directory.CreateDirectory(_site.Folder.PathOf("repository")).FullName);
        var rootKey = _site.Folder.PathOf("root.key");

        await RunAsync(InputOf(Plain with { RootKey = rootKey, AtLeast = new(2, 7), Source = (source, new string('a', 64)) }));

        var regions = new RegionFiles(_site.Layout);
        Assert.Contains($" --root-key {rootKey} ", _commands.Calls[0], StringComparison.Ordinal);
        Assert.EndsWith(" --at-least 2.7.0", _commands.Calls[0], StringComparison.Ordinal);
        Assert.Equal(source, regions.Read(regions.HomeRegion));
    }

    [Fact]
    public async Task Endpoint_is_replaced_on_request()
    {
        var hsm = AddHsm();
        var address = TestHsm.RandomLoopback();
        new EndpointSetup(new Layout(_site.Layout.Root), TimeProvider.System).CreateIfMissing(address, plainHttp: true);
        _commands.Load = () =>
        {
            Directory.CreateDirectory(Path.Combine(_site.Layout.RestoredKms.Root, "kms"));
            hsm.Enter(HsmState.Unaccepted);
            return true;
        };

        Assert.Empty(await RunAsync(InputOf(Plain with { ReplaceEndpoint = true }, form: 3)));

        Assert.True(_site.Says("moved this deployment's endpoint"));
        Assert.Equal(address, new EndpointFiles(_site.Layout).Read()!.Listens.Address);
    }

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public async Task KMS_servers_count_as_lost_except_in_a_drill_or_when_they_are_kept(bool isDrill, bool keepsServers, bool areLost)
    {
        var hsm = AddHsm();
        var options = Plain with { WithoutRegionStore = isDrill, KeepsKmsServers = keepsServers };
        _commands.Load = () =>
        {
            Directory.CreateDirectory(Path.Combine(_site.Layout.RestoredKms.Root, "kms"));
            hsm.Enter(HsmState.Unaccepted);
            return true;
        };

        await RunAsync(InputOf(options with { Address = TestHsm.RandomLoopback() }, form: 3));

        Assert.Equal(areLost, new LostKmsServersFile(_site.Layout, _site.Cluster.Id).Exists);
    }

    [Fact]
    public async Task Failed_load_of_a_drill_stays_a_trial_and_leaves_no_root_key()
    {
        AddHsm();
        var downloads = DownloadFolder.OfRestore(_site.Layout);
        _commands.Load = () =>
        {
            downloads.Create();
            downloads.WriteRootKey([1]);
            return false;
        };

        await Assert.ThrowsAsync<RefusalException>(() => RunAsync(InputOf(Plain with { WithoutRegionStore = true })));

        Assert.True(MergeFiles.OfCluster(_site.Layout, ClusterName).IsTrial);
        Assert.Null(downloads.FindRootKey());
    }

    [Fact]
    public async Task Refusal_names_the_command_that_continues_when_the_HSM_stays_sealed()
    {
        AddHsm(HsmState.Sealed, "passphrase");
        _commands.Source = SecretSource.Pipe;
        _commands.Unseal = () => { };
        var input = InputOf(Plain, root: "passphrase") with { OptionsToContinue = ["--zone", "a"] };

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => RunAsync(input));

        var again = OwnCommand.FromJournal(_site.Layout.Root, "restore", ["--zone", "a"]);
        Assert.Equal($"{OwnCommand.In(_site.Layout, "unseal")}\n{again}", refusal.Remedy);
    }

    [Fact]
    public async Task Repeated_run_without_an_acceptance_is_not_refused_for_a_doubt_or_an_earlier_missing_part()
    {
        AddHsm(HsmState.Unaccepted);
        var input = InputOf(Plain with { WithoutRegionStore = true, IsDoubtful = true });
        var loaded = new LoadedBackup(BackupFingerprint.Of(BackupPath), false, true) { Missing = "no repository" };
        var entry = new JournalEntry("restore", ClusterName, [], "step") { Backup = loaded, IsPaused = true };
        new Journal(_site.Layout).Change("restore", ClusterName, _ => entry);

        Assert.Empty(await RunAsync(input));

        Assert.Equal("forget", Assert.Single(_commands.Calls));
        Assert.True(MergeFiles.OfCluster(_site.Layout, ClusterName).IsTrial);
        Assert.True(_site.Says(AcceptCommand));
    }

    [Fact]
    public async Task Waiting_KMS_is_installed_when_its_cluster_already_serves()
    {
        AddHsm(HsmState.Active);
        var address = TestHsm.RandomLoopback();
        Assert.True(new KmsInBackups(_site.Layout).TryReserve(_site.Cluster));
        Directory.CreateDirectory(Path.Combine(_site.Layout.RestoredKms.Root, "kms"));

        Assert.Empty(await RunAsync(InputOf(Plain with { Address = address }, form: 3)));

        Assert.Equal(address, new EndpointFiles(_site.Layout).Read()!.Listens.Address);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Repeated_acceptance_withdraws_a_lost_KMS_server_only_when_admins_are_named(bool areNamed)
    {
        var hsm = AddHsm(HsmState.Active);
        new EndpointSetup(_site.Layout, TimeProvider.System).CreateIfMissing(TestHsm.RandomLoopback(), plainHttp: true);
        AddKms(_site.Layout);
        hsm.Report = hsm.Report with
        {
            Module = new()
            {
                KmsLagSeconds = new() { ["kms-lost"] = 0 },
                Approvals = new(2, 2, false, []),
            },
        };
        hsm.On<ChangeKmsServerRequest, ChangeKmsServerReply>(_ => new(2));
        new LostKmsServersFile(_site.Layout, _site.Cluster.Id).Write(["kms-lost"]);
        new Journal(_site.Layout).Change("restore", ClusterName, _ => new("restore", ClusterName, [], "accept"));
        var options = Plain with { IsAcceptedNext = areNamed };
        var input = InputOf(options) with { AskAdmins = () => [new("anna", default, default)] };
        var steps = new ClusterRestore(_site.Layout, input, _commands, _site.Folder, _site.Time).Procedure.Steps;
        var acceptance = steps.Single(step => step.Id == ClusterRestore.AcceptanceStepId);

        await acceptance.Run(BackupSite.Cancel);

        Assert.Equal(areNamed, _site.Says("the lost KMS server kms-lost may no longer use keys"));
        Assert.Equal(!areNamed, _site.Says("Withdraw each one that is lost"));
        Assert.NotNull(Unfinished); // The procedure ends the entry after its last step.
        Assert.False(acceptance.NeedsLock);
    }

    private ScriptedHsmSocket AddHsm(HsmState state = HsmState.Blank, string root = "file")
    {
        var hsm = _site.Add(state, root);
        hsm.On<GetCertificatesRequest, GetCertificatesReply>(_ => new("", "", "owner", "manufacturer", "cluster", "anchor"));
        _commands.Unseal = () => hsm.Enter(HsmState.Blank);
        _commands.Load = () =>
        {
            hsm.Enter(HsmState.Unaccepted);
            return true;
        };
        return hsm;
    }

    private RestoreInput InputOf(RestoreOptions options, int form = 1, string root = "file")
    {
        File.WriteAllText(BackupPath, $"strongroom-backup {form} {ClusterName} {BackupSite.Maker} NON_FIPS {root} 2030-01-01T00:00:00Z\n");
        return new(BackupPath, BackupFile.Read(BackupPath), new(null, "a", _site.Layout.Ceremony), options);
    }

    private Task<IReadOnlyList<RefusalException>> RunAsync(RestoreInput input) =>
        new ClusterRestore(_site.Layout, input, _commands, _site.Folder, _site.Time).RunAsync(BackupSite.Cancel);

    private sealed class ScriptedCommands : IHsmCommands
    {
        public SecretSource Source { get; set; }

        public Action Unseal { get; set; } = () => { };

        public Func<bool> Load { get; set; } = () => true;

        public List<string> Calls { get; } = [];

        public Task<bool> RunAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel)
        {
            Calls.Add(string.Join(' ', arguments));
            if (arguments[0] == "restore")
            {
                return Task.FromResult(Load());
            }

            Unseal();
            return Task.FromResult(true);
        }

        public void ForgetSecrets() => Calls.Add("forget");
    }
}
