using System.Text;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Hsms.Removing;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Manage.Tests.Deployment.Processes;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Hsms.Removing;

public sealed class HsmRemovalTests : IAsyncDisposable
{
    private readonly List<string> _calls = [];
    private readonly ScriptedHsms _hsms = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static WireAdminWord[] Admins => [new("alice", default, default)];

    private HsmMembership Membership => new(_hsms.Layout, TimeProvider.System);

    [Theory]
    [InlineData(HsmState.Active, false, "new", "has destroyed its keys and is removed")]
    [InlineData(HsmState.Initialized, false, "new", "has destroyed its keys and is removed")]
    [InlineData(HsmState.Active, true, "kept", "has destroyed its keys and is removed")]
    [InlineData(HsmState.Failed, true, "kept", "has destroyed its keys and is removed")]
    [InlineData(HsmState.Failed, false, "none", "is removed; it did not serve")]
    public async Task Removal_releases_then_erases_then_withdraws(HsmState state, bool hasReceipt, string receipt, string result)
    {
        var (staying, leaving) = (AddStaying(), AddLeaving());
        leaving.Enter(state);
        Directory.CreateDirectory(Path.Combine(_hsms.Layout.Hsm(leaving.Deployed.Id), "audit"));
        if (hasReceipt)
        {
            File.WriteAllText(ErasureReceiptFile.PathOf(_hsms.Layout, leaving.Deployed), "kept");
        }

        await RemoveAsync(leaving.Name);

        var erasure = receipt == "new" ? "erase, " : "";
        Assert.Equal($"release {leaving.Name} alice, {erasure}withdraw {leaving.Name} {receipt} alice", string.Join(", ", _calls));
        Assert.Contains($"{leaving.Name} {result}", _hsms.Printed);
        Assert.Contains("has begun epoch 1 ", _hsms.Printed);
        Assert.Equal(staying.Name, Assert.Single(DeploymentFile.Read(_hsms.Layout).Hsms).Hsm);
        Assert.False(Directory.Exists(_hsms.Layout.Hsm(leaving.Deployed.Id)));
        Assert.True(Directory.Exists(_hsms.Layout.LostAudit(leaving.Deployed.Id)));
    }

    [Theory]
    [InlineData(HsmState.Sealed, "other", "unseal it first.")]
    [InlineData(HsmState.Failed, "other", "repair it first.")]
    [InlineData(HsmState.Active, "other", null)]
    [InlineData(HsmState.Initialized, "other", null)]
    [InlineData(HsmState.Failed, "erased.receipt", null)]
    [InlineData(HsmState.Failed, "zeroized", null)]
    public async Task Warning_is_given_only_when_the_loss_can_be_avoided(HsmState state, string file, string? remedy)
    {
        var hsm = _hsms.Add("passphrase");
        hsm.Enter(state);
        hsm.Report = hsm.Report with { RootOfTrust = "passphrase" };
        File.WriteAllText(Path.Combine(_hsms.Layout.Hsm(hsm.Deployed.Id), file), "");
        var removal = new HsmRemoval(_hsms.Layout, _hsms.Folder, TimeProvider.System);

        var warning = await removal.FindLossWarningAsync(_hsms.Cluster, hsm.Name, hasReceipt: false, Cancel);

        Assert.Equal(remedy, warning?.Split("To avoid that, ")[^1]);
    }

    [Fact]
    public async Task Removal_says_when_the_epoch_stays()
    {
        AddStaying()
            .On<WithdrawHsmRequest, WithdrawHsmReply>(request =>
            {
                _hsms.Stop(request.Hsm);
                return new(0);
            });

        await RemoveAsync(AddLeaving().Name);

        Assert.Contains("has begun no new epoch", _hsms.Printed);
    }

    [Theory]
    [InlineData(HsmState.Sealed, Ckr.DeviceError, "no other HSM of")]
    [InlineData(HsmState.Active, Ckr.ActionProhibited, "the cause")]
    public async Task Hsm_keeps_its_keys_when_no_other_releases_it(HsmState other, ulong rv, string cause)
    {
        var (staying, leaving) = (AddStaying(), AddLeaving());
        staying.Enter(other);
        staying.Refuse(Function.ReleaseHsm, rv, "the cause");

        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => RemoveAsync(leaving.Name));

        Assert.Contains(cause, refusal.Message);
        Assert.Empty(_calls);
        Assert.Equal(other == HsmState.Sealed, refusal is RefusalException { Problem: Problem.NoOtherHsmServes });
        Assert.True(File.Exists(_hsms.Layout.RootKey(leaving.Deployed.Id)));
    }

    [Fact]
    public async Task Receipt_stays_when_the_withdrawal_fails()
    {
        AddStaying().Refuse(Function.WithdrawHsm, Ckr.DeviceError, "the store is away");
        var leaving = AddLeaving();

        await Assert.ThrowsAsync<HsmRefusedException>(() => RemoveAsync(leaving.Name));

        leaving.Stop();
        Assert.Equal("new", Encoding.UTF8.GetString((await Membership.LeaveAsync(leaving.Deployed, Cancel)).Span));
        Assert.Equal(2, DeploymentFile.Read(_hsms.Layout).Hsms.Length);
    }

    [Fact]
    public async Task Leave_is_refused_when_the_hsm_can_prove_nothing()
    {
        var leaving = AddLeaving();
        leaving.Stop();

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Membership.LeaveAsync(leaving.Deployed, Cancel));

        Assert.Contains("nobody can prove", refusal.Message);
    }

    [Theory]
    [InlineData(true, "has destroyed its keys and is removed")]
    [InlineData(false, "is removed; it is on another machine")]
    public async Task Removal_of_a_member_elsewhere_names_what_is_left_to_do(bool hasReceipt, string result)
    {
        await using var site = new ScriptedServingHsm();
        var (address, receipt) = ($"{site.EndPoint.Address}", site.Folder.PathOf("receipt"));
        var store = $"etcd://{address}:2379/{MachineFolder.ClusterName}?ca=/ca&cert=/crt&key=/key";
        File.WriteAllText(site.Layout.HsmSettings(site.Hsm.Deployed.Id), $$"""{"audit":{"forward":[{"name":"siem"}]},"store":"{{store}}"}""");
        File.WriteAllText(receipt, "receipt");
        site.Hsm.On((GetClusterInfoRequest _) => new GetClusterInfoReply("", "", 0, "", false, "", "1.2.3"));
        site.Hsm.On((ListHsmsRequest _) => new ListHsmsReply([new(site.Hsm.Name, address, 2223, "a"), new(ScriptedHsms.Remote, address, 2223, "b")]));
        site.Hsm.On((ReleaseHsmRequest _) => new ReleaseHsmReply());
        site.Hsm.On<WithdrawHsmRequest, WithdrawHsmReply>(_ =>
        {
            site.Hsm.Report = site.Hsm.Report with { Epoch = 4 };
            return new(4);
        });
        WireAdminWord[] admins = [new("alice", "password"u8.ToArray(), default)];
        var asking = new HsmRemoval(site.Layout, site.Folder, TimeProvider.System);
        var warning = await asking.FindLossWarningAsync(site.Cluster, ScriptedHsms.Remote, hasReceipt, Cancel);
        Assert.Equal(hasReceipt, warning is null);

        await new HsmRemoval(site.Layout, site.Folder, new Backups.SupervisedHsms.PausingClock()).RunAsync(
            null,
            ScriptedHsms.Remote,
            hasReceipt ? receipt : null,
            admins,
            Cancel
        );

        Assert.StartsWith($"{ScriptedHsms.Remote} {result}", site.Printed);
        Assert.Contains("has begun epoch 4 ", site.Printed);
        Assert.Contains("may lack the last records: siem.", site.Printed);
        Assert.Contains("run `strongroom cluster delete`", site.Printed);
        Assert.EndsWith($"kms server list --dir {site.Layout.Root} --cluster {MachineFolder.ClusterName}", site.Printed);
    }

    [Fact]
    public async Task Removal_uses_the_named_cluster_and_warns_of_its_receivers()
    {
        var (staying, leaving) = (AddStaying(), AddLeaving());
        var settings = _hsms.Layout.HsmSettings(staying.Deployed.Id);
        File.WriteAllText(settings, """{"audit":{"forward":[{"name":"siem"}]},""" + File.ReadAllText(settings)[1..]);
        DeploymentFile.Change(_hsms.Layout, record => record with { Clusters = [new("cluster-zzzzzzzzzzz", "FIPS", default), .. record.Clusters] });

        await new HsmRemoval(_hsms.Layout, _hsms.Folder, TimeProvider.System).RunAsync(MachineFolder.ClusterName, leaving.Name, null, Admins, Cancel);

        Assert.Contains($"forwards the logs of {leaving.Name}, so these receivers may lack the last records: siem.", _hsms.Printed);
        Assert.EndsWith($"removed HSMs are in {Path.GetDirectoryName(_hsms.Layout.LostAudit(leaving.Deployed.Id))}.", _hsms.Printed);
    }

    [Theory]
    [InlineData("none")]
    [InlineData("brought")]
    public async Task Removal_of_an_unlisted_hsm_sends_its_receipt_and_deletes_what_is_left(string receipt)
    {
        AddStaying();
        var left = Directory.CreateDirectory(_hsms.Layout.Hsm(HsmId.Parse(ScriptedHsms.Remote))).FullName;
        File.WriteAllText(_hsms.Layout.RootKey(HsmId.Parse(ScriptedHsms.Remote)), "key");
        File.WriteAllText(_hsms.Layout.HsmSettings(HsmId.Parse(ScriptedHsms.Remote)), "{}");
        File.WriteAllText(_hsms.Folder.PathOf("receipt"), receipt);

        await RemoveAsync(ScriptedHsms.Remote, receipt == "none" ? null : _hsms.Folder.PathOf("receipt"));

        Assert.Equal($"release {ScriptedHsms.Remote} alice, withdraw {ScriptedHsms.Remote} {receipt} alice", string.Join(", ", _calls));
        Assert.Contains("was removed from", _hsms.Printed);
        Assert.False(Directory.Exists(left));
    }

    [Fact]
    public async Task Removed_hsm_leaves_the_clients_and_only_a_copy_of_its_root_key_for_the_backups()
    {
        var (_, leaving) = (AddStaying(), AddLeaving());
        var (layout, cluster) = (_hsms.Layout, MachineFolder.ClusterName);
        var clients = ClientConfiguration.PathIn(layout);
        File.WriteAllText(clients, $$"""{"clusters":[{"cluster_id":"{{cluster}}","hsms":[]}]}""");
        File.WriteAllText(
            Path.Combine(Directory.CreateDirectory(layout.Regions).FullName, "one.backup"),
            $"strongroom-backup 1 {cluster} {leaving.Name} FIPS file 2030-01-01T00:00:00Z\n"
        );
        var key = layout.RootKey(leaving.Deployed.Id);
        var sharing = FileShare.ReadWrite | FileShare.Delete;
        using var blocks = new StreamReader(new FileStream(key, FileMode.Open, FileAccess.Read, sharing));

        await RemoveAsync(leaving.Name);

        Assert.Equal("key", File.ReadAllText(layout.RootKeyCopy(leaving.Name)));
        Assert.Equal("\0\0\0", await blocks.ReadToEndAsync(Cancel));
        Assert.Single(File.ReadAllLines(clients), line => line.Contains("127.0.0.1", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Stopped_hsm_should_be_started_first_unless_it_never_joined()
    {
        var hsm = _hsms.Add();
        hsm.Stop();
        var removal = new HsmRemoval(_hsms.Layout, _hsms.Folder, TimeProvider.System);

        var warning = await removal.FindLossWarningAsync(_hsms.Cluster, hsm.Name, hasReceipt: false, Cancel);
        File.Delete(Path.Combine(_hsms.Layout.Hsm(hsm.Deployed.Id), "cluster.sealed"));

        Assert.EndsWith($"start it first with `{OwnCommand.In(_hsms.Layout, "up")}`.", warning);
        Assert.Null(await removal.FindLossWarningAsync(_hsms.Cluster, hsm.Name, hasReceipt: false, Cancel));
        Assert.Null(await removal.FindLossWarningAsync(_hsms.Cluster, ScriptedHsms.Remote, hasReceipt: false, Cancel));
    }

    [Fact]
    public async Task Hsm_that_never_joined_is_only_deleted()
    {
        await using var site = new ScriptedServingHsm();
        var address = $"{site.EndPoint.Address}";
        var blank = site.Folder.AddHsm(address: address);
        site.Hsm.On((ListHsmsRequest _) => new ListHsmsReply([new(site.Hsm.Name, address, 2223, "a")]));
        site.Hsm.Refuse(Function.ReleaseHsm, Ckr.ArgumentsBad, "unknown");

        await new HsmRemoval(site.Layout, site.Folder, TimeProvider.System).RunAsync(null, blank.Hsm, null, [], Cancel);

        Assert.EndsWith($"{blank.Hsm} had not joined {blank.Cluster} yet, and is deleted", site.Printed);
        Assert.Equal(site.Hsm.Name, Assert.Single(DeploymentFile.Read(site.Layout).Hsms).Hsm);
        Assert.False(Directory.Exists(site.Layout.Hsm(blank.Id)));
    }

    [Fact]
    public async Task Removal_of_the_oldest_hsm_reports_the_newest_epoch_of_its_own_cluster()
    {
        var (leaving, staying) = (AddLeaving(), AddStaying());
        staying.Enter(HsmState.Initialized);
        _hsms.Add().Stop();
        _hsms.Folder.Save(new("cluster-zzzzzzzzzzz", "FIPS", default));
        var foreign = _hsms.Add();
        foreign.Report = foreign.Report with { Epoch = 9 };
        var removal = new HsmRemoval(_hsms.Layout, _hsms.Folder, TimeProvider.System);

        await removal.RunAsync(MachineFolder.ClusterName, leaving.Name, null, Admins, Cancel);

        Assert.Contains("has begun epoch 1 ", _hsms.Printed);
        Assert.DoesNotContain("Still removing", _hsms.Printed);
    }

    [Fact]
    public async Task Removal_keeps_the_folder_and_prints_a_note_while_the_process_runs()
    {
        var (_, leaving) = (AddStaying(), AddLeaving());
        using var pidFile = PidFile.TryTake(_hsms.Layout, TimeProvider.System);
        await using var supervisor = Supervise(leaving.Name, ChildState.Running);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var (clock, noteAfter) = (new TestClock(), TimeSpan.FromSeconds(10));
        var removal = new HsmRemoval(_hsms.Layout, _hsms.Folder, clock);

        var run = removal.RunAsync(null, leaving.Name, null, Admins, stop.Token);
        while (await clock.NextWaitAsync() != noteAfter)
        {
            Assert.False(run.IsCompleted);
        }

        await Waiting.UntilAsync(() => run.IsCompleted || supervisor.Verbs.Contains(SupervisorVerb.Reload));
        clock.Advance(noteAfter);
        await Waiting.UntilAsync(() => _hsms.Folder.Reports.Count > 0);
        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<Exception>(() => run);
        Assert.StartsWith($"Still removing {leaving.Name}.", _hsms.Printed);
        Assert.True(File.Exists(_hsms.Layout.RootKey(leaving.Deployed.Id)));
    }

    [Fact]
    public async Task Hsm_that_its_supervisor_cannot_start_should_be_repaired_first()
    {
        var hsm = _hsms.Add();
        hsm.Stop();
        using var pidFile = PidFile.TryTake(_hsms.Layout, TimeProvider.System);
        await using var supervisor = Supervise(hsm.Name, ChildState.Waiting);
        var removal = new HsmRemoval(_hsms.Layout, _hsms.Folder, new TestClock());

        var warning = await removal.FindLossWarningAsync(_hsms.Cluster, hsm.Name, hasReceipt: false, Cancel);

        Assert.EndsWith("repair it first.", warning);
    }

    // The product stops a supervisor that lists no servers, and that would end the test's process.
    private ScriptedSupervisor Supervise(string hsm, ChildState state) =>
        new(_hsms.Layout.SupervisorSocket) { Children = () => [new(hsm, state, 0, 1, ""), new(ServersProgram.Name, ChildState.Running, 0, 1, "")] };

    private Task RemoveAsync(string hsm, string? receiptFile = null) =>
        new HsmRemoval(_hsms.Layout, _hsms.Folder, TimeProvider.System).RunAsync(null, hsm, receiptFile, Admins, Cancel);

    private ScriptedHsmSocket AddStaying()
    {
        var hsm = _hsms.Add();
        hsm.On<ReleaseHsmRequest, ReleaseHsmReply>(request =>
        {
            _calls.Add($"release {request.Hsm} {request.Words[0].User}");
            return new();
        });
        hsm.On<WithdrawHsmRequest, WithdrawHsmReply>(request =>
        {
            var receipt = request.Receipt is { } bytes ? Encoding.UTF8.GetString(bytes.Span) : "none";
            _calls.Add($"withdraw {request.Hsm} {receipt} {request.Words[0].User}");
            hsm.Report = hsm.Report with { Epoch = 1 };
            _hsms.Stop(request.Hsm);
            return new(1);
        });
        return hsm;
    }

    private ScriptedHsmSocket AddLeaving()
    {
        var hsm = _hsms.Add();
        hsm.On<EraseRequest, EraseReply>(_ =>
        {
            _calls.Add("erase");
            return new("new"u8.ToArray());
        });
        return hsm;
    }

    public ValueTask DisposeAsync() => _hsms.DisposeAsync();
}
