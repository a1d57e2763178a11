using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Machines.Joining;
using Strongroom.Deployment.Machines.Port;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Kms.Records;
using Strongroom.Manage.Tests.Deployment.Machines.Joining;
using Strongroom.Metrics;

namespace Strongroom.Manage.Tests.Deployment.Machines.Port;

[Collection(nameof(ScriptedClusters))]
public sealed class MachineServerAnswerTests(TestHsm hsm)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Server_reports_its_state_and_changes_nothing_without_approval()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter alone voter");
        cluster.List.SaveAndTrust([.. cluster.All[..3], cluster.All[3] with { Stage = MachineStage.Leaving }]);
        using var keeper = new EtcdMemberKeeper(cluster.Layout, NullLogger.Instance);
        var listening = new TaskCompletionSource<ControlAnswers>(TaskCreationOptions.RunContinuationsAsynchronously);
        var speed = new MachineSpeed(TimeSpan.FromSeconds(2), IsSlow: true);
        var server = new MachineServer(
            cluster.Layout,
            keeper,
            (_, _, given, ending) =>
            {
                listening.TrySetResult(given);
                return Waiting.ForeverAsync(ending);
            },
            _ => Task.FromResult<ChildReport[]?>(null),
            _ => new FindingList([]),
            NullLoggerFactory.Instance,
            new TestClock()
        )
        {
            ReadSpeed = () => speed,
        };
        using var stop = new CancellationTokenSource();
        var running = server.RunAsync(stop.Token);
        try
        {
            var answers = await listening.Task.WaitAsync(Waiting.Limit, Cancel);

            var state = await ReadStateAsync(answers);
            Assert.Equal(cluster.All[..3].Select(machine => MemberFiles.HashOf(machine.Certificate)), state.Trusts);
            Assert.Equal(cluster.List.Files.LoadedTrustHash, state.Trust);
            Assert.Equal(speed, state.Speed);
            Assert.Equal((false, false, false), (state.IsMemberSuspended, state.IsMoveInterrupted, state.IsAccepting));
            cluster.List.Data.Suspend();
            Assert.True((await ReadStateAsync(answers)).IsMemberSuspended);

            var fork = new ForkReport("1/9") { Commits = 4 }.Write(cluster.List);
            new Journal(cluster.Layout).Change(InterruptedMove.Command, TestHsm.Cluster, _ => new(InterruptedMove.Command, TestHsm.Cluster, [], "step"));
            state = await ReadStateAsync(answers);
            Assert.Equal(fork, state.Fork);
            Assert.True(state.IsMoveInterrupted);
            new OlderRecords(Directory.CreateDirectory(new KmsFiles(cluster.Layout).Folder).FullName).RequireDecision();
            Assert.True((await ReadStateAsync(answers)).IsAccepting);

            // No etcd listens, but the member of b reports a leader.
            Assert.DoesNotContain($"{MemberProgram.PeerPort}", (await CallAsync(answers, "/closed-ports", machine: "b")).Text);
            Assert.Contains($"{MemberProgram.PeerPort}", (await CallAsync(answers, "/closed-ports", machine: "c")).Text);

            var erasure = await CallAsync(answers, "/erase", $"\"{cluster.All[0].Hsms[0]}\"");
            Assert.Equal((400, "Admins have not approved the removal of this machine."), erasure);
            Assert.Equal((400, "it is empty or too long"), await CallAsync(answers, "/undo"));

            var question = JsonSerializer.Serialize(new JoinQuestion("", "", default, "b", "", []), JoinJson.Default.JoinQuestion);
            Assert.Equal((500, "The other machine has failed. Its servers.log has the cause."), await CallAsync(answers, "/offer", question, from: "none"));

            var use = JsonSerializer.SerializeToUtf8Bytes(new LimitUse("x", 1, 2, 3, 4), PortRequests.NoteLimit.Input);
            await answers.RunAsync(PortRequests.NoteLimit.Name, use, Cancel);
            Assert.Equal(new LimitUse("machines-connections", 1, 2, 3, 4), Assert.Single(server.Limits));

            var token = JoinToken.Create(cluster.Folder.Cluster.Id, cluster.List.Files, DateTimeOffset.UtcNow);
            var request = Applicant.RequestTo(TestHsm.Cluster, token.Text);
            var body = JsonSerializer.Serialize(request, JoinJson.Default.JoinRequest);
            Assert.Equal((400, "There is no such request to join."), await CallAsync(answers, "/undo", body));

            // A new machine keeps trying while this one can't read the list of machines.
            File.Delete(Path.Combine(cluster.Layout.Hsm(HsmId.Parse(cluster.All[0].Hsms[0])), "cluster.sealed"));
            Assert.Equal(503, (await CallAsync(answers, "/join", body)).Status);
        }
        finally
        {
            await stop.CancelAsync();
            await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    private static async Task<MachineState> ReadStateAsync(ControlAnswers answers)
    {
        var (_, text) = await Waiting.ForAsync(() => CallAsync(answers, "/state"), reply => reply.Status != 503);
        return JsonSerializer.Deserialize(text, MachineJson.Default.MachineState)!;
    }

    private static async Task<(int Status, string Text)> CallAsync(
        ControlAnswers answers,
        string path,
        string body = "",
        string? machine = null,
        string from = "127.0.0.1"
    )
    {
        var call = JsonSerializer.SerializeToUtf8Bytes(new PortCall(path, machine, from, Encoding.UTF8.GetBytes(body)), PortRequests.Call.Input);
        var reply = JsonSerializer.Deserialize(await answers.RunAsync(PortRequests.Call.Name, call, Cancel), PortRequests.Call.Output)!;
        return (reply.Status, Encoding.UTF8.GetString(reply.Body));
    }
}
