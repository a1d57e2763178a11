using Strongroom.Deployment;
using Strongroom.Deployment.Backups.TestRestore;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Pkcs11;
using Strongroom.Wire;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.TestRestore;

public sealed class BackupTestTests : IAsyncDisposable
{
    private static readonly TestAuthority Root = new("root");

    // The copy must not use the cluster's etcd.
    private static readonly DeployedCluster OnEtcd = Owner.ToDeployed() with { Etcd = [] };

    private readonly BackupSite _site = new();
    private readonly RecordedHsmCommands _commands = new();
    private readonly List<string> _calls = [];
    private readonly ScriptedHsmSocket _own;
    private readonly ScriptedHsmSocket _trial;
    private readonly string _ceremony;

    public BackupTestTests()
    {
        _own = _site.AddHsm();
        _ceremony = _site.NewFolder("safe");
        File.WriteAllText(Path.Combine(_ceremony, "owner-root.crt"), Root.Pem);
        _trial = new(_own.Deployed, Path.Combine(_ceremony, "t.sock"), Path.Combine(_ceremony, "link"));
        _trial.On<AcceptStoreRequest, AcceptStoreReply>(request =>
        {
            _calls.Add($"accept {request.Words[0].User}");
            return new(1, 'a', 2);
        });
        _trial.On<BackupWithKmsRequest, BackupWithKmsReply>(request =>
        {
            _calls.Add($"check {request.Path} '{request.KmsStore}'");
            return new(0, 0, 0, 0, 0);
        });
    }

    private IEnumerable<string> Failures => FailedBackupTest.ReadAll(_site.Layout, Cluster).Select(test => test.Cause);

    public async ValueTask DisposeAsync()
    {
        await _own.DisposeAsync();
        await _trial.DisposeAsync();
        _site.Dispose();
    }

    [Theory]
    [InlineData(0UL, null, null)]
    [InlineData(1UL, "alice", null)]
    [InlineData(1UL, null, $"Only a crypto user can use the keys of {Cluster}.")]
    public async Task Check_demands_a_user_only_for_a_cluster_with_keys(ulong keys, string? user, string? cause)
    {
        _site.List(_site.Put(Entry('a')));
        _own.Report = _own.Report with { Module = new() { Keys = keys } };

        var failure = await Record.ExceptionAsync(() => NewTest(user).CheckAsync(Cancel));

        Assert.Equal(cause, failure?.Message);
        Assert.Empty(Failures);
    }

    [Fact]
    public async Task Missing_backup_is_a_failed_test_but_foreign_roots_are_only_refused()
    {
        _site.List();
        using var foreign = new TestAuthority("foreign");
        using var certified = new TestAuthority("hsm", issuer: Root);
        var file = Path.Combine(Directory.CreateDirectory(Path.Combine(_site.Layout.Hsm(_own.Deployed.Id), "audit")).FullName, "hsm.crt");
        await File.WriteAllTextAsync(file, foreign.Pem, Cancel);

        var ofCheck = await Assert.ThrowsAsync<RefusalException>(() => NewTest().CheckAsync(Cancel));
        var ofRun = await Assert.ThrowsAsync<RefusalException>(RunAsync);

        Assert.All([ofCheck, ofRun], refusal => Assert.Equal($"The identity CAs in {_ceremony} have not certified the HSMs of {Cluster}.", refusal.Message));
        Assert.Empty(Failures);

        await File.WriteAllTextAsync(file, certified.Pem, Cancel);
        await Assert.ThrowsAsync<RefusalException>(() => NewTest().CheckAsync(Cancel));

        Assert.Equal($"{Cluster} has no backup in {Region}.", Assert.Single(Failures));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Backup_is_fetched_loaded_accepted_and_checked(bool isStored)
    {
        if (!isStored)
        {
            File.Delete(_site.Regions.RecordFile(Region));
        }

        var backup = Entry('a') with { HasKms = !isStored };
        _site.List(isStored ? _site.Put(backup) : _site.Keep(backup));
        SupervisedHsms.AddKms(_site.Layout, isStored ? OtherCluster : Cluster);

        await RunAsync();

        var folder = _site.Layout.BackupTest.Root;
        var key = isStored ? $"{folder}/root.key" : _site.Layout.RootKeyCopy(Maker);
        var arrival = _site.Layout.BackupTest.RestoredKms.Root;
        var kms = isStored ? "" : $" --kms-store {arrival}/kms/records/kms.db --kms-files {arrival}";
        Assert.Equal($"restore --state {folder}/hsm --backup {folder}/{IdOf('a')}.backup --root-key {key}{kms}", Assert.Single(_commands.Calls).Line);
        Assert.Equal(["accept anna", $"check {folder}/check '{(isStored ? "" : $"{folder}/kms/records/kms.db")}'"], _calls);
        Assert.Equal($"fetched {IdOf('a')} of 2030-01-01 00:00:00Z from {(isStored ? _site.Settings.Store : _site.Layout.Regions)}", _site.Reports[0].Text);
        Assert.Equal(!isStored, _site.Output.Contains("would be lost with this machine", StringComparison.Ordinal));
        Assert.EndsWith("the copy at epoch 1, sequence 97\nthe temporary HSM has opened every key", _site.Output, StringComparison.Ordinal);
        Assert.Empty(Failures);
    }

    [Theory]
    [InlineData("other cluster", "contains another backup than was stored", 0)]
    [InlineData("no KMS", "does not contain the cluster's KMS", 0)]
    [InlineData("not loaded", "was not restored", 1)]
    [InlineData("other hash", "contains another backup than was stored", 1)]
    [InlineData("other epoch", "contains another backup than was stored", 1)]
    [InlineData("other sequence", "contains another backup than was stored", 1)]
    [InlineData("unusable key", "can't decrypt 1 of the backup's keys", 1)]
    [InlineData("damaged", "has failed its check: a record is damaged", 1)]
    public async Task Fault_fails_the_test_is_recorded_and_leaves_no_folder(string fault, string cause, int loads)
    {
        _site.List(_site.Put(Entry('a')));
        _commands.Succeeds = fault != "not loaded";
        switch (fault)
        {
            case "other cluster":
                _site.Write(IdOf('a') + ".backup", ContentOf(Entry('a') with { Content = OtherCluster }), Now);
                break;
            case "no KMS":
                SupervisedHsms.AddKms(_site.Layout, Cluster);
                break;
            case "other hash":
                _site.FlipBit('a');
                break;
            case "other epoch":
                _trial.On<AcceptStoreRequest, AcceptStoreReply>(_ => new(2, 'a', 3));
                break;
            case "other sequence":
                _trial.On<AcceptStoreRequest, AcceptStoreReply>(_ => new(1, 'b', 2));
                break;
            case "unusable key":
                _trial.Report = _trial.Report with { UnusableKeys = 1 };
                break;
            case "damaged":
                _trial.Refuse(Function.BackupWithKms, Ckr.DeviceError, "a record is damaged");
                break;
        }

        var refusal = await Assert.ThrowsAsync<RefusalException>(RunAsync);

        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
        Assert.Equal((refusal.Message, loads), (Assert.Single(Failures), _commands.Calls.Count));
        Assert.False(Directory.Exists(_site.Layout.BackupTest.Root));
    }

    [Fact]
    public async Task Backup_of_an_earlier_release_passes_without_a_position()
    {
        _site.List(_site.Put(Entry('a') with { Position = null }));

        await RunAsync();

        Assert.EndsWith("has opened every key", _site.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Supervisor_removes_the_folder_of_a_killed_test_even_after_a_failed_attempt()
    {
        using var stop = new CancellationTokenSource();
        var folder = new TrialHsmFolder(_site.Layout);
        folder.Create();
        var brokenLock = Directory.CreateDirectory(folder.Root + ".lock");

        var cleaning = BackupTest.CleanUpAsync(_site.Layout, _site.Clock, stop.Token);
        var pause = await _site.Clock.NextWaitAsync();
        brokenLock.Delete();
        _site.Clock.Advance(pause);
        await _site.Clock.NextWaitAsync();
        await stop.CancelAsync();
        await cleaning;

        Assert.False(folder.Exists);
    }

    private BackupTest NewTest(string? user = null) =>
        new(_site.Layout, OnEtcd, _ceremony, user, _commands, new ScriptedStart(_site, Path.Combine(_ceremony, "t.sock")), _site.Clock);

    private async Task RunAsync()
    {
        using var secrets = new BackupTestSecrets();
        secrets.Admins.Add(new("anna", new byte[1], default));
        await NewTest().RunAsync(secrets, Cancel);
    }

    /// <summary>Puts a scripted HSM in the place of the temporary one, and ends the test before a key is used.</summary>
    private sealed class ScriptedStart(BackupSite site, string socket) : IProgress<ProgressReport>, IProcedureHook
    {
        public void Report(ProgressReport value) => site.Report(value);

        public Procedure Wrap(Procedure procedure)
        {
            var steps = procedure.Steps.TakeWhile(step => !step.Name.StartsWith("use a key", StringComparison.Ordinal));
            return procedure with
            {
                Steps = [.. steps.Select(step => step.Name.StartsWith("start", StringComparison.Ordinal) ? step with { Run = LinkAsync } : step)],
            };
        }

        private Task LinkAsync(CancellationToken cancel)
        {
            var state = Directory.CreateDirectory(new TrialHsmFolder(site.Layout).StateFolder).FullName;
            File.CreateSymbolicLink(Path.Combine(state, "control.sock"), socket);
            return Task.CompletedTask;
        }
    }
}
