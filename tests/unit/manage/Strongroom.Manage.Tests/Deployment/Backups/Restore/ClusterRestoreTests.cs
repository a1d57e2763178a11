using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Restore;

public sealed class ClusterRestoreTests : IDisposable
{
    private static readonly RestoreOptions Plain = new(null, null, WithoutKms: false, WithoutRegionStore: false, ReplaceEndpoint: false);

    private readonly BackupSite _site = new(hasRepository: false);

    public void Dispose() => _site.Dispose();

    [Theory]
    [InlineData(LoadedBackup.Command, Cluster, true, "one")]
    [InlineData(LoadedBackup.Command, OtherCluster, true, null)]
    [InlineData("init", Cluster, false, null)]
    public void Only_an_unfinished_restore_of_its_cluster_fixes_the_name_of_the_machine(string command, string cluster, bool hasBegun, string? machine)
    {
        Assert.False(ClusterRestore.HasBegun(_site.Layout));
        Deploy(hasEtcd: true, hasHsm: false);
        new Journal(_site.Layout).Change(command, cluster, _ => new(command, cluster, [], "step") { StepId = "load" });

        Assert.Equal(hasBegun, ClusterRestore.HasBegun(_site.Layout));
        Assert.Equal(machine, ClusterRestore.FindEarlierMachine(_site.Layout));
    }

    [Fact]
    public void Drill_is_recognized_when_it_was_killed_before_it_wrote_the_deployment_file()
    {
        var layout = _site.Layout;
        Directory.CreateDirectory(layout.Root);
        var drill = new JournalEntry(LoadedBackup.Command, Cluster, ["--without-region-store"], "create the HSM");
        new Journal(layout).Change(LoadedBackup.Command, Cluster, _ => drill);

        Assert.False(DeploymentFile.Exists(layout));
        Assert.True(ClusterRestore.HasBegun(layout));
        Assert.True(ClusterRestore.BeganAsDrill(layout, Cluster));
        Assert.False(ClusterRestore.BeganAsDrill(layout, OtherCluster));
    }

    [Theory]
    [InlineData(null, false, false, false)]
    [InlineData("one", false, false, true)]
    [InlineData(null, true, false, true)]
    [InlineData("one", true, true, false)]
    public async Task Etcd_is_created_before_the_HSM_when_this_run_or_an_earlier_one_has_asked_for_it(string? machine, bool hasEtcd, bool hasHsm, bool creates)
    {
        Deploy(hasEtcd, hasHsm);

        var procedure = ProcedureOf(Plain with { Machine = machine });

        Assert.Equal(creates, await RunsAsync(procedure, "create-etcd"));
        Assert.Equal(!hasHsm, await RunsAsync(procedure, "create-hsm"));
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public async Task Restore_pauses_before_the_acceptance_unless_that_is_wanted_and_the_backup_is_certain(bool isWanted, bool isDoubtful, bool accepts)
    {
        Deploy(hasEtcd: false, hasHsm: true);

        var procedure = ProcedureOf(Plain with { IsAcceptedNext = isWanted, IsDoubtful = isDoubtful });

        Assert.Equal(accepts, await RunsAsync(procedure, ClusterRestore.AcceptanceStepId));
        Assert.True(accepts || procedure.Pauses());
    }

    [Theory]
    [InlineData("shares", null, true)]
    [InlineData("shares", "tpm2", true)]
    [InlineData("shares", "passphrase", false)]
    [InlineData("file", null, false)]
    public async Task New_HSM_gets_its_root_of_trust_and_its_share_set_from_the_backup(string ofBackup, string? chosen, bool needsShareSet)
    {
        var file = _site.Regions.FileOf(_site.Keep(Entry('a'), ofBackup));
        var input = new RestoreInput(file, BackupFile.Read(file), new(chosen, "z", _site.Layout.Ceremony), Plain);
        var commands = new FailingCommands();
        var steps = new ClusterRestore(_site.Layout, input, commands, _site, _site.Clock).Procedure.Steps;

        await steps.First(step => step.Kind == StepKind.Check).Run(Cancel);
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => steps.Single(step => step.Id == "create-hsm").Run(Cancel));

        Assert.Contains("No HSM was made", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(chosen ?? ofBackup, commands.ValueOf("--root-of-trust"));
        Assert.Equal(needsShareSet ? file : null, commands.ValueOf("--like"));
        Assert.Equal("z", commands.ValueOf("--zone"));
    }

    [Fact]
    public async Task Secrets_and_their_copies_are_removed_after_the_load()
    {
        var isLoaded = false;
        var file = _site.Regions.FileOf(_site.Keep(Entry('a')));
        var options = Plain with { WhenLoaded = () => isLoaded = true };
        var input = new RestoreInput(file, BackupFile.Read(file), new(null, "a", _site.Layout.Ceremony), options) { RootsPassphrase = [1, 2] };
        var downloads = DownloadFolder.OfRestore(_site.Layout);
        downloads.Create();
        downloads.WriteRootKey([3]);
        var procedure = new ClusterRestore(_site.Layout, input, new RecordedHsmCommands(), _site, _site.Clock).Procedure;

        await procedure.Steps.Single(step => step.Id == "forget-secrets").Run(Cancel);

        Assert.True(isLoaded);
        Assert.Equal(new byte[2], input.RootsPassphrase);
        Assert.Null(downloads.FindRootKey());
    }

    [Fact]
    public async Task First_step_refuses_what_an_earlier_run_or_the_identity_CAs_contradict()
    {
        new CeremonyRoots(_site.Layout.Ceremony).Create("Example", [], Now);
        var file = _site.Regions.FileOf(_site.Keep(Entry('a')));
        var input = new RestoreInput(file, BackupFile.Read(file), new(null, "a", _site.Layout.Ceremony), Plain with { IdentityCa = "00" })
        {
            ConfirmOtherCas = () => false,
        };
        Assert.Equal("Nothing was restored.", await RefusalAsync());

        new Journal(_site.Layout).Change("restore", Cluster, _ => new JournalEntry("restore", Cluster, ["--without-kms"], ""));
        Assert.Contains("began as a trial", await RefusalAsync(), StringComparison.Ordinal);

        async Task<string> RefusalAsync()
        {
            var check = new ClusterRestore(_site.Layout, input, commands: null!, _site, _site.Clock).Procedure.Steps[0];
            return (await Assert.ThrowsAsync<RefusalException>(() => check.Run(Cancel))).Message;
        }
    }

    [Theory]
    [InlineData(false, false, "")]
    [InlineData(true, false, "--store --machine --address")]
    [InlineData(false, true, "--store --machine --address --etcd-endpoints --etcd-ca --etcd-cert --etcd-key --zone --root-of-trust")]
    public void Options_are_applied_once_their_etcd_or_their_HSM_exists(bool hasEtcd, bool hasHsm, string applied)
    {
        Deploy(hasEtcd, hasHsm);

        var options = ProcedureOf(Plain).KeptOptions.Where(option => !option.MayBeDropped && option.IsApplied());

        Assert.Equal(applied, string.Join(' ', options.Select(option => option.Name)));
    }

    [Fact]
    public async Task Waiting_KMS_keeps_the_restore_open_until_a_new_HSM_discards_it()
    {
        var waiting = new RestoredKmsFolder(_site.Layout);
        var file = _site.Regions.FileOf(_site.Keep(Entry('a')));
        var input = new RestoreInput(file, BackupFile.Read(file), new(null, "z", _site.Layout.Ceremony), Plain with { IsAcceptedNext = true });
        var procedure = new ClusterRestore(_site.Layout, input, new FailingCommands(), _site, _site.Clock).Procedure;
        await procedure.Steps[0].Run(Cancel);
        waiting.Reserve(Cluster, replacesKms: false);
        var lostServers = new LostKmsServersFile(_site.Layout, Owner.ToDeployed().Id);
        lostServers.Write(["kms-of-another-backup"]);
        Directory.CreateDirectory(Path.Combine(_site.Layout.RestoredKms.Root, "kms"));
        Assert.True(procedure.Pauses());

        await Assert.ThrowsAsync<RefusalException>(() => procedure.Steps.Single(step => step.Id == "create-hsm").Run(Cancel));

        Assert.Equal((false, false), (waiting.Exists, procedure.Pauses()));
        Assert.False(lostServers.Exists);
    }

    [Theory]
    [InlineData("--zone", false, false, "--zone 1 (earlier: a)")]
    [InlineData("--zone", true, true, "--zone 1 (earlier: a)")]
    [InlineData("--zone", true, false, null)]
    [InlineData("--fips-certificate", false, false, "already exists without this FIPS provider")]
    public async Task Options_must_fit_an_earlier_HSM(string name, bool isLoaded, bool isOpen, string? cause)
    {
        Deploy(hasEtcd: false, hasHsm: true);
        var folder = Directory.CreateDirectory(_site.Layout.Hsm(DeploymentFile.Read(_site.Layout).Hsms[0].Id)).FullName;
        await File.WriteAllTextAsync(Path.Combine(folder, isLoaded ? "cluster.sealed" : "hsm.log"), "", Cancel);
        if (isOpen)
        {
            new Journal(_site.Layout).Change("restore", Cluster, _ => new JournalEntry("restore", Cluster, [], ""));
        }

        var file = _site.Regions.FileOf(_site.Keep(Entry('a')));
        var hsm = new NewHsm(null, "a", _site.Layout.Ceremony) { Given = [(name, "1")], Options = [name, "1"] };
        var input = new RestoreInput(file, BackupFile.Read(file), hsm, Plain);
        var check = new ClusterRestore(_site.Layout, input, commands: null!, _site, _site.Clock).Procedure.Steps[0];

        var failure = await Record.ExceptionAsync(() => check.Run(Cancel));

        Assert.Equal(cause is null ? null : typeof(RefusalException), failure?.GetType());
        Assert.Contains(cause ?? "", failure?.Message ?? "", StringComparison.Ordinal);
    }

    private static async Task<bool> RunsAsync(Procedure procedure, string id) => !await procedure.Steps.Single(step => step.Id == id).IsDone!(Cancel);

    private void Deploy(bool hasEtcd, bool hasHsm) =>
        DeploymentFile.Change(_site.Layout, record =>
            record with
            {
                Clusters = [Owner.ToDeployed() with { Member = hasEtcd ? new("one", "127.0.0.1", Cluster) : null }],
                Hsms = hasHsm ? [new(Maker, Cluster, "127.0.0.1", "file", "a")] : [],
            }
        );

    private Procedure ProcedureOf(RestoreOptions options)
    {
        var file = _site.Regions.FileOf(_site.Keep(Entry('a')));
        var input = new RestoreInput(file, BackupFile.Read(file), new(null, "a", _site.Layout.Ceremony), options);
        return new ClusterRestore(_site.Layout, input, commands: null!, _site, _site.Clock).Procedure;
    }

    private sealed class FailingCommands : IHsmCommands
    {
        private IReadOnlyList<string> _arguments = [];

        public SecretSource Source => SecretSource.None;

        public string? ValueOf(string option) => _arguments.SkipWhile(word => word != option).ElementAtOrDefault(1);

        public Task<bool> RunAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel)
        {
            _arguments = arguments;
            return Task.FromResult(false);
        }
    }
}
