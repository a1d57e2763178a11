using System.Security.Cryptography;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Port;
using Strongroom.Deployment.Machines.Removing;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Processes;
using Strongroom.Pkcs11;
using Strongroom.Store;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Machines.Port;

/// <summary>The answers for which the server asks this machine's HSM.</summary>
public sealed class MachineServerHsmTests : IAsyncDisposable
{
    private readonly ScriptedHsms _hsms = new();
    private readonly TestClock _clock = new();
    private readonly List<DeploymentStatus> _diagnosed = [];
    private readonly ScriptedHsmSocket _hsm;
    private readonly HsmRecord _foreign;
    private readonly EtcdMemberKeeper _keeper;

    public MachineServerHsmTests()
    {
        _hsms.Folder.AddMember();
        _hsm = _hsms.Add();
        var foreign = _hsms.Folder.AddHsm() with { Cluster = "cluster-zzzzzzzzzzz" };
        DeploymentFile.Change(_hsms.Layout, record =>
            record with
            {
                Clusters = [new(foreign.Cluster, "FIPS", default), .. record.Clusters],
                Hsms = [foreign, _hsm.Deployed],
            }
        );
        _foreign = foreign;
        _keeper = new(_hsms.Layout, NullLogger.Instance);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync()
    {
        _keeper.Dispose();
        return _hsms.DisposeAsync();
    }

    [Fact]
    public async Task Hsm_is_erased_once_after_all_approvals_and_after_the_wait_for_the_trail()
    {
        var list = _hsms.Folder.List;
        var own = MachineFolder.Named('a') with { Certificate = list.Files.ReadCertificate(), Hsms = [_hsm.Name] };
        list.SaveAndTrust([own]);
        var operations = MachineRemoval.OperationsOf(own, list.Cluster, isStolen: false);
        var request = new WirePendingRequest(7, "id", 0, "", "", "", "", 0, false) { Missing = 1 };
        _hsm.On<OpenRequestRequest, OpenRequestReply>(asked => new(asked.Acts == operations ? [request] : []));
        List<string> erased = [];
        _hsm.On<EraseRequest, EraseReply>(asked =>
        {
            erased.Add(asked.Hsm);
            return new(new byte[] { 1, 2, 3 });
        });
        Directory.CreateDirectory(new TrailFolders(_hsms.Layout).LocalLog);
        await using var servers = new ScriptedSupervisor(_hsms.Layout.ServersSocket);
        var server = ServerWith(null);

        await Assert.ThrowsAsync<RefusalException>(() => EraseAsync(_hsm.Name));
        request = request with { Missing = 0 };
        await Assert.ThrowsAsync<RefusalException>(() => EraseAsync(_foreign.Hsm));
        Assert.Empty(servers.Verbs);

        var erasing = EraseAsync(_hsm.Name);
        await Task.WhenAny(erasing, _clock.NextWaitAsync());
        _clock.Advance(TimeSpan.FromSeconds(14));
        await Task.WhenAny(erasing, _clock.NextWaitAsync());
        Assert.Empty(erased);
        _clock.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal("010203", Convert.ToHexString(await erasing));

        // An erased HSM can't read the requests.
        request = request with { Missing = 1 };
        Assert.Equal("010203", Convert.ToHexString(await EraseAsync(_hsm.Name)));
        Assert.Equal(_hsm.Name, Assert.Single(erased));
        Assert.Equal(SupervisorVerb.CloseTrail, Assert.Single(servers.Verbs));

        Task<byte[]> EraseAsync(string id) => server.EraseAsync(list, id, Cancel).WaitAsync(Waiting.Limit, Cancel);
    }

    [Theory]
    [InlineData(false, "none")]
    [InlineData(true, "ok")]
    public async Task State_is_derived_from_the_servers_and_only_the_hsms_and_backups_of_this_cluster(bool hasEndpoint, string apis)
    {
        if (hasEndpoint)
        {
            AddEndpoint();
        }

        var state = await ServerWith([new("part", ChildState.Running, 0, 0, "")]).ReadStateAsync(Cancel);

        Assert.Equal((InstalledPrograms.Version, "active", apis, false), (state!.Version, state.Hsm, state.Apis, state.IsBusy));
        var status = Assert.Single(_diagnosed);
        Assert.Equal(_hsm.Name, Assert.Single(status.Hsms).Hsm);
        Assert.Equal("part", Assert.Single(status.Servers).Name);
        var backups = Assert.Single(status.Backups);
        Assert.Equal((MachineFolder.ClusterName, backups.IsFailing), (backups.Cluster, state.AreBackupsFailing));
    }

    [Theory]
    [InlineData(true, ChildReport.EndpointName, ChildState.Running, "ok")]
    [InlineData(true, ChildReport.EndpointName, ChildState.Waiting, "failing")]
    [InlineData(true, ChildReport.KmsName, ChildState.Running, "failing")]
    [InlineData(false, ChildReport.KmsName, ChildState.Waiting, "none")]
    public async Task State_has_the_servers_when_the_hsm_is_late(bool hasApis, string part, ChildState its, string apis)
    {
        if (hasApis)
        {
            AddEndpoint();
        }

        var server = ServerWith([new(part, its, 0, 0, "")]);
        using var late = new CancellationTokenSource();
        await late.CancelAsync();

        var state = await server.ReadStateAsync(late.Token);

        Assert.Equal(("no store", apis), (state!.Hsm, state.Apis));
        Assert.Null(state.Faults);
    }

    [Fact]
    public async Task Port_opens_again_when_its_listener_ends_or_the_machine_gets_another_etcd()
    {
        var starts = 0;
        var server = ServerThat(
            async (_, _, _, ending) =>
            {
                var start = Interlocked.Increment(ref starts);
                if (start == 2)
                {
                    _hsms.Folder.ChangeMember(member => member with { Store = "next" });
                }

                if (start > 1)
                {
                    await Waiting.ForeverAsync(ending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
                }
            },
            () => null
        );

        using var stop = new CancellationTokenSource();
        var running = server.RunAsync(stop.Token);
        await Waiting.UntilAsync(() => Volatile.Read(ref starts) == 3);
        await stop.CancelAsync();
        await running;

        // Without a running member, the port stays closed.
        _hsms.Folder.ChangeMember(member => member with { Peers = null });
        using var stopAgain = new CancellationTokenSource();
        running = server.RunAsync(stopAgain.Token);
        await stopAgain.CancelAsync();
        await running;
        Assert.Equal(3, starts);
    }

    // Callers give up after a 400, and try again after a 503.
    [Fact]
    public async Task Status_of_a_failed_call_says_whether_a_repetition_can_help()
    {
        (Exception Failure, int Status)[] cases =
        [
            (new RefusalException("refused"), 400),
            (new CryptographicException(), 400),
            (new ArgumentException("The value is wrong."), 400),
            (new HsmRefusedException("", Ckr.ArgumentsBad, "refused"), 400),
            (new HsmRefusedException("", Ckr.FunctionRejected, "refused"), 400),
            (new HsmRefusedException("", Ckr.DeviceError, "failed"), 503),
            (new RefusalException("away", Problem.Unavailable), 503),
            (new RefusalException("conflict", Problem.NotCommitted), 503),
            (new StoreAwayException("away"), 503),
            (new HsmUnreachableException("away", mayHaveTakenEffect: false), 503),
            (new IOException(), 503),
        ];
        var next = cases[0].Failure;
        var listening = new TaskCompletionSource<ControlAnswers>(TaskCreationOptions.RunContinuationsAsynchronously);
        var server = ServerThat(
            (_, _, answers, ending) =>
            {
                listening.TrySetResult(answers);
                return Waiting.ForeverAsync(ending);
            },
            () => throw next
        );
        using var stop = new CancellationTokenSource();
        var running = server.RunAsync(stop.Token);
        var control = new ControlPlaneClient(_hsms.Layout, await listening.Task.WaitAsync(Waiting.Limit, Cancel));

        List<int> statuses = [];
        foreach (var (failure, _) in cases)
        {
            next = failure;
            var reply = await Waiting.ForAsync(
                () => control.AskAsync(PortRequests.Call, new PortCall("/state", null, "127.0.0.1", []), Cancel),
                answer => !answer.Body.AsSpan().StartsWith("This machine does not find its state"u8)
            );
            statuses.Add(reply.Status);
        }

        await stop.CancelAsync();
        await running;
        Assert.Equal(cases.Select(one => one.Status), statuses);
    }

    // The report of its servers fails, which must not hide the rest of the state.
    private MachineServer ServerThat(MachineServer.Listen listen, Func<MachineSpeed?> readSpeed)
    {
        var reports = Task.FromException<ChildReport[]?>(new IOException());
        return new(_hsms.Layout, _keeper, listen, _ => reports, Diagnose, NullLoggerFactory.Instance, _clock) { ReadSpeed = readSpeed };
    }

    private void AddEndpoint()
    {
        var endpoint = new EndpointFiles(_hsms.Layout);
        endpoint.CreateFolder();
        endpoint.Write(new(1, "127.0.0.1", 2226, "xx-central-1", PlainHttp: true));
    }

    private MachineServer ServerWith(ChildReport[]? reports) =>
        new(_hsms.Layout, _keeper, (_, _, _, _) => Task.CompletedTask, _ => Task.FromResult(reports), Diagnose, NullLoggerFactory.Instance, _clock);

    private FindingList Diagnose(DeploymentStatus status)
    {
        _diagnosed.Add(status);
        return new([]);
    }
}
