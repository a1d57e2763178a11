using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Serving;
using Strongroom.Client;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Clusters.Usage.Metering;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Hsms.Removing;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Machines.Joining;
using Strongroom.Deployment.Machines.Removing;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Metrics;
using Strongroom.Store;
using Strongroom.Trail;

namespace Strongroom.Deployment.Machines.Port;

/// <summary>
/// Serves <see cref="MachinePort"/>. Clients have no identity here: the state and the usage are public, applying needs a token, and each change needs a request that admins
/// have approved.
/// </summary>
public sealed class MachineServer(
    Layout layout,
    EtcdMemberKeeper keeper,
    MachineServer.Listen listen,
    Func<CancellationToken, Task<ChildReport[]?>> servers,
    Func<DeploymentStatus, FindingList> diagnose,
    ILoggerFactory loggers,
    TimeProvider time
)
{
    private static readonly TimeSpan MemberWithin = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan TrailClosesWithin = TimeSpan.FromSeconds(15);

    private readonly ILogger _log = loggers.CreateLogger("machines");

    /// <summary>Listens until it is stopped, and passes the calls to the answers.</summary>
    public delegate Task Listen(IPEndPoint place, MemberFiles files, ControlAnswers answers, CancellationToken stop);

    public Func<MachineSpeed?> ReadSpeed { get; init; } = () => null;

    /// <summary>Empty until the port has been served.</summary>
    public IReadOnlyList<LimitUse> Limits { get; private set; } = [];

    public Task RunAsync(CancellationToken stop) => LastingServer.RunAsync("the port for other machines", ServeAsync, _log, stop);

    private static T ParseBody<T>(PortCall call, JsonTypeInfo<T> type) =>
        call.Body is [_, ..] && JsonSerializer.Deserialize(call.Body, type) is { } question ? question : throw new JsonException("it is empty or too long");

    private static PortReply ReplyWithJson<T>(T answer, JsonTypeInfo<T> type) =>
        new(StatusCodes.Status200OK, JsonSerializer.SerializeToUtf8Bytes(answer, type));

    // Returns the named machine's ports that this one can't reach. Anybody can ask, so only known machines are tried.
    private async Task<int[]> FindClosedPortsAsync(MachineList list, string? name, CancellationToken cancel)
    {
        var machine = Array.Find(list.Known, candidate => candidate.Name == name) ?? throw new RefusalException("There is no such machine.");

        // Skip the ports of a member that works, because etcd logs each test connection as a failed handshake.
        using var etcd = MemberView.Connect(list.Files);
        var memberStatus = etcd.FindStatusAsync(machine.EtcdAddress, cancel);
        await Task.WhenAny(memberStatus, Task.Delay(MemberWithin, cancel));
        var isMemberWorking = memberStatus.IsCompletedSuccessfully && await memberStatus is { Leader: not 0 };
        int[] workingPorts = isMemberWorking ? [MemberProgram.ClientPort, MemberProgram.PeerPort] : [];
        return await MachinePort.FindClosedPortsAsync(machine.Address, MachinePort.ListServedPorts(layout).Except(workingPorts), cancel);
    }

    // Serves the port until the listener ends, or this machine moves to a new etcd. Returns false if it runs no etcd.
    private async Task<bool> ServeAsync(CancellationToken stop)
    {
        if (MachineList.Find(layout) is not { Member.Peers: not null } list)
        {
            return false;
        }

        var endpoint = new IPEndPoint(IPAddress.Parse(list.Member.Address), MachinePort.Port);
        var freshFor = TimeSpan.FromSeconds(0.25);
        var state = new CachedCheck<MachineState?>(ReadStateAsync, freshFor, late: null, TimeProvider.System);
        var answers = new ControlAnswers();
        answers.Add(PortRequests.Call, (call, cancel) => AnswerAsync(call, state, cancel));
        answers.Add(PortRequests.NoteLimit, use =>
        {
            // The name goes into the metrics, so it is not taken from the request.
            Limits = [use with { Name = "machines-connections" }];
            return true;
        });
        using var stopListening = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var listening = listen(endpoint, list.Files, answers, stopListening.Token);
        if (listening.IsFaulted)
        {
            await listening; // Throws, because the port could not be opened.
        }

        bool IsCurrent() => !listening.IsCompleted && MachineList.Find(layout)?.Member.Store == list.Member.Store;
        try
        {
            await LastingServer.WatchAsync($"other machines at https://{endpoint}", IsCurrent, _log, state: null, stop);
        }
        finally
        {
            await stopListening.CancelAsync();
            await listening;
        }

        return true;
    }

    private async Task<PortReply> AnswerAsync(PortCall call, CachedCheck<MachineState?> state, CancellationToken cancel)
    {
        try
        {
            var list = MachineList.Require(layout);
            MachineAdmission Admission() => new(layout, list, time);
            JoinRequest Request() => ParseBody(call, JoinJson.Default.JoinRequest);
            JoinQuestion Question() => ParseBody(call, JoinJson.Default.JoinQuestion);
            Task<JoinOffer> OfferAsync() => new Invitation(layout, list, time).OfferAsync(Question(), IPAddress.Parse(call.From), cancel);
            return call.Path switch
            {
                "/state" => ReplyWithJson(await CompleteStateAsync(list, state), MachineJson.Default.MachineState),
                "/time" => ReplyWithJson($"{DateTimeOffset.UtcNow:O}", MachineJson.Default.String),
                "/usage" => ReplyWithJson(UsageOfMachines.ReadShare(layout, list.Cluster.Cluster), MachineJson.Default.UsageMonthArray),
                "/closed-ports" => ReplyWithJson(await FindClosedPortsAsync(list, call.MachineName, cancel), MachineJson.Default.Int32Array),
                "/offer" => ReplyWithJson(await OfferAsync(), JoinJson.Default.JoinOffer),
                "/join" => ReplyWithJson(await Admission().ContinueAsync(Request(), cancel), JoinJson.Default.JoinAnswer),
                "/undo" => ReplyWithJson(await Admission().UndoAsync(Request(), cancel), JoinJson.Default.JoinAnswer),
                "/erase" => ReplyWithJson(await EraseAsync(list, ParseBody(call, MachineJson.Default.String), cancel), MachineJson.Default.ByteArray),
                _ => throw new RefusalException("There is no such function."),
            };
        }
        catch (Exception refused) when (IsCallersFault(refused))
        {
            var remedyLine = refused is RefusalException { Remedy: { } remedy } ? $"\n{remedy}" : "";
            return new(StatusCodes.Status400BadRequest, Encoding.UTF8.GetBytes(refused.Message.ReplaceLineEndings(" ") + remedyLine));
        }
        catch (Exception failed) when (failed is RefusalException or StoreException or HsmRefusedException or HsmUnreachableException or IOException)
        {
            return new(StatusCodes.Status503ServiceUnavailable, Encoding.UTF8.GetBytes(failed.Message.ReplaceLineEndings(" ")));
        }
        catch (Exception unexpected) when (unexpected is not OperationCanceledException)
        {
            // Anybody can call, so only the log gets the cause.
            _log.PortCallFailed(unexpected);
            return new(StatusCodes.Status500InternalServerError, "The other machine has failed. Its servers.log has the cause."u8.ToArray());
        }
    }

    private static bool IsCallersFault(Exception refused) =>
        refused
            is RefusalException { Problem: not (Problem.Unavailable or Problem.NotCommitted) }
                or JsonException
                or CryptographicException
                or ArgumentException
                or HsmRefusedException { Rv: Pkcs11.Ckr.ArgumentsBad or Pkcs11.Ckr.FunctionRejected };

    // Returns the cached state, completed with the fields that are read for each call.
    private async Task<MachineState> CompleteStateAsync(MachineList list, CachedCheck<MachineState?> cache)
    {
        var state = await cache.GetResultAsync() ?? throw new RefusalException("This machine does not find its state in time.", Problem.Unavailable);
        return state with
        {
            Trust = list.Files.LoadedTrustHash,
            IsBusy = keeper.IsBusy,
            Speed = ReadSpeed(),
            IsMemberSuspended = list.Data.IsSuspended,
            IsMoveInterrupted = InterruptedMove.Exists(layout),
            Fork = ForkReport.FindOpen(list),
            IsAccepting = Machines.Forks.ForkFacts.IsAccepting(layout, list.Cluster),
            IsDiskFull = DiskRoom.IsFull(layout.Root),
            Trusts = [.. list.Known.Where(machine => machine.Stage != MachineStage.Leaving).Select(machine => MemberFiles.HashOf(machine.Certificate))],
        };
    }

    // Lets an HSM destroy its keys if admins have approved the removal of this machine. Returns its receipt.
    internal async Task<byte[]> EraseAsync(MachineList list, string id, CancellationToken cancel)
    {
        var hsm = DeploymentFile.Read(layout).Hsms.FirstOrDefault(record => record.Hsm == id && record.Cluster == list.Cluster.Cluster);
        var own = list.Own;
        if (hsm is null || own is null || !await IsRemovalApprovedAsync(list, own, hsm, cancel))
        {
            throw new RefusalException("Admins have not approved the removal of this machine.");
        }

        if (!new ErasureReceiptFile(ErasureReceiptFile.PathOf(layout, hsm)).Exists)
        {
            await CloseTrailAsync(cancel);
        }

        return (await new HsmMembership(layout, time).LeaveAsync(hsm, cancel)).ToArray();
    }

    // Asks the servers to close the trail, because an erased HSM can't sign the last calls. If that fails,
    // the removal continues, and readers of the trail report the gap.
    private async Task CloseTrailAsync(CancellationToken cancel)
    {
        if (await SupervisorSocket.AskAsync(layout.ServersSocket, SupervisorVerb.CloseTrail, cancel) is null)
        {
            return;
        }

        var poll = new PollTimer(TrailClosesWithin, time);
        await poll.WaitUntilAsync(() => TrailClosure.IsClosed(new(new TrailFolders(layout).LocalLog)), cancel);
    }

    private async Task<bool> IsRemovalApprovedAsync(MachineList list, Machine own, HsmRecord hsm, CancellationToken cancel)
    {
        if (new ErasureReceiptFile(ErasureReceiptFile.PathOf(layout, hsm)).Exists)
        {
            return true; // The HSM is erased already, so this is a repetition.
        }

        var requests = new PendingRequests(layout, list.Cluster);
        return await requests.FindAsync(MachineRemoval.OperationsOf(own, list.Cluster, isStolen: false), cancel) is { Missing: 0 };
    }

    /// <summary>Builds this machine's report. Each part counts as failing unless it has answered.</summary>
    internal async Task<MachineState?> ReadStateAsync(CancellationToken cancel)
    {
        var cluster = MachineList.Require(layout).Cluster.Cluster;

        // A hanging supervisor stops no calls, so it must not hide the state of the other parts.
        var reader = new StatusReader(layout, time) { SupervisorWithin = TimeSpan.FromSeconds(1) };
        var hsmsTask = reader.ReadHsmsAsync(cancel);
        var serversTask = servers(cancel);

        // Ignore timeouts. An HSM without its store can be too slow, and the other machine must still get an answer.
        await Task.WhenAll(hsmsTask, serversTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var backups = Array.Find(BackupCheck.Run(layout, time.GetUtcNow()), backup => backup.Cluster == cluster);
        var serversReport = serversTask.IsCompletedSuccessfully ? await serversTask : null;
        var serversReader = new ServersReader(layout);
        var hasApis = new EndpointFiles(layout).Exist;
        var state = new MachineState(
            InstalledPrograms.Version,
            MachineState.WithoutStore,
            hasApis ? MachineState.Failing : MachineState.NoApis,
            Trust: "",
            IsBusy: false,
            backups?.LastOfAnyMachine,
            backups?.IsFailing == true
        );
        if (!hsmsTask.IsCompletedSuccessfully)
        {
            // The servers may use the HSMs of other machines.
            var withoutHsms = serversReader.AddServerStates(new(layout.Root, SupervisorPid: 0, Hsms: []), serversReport);
            return hasApis && withoutHsms.ServersServe ? state with { Apis = MachineState.Ok } : state;
        }

        var status = await hsmsTask;
        status = status with { Hsms = Array.FindAll(status.Hsms, hsm => hsm.Cluster == cluster), Backups = backups is null ? [] : [backups] };
        var findings = diagnose(serversReader.AddServerStates(status, serversReport));
        return OwnState.ApplyFindings(state, status.Hsms, findings);
    }
}
