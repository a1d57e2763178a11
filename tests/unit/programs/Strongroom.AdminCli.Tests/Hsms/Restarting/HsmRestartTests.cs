using System.Net;
using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Restarting;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.XksServing;
using Strongroom.Files;
using Strongroom.Metrics;
using Strongroom.Wire;
using Strongroom.Xks;

namespace Strongroom.AdminCli.Tests.Hsms.Restarting;

public sealed class HsmRestartTests : IAsyncDisposable
{
    private const string ClusterName = AnsweringMachine.ClusterName;

    private readonly AnsweringMachine _machine = new() { Source = SecretSource.Terminal };
    private readonly List<HsmRunState> _shown = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private HsmRestart Restarter => new(_machine.Layout, _machine, _machine, _machine.Time, status => _shown.Add(status.Hsms[0].State));

    [Theory]
    [InlineData("passphrase", "", HsmState.Active, "|every HSM serves")]
    [InlineData("file", "no memory", HsmState.Active, "|every HSM serves")]
    [InlineData("file", "", HsmState.Initialized, "|HSM is restarted")]
    [InlineData("file", "", HsmState.Failed, "")]
    [InlineData("file", "", HsmState.Unaccepted, "")]
    public async Task Restart_shows_the_status_and_says_whether_the_hsm_is_back(string root, string obstacle, HsmState after, string result)
    {
        var hsm = Add(root, obstacle, after);

        Assert.Equal(result.Length > 0, await Restarter.RunAsync(null, hsm.Name, Cancel));

        Assert.Equal($"Restarting HSM{result}", _machine.Printed.Replace(hsm.Name, "HSM", StringComparison.Ordinal));
        Assert.Equal((HsmRunState)after, Assert.Single(_shown));
        Assert.Empty(_machine.Commands);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Sealed_hsm_is_unsealed_by_a_person_or_meanwhile_by_the_service(bool isByPerson)
    {
        var hsm = Add("passphrase", "no memory", HsmState.Sealed);
        _machine.OnCommand = () =>
        {
            hsm.Enter(HsmState.Active);
            return isByPerson;
        };

        Assert.True(await Restarter.RunAsync(null, hsm.Name, Cancel));

        Assert.Equal(
            $"Restarting {hsm.Name}|The restart seals {hsm.Name}, because no memory.|{hsm.Name} of {ClusterName} is sealed|every HSM serves",
            _machine.Printed
        );
        Assert.Equal($"unseal --state {hsm.Folder} True", _machine.Commands);
    }

    [Fact]
    public async Task Nobody_is_asked_when_the_service_unseals_the_hsm_soon()
    {
        var hsm = Add("passphrase", "no memory", HsmState.Sealed);
        _machine.Time.OnPause = () => hsm.Enter(HsmState.Active);

        Assert.True(await Restarter.RunAsync(null, hsm.Name, Cancel));
        Assert.Empty(_machine.Commands);
    }

    [Fact]
    public async Task Restart_fails_when_the_hsm_stays_sealed()
    {
        var hsm = Add("shares", "no memory", HsmState.Sealed);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Restarter.RunAsync(null, hsm.Name, Cancel));
        Assert.StartsWith($"{hsm.Name} is sealed; the line above", refusal.Message);
        Assert.Equal(OwnCommand.In(_machine.Layout, "unseal"), refusal.Remedy);

        _machine.OnCommand = () => true;
        Assert.False(await Restarter.RunAsync(null, hsm.Name, Cancel));
    }

    [Fact]
    public async Task Restart_within_a_procedure_refuses_when_the_hsm_fails()
    {
        var hsm = Add("file", "", HsmState.Failed);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Restarter.RestartAsync(hsm.Deployed, Cancel));

        Assert.Equal($"{hsm.Name} is failed after its restart: the cause", refusal.Message);
        Assert.Equal(OwnCommand.In(_machine.Layout, "logs", "--hsm", hsm.Name), refusal.Remedy);
    }

    [Fact]
    public async Task Supervisor_restarts_the_hsm_only_after_a_failed_hand_over()
    {
        _machine.ReportsHsms = false;
        var willing = Add("file", "", HsmState.Active);
        var unwilling = Add("file", "no memory", HsmState.Active);

        Assert.True(await Restarter.RunAsync(null, willing.Name, Cancel));
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Restarter.RunAsync(null, unwilling.Name, Cancel));

        Assert.EndsWith($"does not run {unwilling.Name}.", refusal.Message);
    }

    [Fact]
    public async Task Silent_hsm_is_not_back_while_it_stays_silent()
    {
        var hsm = _machine.Add("passphrase");
        hsm.Stop();

        Assert.False(await Restarter.RunAsync(null, hsm.Name, Cancel));
        Assert.Equal($"Restarting {hsm.Name}|The restart seals {hsm.Name}, because it does not answer.", _machine.Printed);
    }

    [Fact]
    public async Task Hsm_gets_the_shared_settings_before_and_after_its_restart()
    {
        const string Member = "zeroizeAfterFailedUnseals";
        var hsm = _machine.Add();
        var shared = 5;
        int? atStart = null;
        hsm.On<ReadSharedRecordsRequest, ReadSharedRecordsReply>(_ =>
        {
            var writes = RecordSet.Empty.WritesTo(RecordSet.Empty.With(SharedValue.Kind, new SharedValue($"hsm/{Member}", $"{shared}", shared)));
            return new("", (ulong)shared, 0, [.. writes.Select(write => new WireSharedRecord(write.Path, write.Content))], false);
        });
        OnRestart(hsm, "", () => (atStart, shared) = (ReadSetting(), 6));

        await Restarter.RunAsync(null, hsm.Name, Cancel);

        Assert.Equal(5, atStart);
        Assert.Equal(6, ReadSetting());

        int? ReadSetting() => (int?)SavedJson.ReadNode(_machine.Layout.HsmSettings(hsm.Deployed.Id))![Member];
    }

    [Fact]
    public async Task Last_serving_hsm_is_neither_restarted_nor_moved()
    {
        var hsm = _machine.Add("passphrase");
        _machine.Add("passphrase", HsmState.Sealed);
        var address = HsmAddress.Choose(new HashSet<string>());

        var restart = await Assert.ThrowsAsync<RefusalException>(() => Restarter.RunAsync(null, hsm.Name, Cancel));
        var move = await Assert.ThrowsAsync<RefusalException>(() => Restarter.SetAddressAsync(null, hsm.Name, address, Cancel));

        Assert.StartsWith("No other HSM of", restart.Message);
        Assert.Equal(restart.Message, move.Message);
        Assert.Equal(hsm.Deployed.Address, HsmSettings.ReadAddress(_machine.Layout, hsm.Deployed.Id));
    }

    [Fact]
    public async Task SetAddress_restarts_nothing_when_the_hsm_serves_there_already()
    {
        var hsm = _machine.Add("passphrase");
        _machine.Add("passphrase", HsmState.Sealed);
        var address = HsmAddress.Choose(new HashSet<string>());
        hsm.Report = hsm.Report with { Address = $"{address}:2223" };

        Assert.True(await Restarter.SetAddressAsync(null, hsm.Name, address, Cancel));

        Assert.Equal($"{hsm.Name} serves at {address} already", _machine.Printed);
        Assert.Equal($"{address}", DeploymentFile.Read(_machine.Layout).Hsms[0].Address);
    }

    [Theory]
    [InlineData(ClusterName, false, true)]
    [InlineData(ClusterName, true, false)]
    [InlineData("cluster-zzzzzzzzzzz", false, false)]
    public async Task SetAddress_restarts_the_servers_only_when_their_KMS_has_no_other_hsm(string ofKms, bool hasOtherHsm, bool restartsServers)
    {
        var hsm = _machine.Add();
        var address = HsmAddress.Choose(new HashSet<string>());
        OnRestart(hsm, "", () => hsm.Report = hsm.Report with { Address = $"{HsmSettings.ReadAddress(_machine.Layout, hsm.Deployed.Id)}:2223" });
        var kms = new KmsFiles(_machine.Layout);
        Directory.CreateDirectory(kms.Folder);
        kms.Write(new(1, ofKms, "a"));
        if (hasOtherHsm)
        {
            _machine.Add();
        }

        var failure = await Record.ExceptionAsync(() => Restarter.SetAddressAsync(null, hsm.Name, address, Cancel));

        // This supervisor runs no servers, so it can't restart them.
        Assert.Equal(restartsServers ? $"The supervisor of {_machine.Layout.Root} does not run servers." : null, failure?.Message);
        Assert.Equal($"Restarting {hsm.Name}{(restartsServers ? "" : "|every HSM serves")}", _machine.Printed);
        Assert.Equal($"{address}", DeploymentFile.Read(_machine.Layout).Hsms[0].Address);
    }

    [Fact]
    public async Task SetAddress_restarts_the_servers_when_they_run_an_XKS_proxy()
    {
        var hsm = Add("file", "", HsmState.Active);
        var address = HsmAddress.Choose(new HashSet<string>());
        var proxy = new XksRecord(XksRecord.CurrentFormat, ClusterName, "127.0.0.1:1", "c", "k", "u", "p");
        XksSetup.FileOf(_machine.Layout).Change(_ => proxy);

        var failure = await Record.ExceptionAsync(() => Restarter.SetAddressAsync(null, hsm.Name, address, Cancel));

        Assert.Equal($"The supervisor of {_machine.Layout.Root} does not run servers.", failure?.Message);
    }

    [Theory]
    [InlineData(HsmState.Active)]
    [InlineData(HsmState.Failed)]
    public async Task SetAddress_names_all_addresses_for_other_machines_when_the_hsm_is_back(HsmState after)
    {
        // The settings already have this address, so the command does not try to bind it. Nothing connects to it.
        var address = IPAddress.Parse("192.0.2.1");
        var hsm = _machine.Add();
        _machine.Add(address: "127.0.0.2");
        HsmSettings.WriteAddress(_machine.Layout, hsm.Deployed.Id, address);
        OnRestart(hsm, "", () => hsm.Report = hsm.Report with { Address = $"{address}:2223", State = (ulong)after });

        var isBack = await Restarter.SetAddressAsync(null, hsm.Name, address, Cancel);

        var advice = $"|configure-cli -a {address} 127.0.0.2|configure-pkcs11 -a {address} 127.0.0.2";
        Assert.Equal(after == HsmState.Active, isBack);
        Assert.EndsWith(isBack ? advice : $"Restarting {hsm.Name}", _machine.Printed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task SetAddress_restarts_a_silent_hsm_that_has_the_address_already()
    {
        var hsm = _machine.Add();
        hsm.Stop();

        Assert.False(await Restarter.SetAddressAsync(null, hsm.Name, IPAddress.Loopback, Cancel));
        Assert.Equal($"Restarting {hsm.Name}", _machine.Printed);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task No_other_command_can_change_the_hsms_during_a_restart(bool moves)
    {
        var hsm = _machine.Add();
        var lockFile = Path.Combine(_machine.Layout.Root, "changes.lock");
        var isLocked = false;
        OnRestart(hsm, "", () =>
        {
            using var taken = ChangeLock.TryOpenExclusively(lockFile);
            isLocked = taken is null;
        });

        await (
            moves ? Restarter.SetAddressAsync(null, hsm.Name, HsmAddress.Choose(new HashSet<string>()), Cancel) : Restarter.RunAsync(null, hsm.Name, Cancel)
        );

        Assert.True(isLocked);
    }

    [Fact]
    public async Task Last_serving_hsm_is_not_restarted_when_it_was_silent_only_at_first()
    {
        var hsm = _machine.Add();
        var other = _machine.Add("passphrase", HsmState.Sealed);
        var hidden = hsm.SocketFile + ".hidden";
        File.Move(hsm.SocketFile, hidden, overwrite: true);
        other.On<GetHsmReportRequest, GetHsmReportReply>(_ =>
        {
            if (File.Exists(hidden))
            {
                File.Move(hidden, hsm.SocketFile, overwrite: true);
            }

            return new(HsmReport.Format, other.Report.Encode());
        });

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Restarter.RunAsync(null, hsm.Name, Cancel));

        Assert.Equal($"No other HSM of {ClusterName} serves, so {hsm.Name} is not restarted.", refusal.Message);
        Assert.Equal(OwnCommand.In(_machine.Layout, "status"), refusal.Remedy);
    }

    [Fact]
    public async Task Hsm_stays_sealed_if_the_cluster_may_be_restored_elsewhere()
    {
        var hsm = Add("passphrase", "no memory", HsmState.Sealed);
        new HsmClusterFiles(_machine.Layout, hsm.Deployed.Id).WriteUnknownHsms(["backup-zzzzzzzzzzz", "hsm-zzzzzzzzzzz"]);
        _machine.OnCommand = () => throw new InvalidOperationException("The passphrase was asked for.");

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Restarter.RunAsync(null, hsm.Name, Cancel));

        Assert.Contains($"{ClusterName} may have been restored elsewhere", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(OwnCommand.In(_machine.Layout, "unseal"), refusal.Remedy);
    }

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    private static void OnRestart(AnsweringHsm hsm, string obstacle, Action restart) =>
        hsm.On<RestartRequest, RestartReply>(request =>
        {
            if (!request.CheckOnly)
            {
                restart();
                File.SetLastWriteTimeUtc(hsm.SocketFile, DateTime.UtcNow.AddHours(1));
            }

            return new(obstacle);
        });

    private AnsweringHsm Add(string root, string obstacle, HsmState after)
    {
        var hsm = _machine.Add(root);
        OnRestart(hsm, obstacle, () => hsm.Enter(after));
        return hsm;
    }
}
