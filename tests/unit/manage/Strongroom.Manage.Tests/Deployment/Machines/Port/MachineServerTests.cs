using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Joining;
using Strongroom.Deployment.Machines.Port;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.UserSeparation;
using Strongroom.Deployment.Servers.ControlPlane;

namespace Strongroom.Manage.Tests.Deployment.Machines.Port;

public sealed class MachineServerTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Port_tells_its_time_and_passes_refusals_on_with_their_kind()
    {
        using var folder = new MachineFolder();
        var address = HsmAddress.Choose(new HashSet<string>(), MachinePort.Port);
        folder.AddMember($"{address}");
        var own = MachineFolder.Named('a') with { Address = $"{address}", Certificate = folder.List.Files.ReadCertificate() };
        folder.List.SaveAndTrust([own]);
        var hsm = folder.AddHsm();
        using var keeper = new EtcdMemberKeeper(folder.Layout, NullLogger.Instance);
        var server = new MachineServer(
            folder.Layout,
            keeper,
            new LaunchedPort(folder.Layout, default, Stream.Null, NullLoggerFactory.Instance).RunAsync,
            _ => Task.FromResult<ChildReport[]?>(null),
            _ => throw new NotSupportedException(),
            NullLoggerFactory.Instance,
            new TestClock()
        );
        using var stop = new CancellationTokenSource();
        var running = server.RunAsync(stop.Token);
        try
        {
            var before = DateTimeOffset.UtcNow;
            var time = await Waiting.ForAsync(() => MachinePort.FindTimeAsync(own, Cancel), answer => answer is not null);
            Assert.InRange(time!.Value, before, DateTimeOffset.UtcNow);

            var port = new MachinePort(own);
            await AssertRejectedAsync(port, "unknown", "", "no such function");
            await AssertRejectedAsync(port, "closed-ports?machine=b", "", "no such machine");
            await AssertRejectedAsync(port, "erase", hsm.Hsm + "x", "have not approved");
            await AssertRejectedAsync(port, "join", "not a request", "JSON");
            await AssertRejectedAsync(new(address, new byte[20]), "time", "", "token is not from the machine");

            var token = JoinToken.Create(folder.Cluster.Id, folder.List.Files, DateTimeOffset.UnixEpoch.AddDays(1));
            var question = new JoinQuestion(token.Text, "", default, "b", "", []);
            var expired = await Assert.ThrowsAsync<RefusalException>(() =>
                new MachinePort(address, token.Pin).AskAsync("offer", question, JoinJson.Default.JoinQuestion, JoinJson.Default.JoinOffer, Cancel)
            );
            Assert.Equal((Invitation.Expired().Message, Invitation.Expired().Remedy), (expired.Message, expired.Remedy));
        }
        finally
        {
            await stop.CancelAsync();
            await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    [Fact]
    public async Task Port_lets_callers_try_again_when_the_control_plane_does_not_answer()
    {
        using var folder = new MachineFolder();
        var address = HsmAddress.Choose(new HashSet<string>(), MachinePort.Port);
        folder.AddMember($"{address}");
        var files = folder.List.Files;
        var control = new ControlPlaneClient(folder.Layout, new ControlAnswers());
        string[] arguments = [$"{address}:{MachinePort.Port}", files.Certificate, files.Key];
        using var stop = new CancellationTokenSource();
        var running = MachineListener.RunAsync(control, arguments, NullLoggerFactory.Instance, stop.Token);

        var port = new MachinePort(address, MachinePort.PinOf(files.ReadCertificate()));
        var text = MachineJson.Default.String;
        var failure = await Record.ExceptionAsync(() => port.AskAsync("join", "", text, text, Cancel));
        await stop.CancelAsync();
        await running;

        var refusal = Assert.IsType<RefusalException>(failure);
        Assert.Equal("The control plane has no such request.", refusal.Message);
        Assert.Equal(Problem.Unavailable, refusal.Problem);
    }

    [Fact]
    public async Task Port_passes_on_the_caller_and_its_load_but_no_body_above_the_limit()
    {
        using var folder = new MachineFolder();
        var address = HsmAddress.Choose(new HashSet<string>(), MachinePort.Port);
        folder.AddMember($"{address}");
        var (files, text) = (folder.List.Files, MachineJson.Default.String);
        var noted = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        var answers = new ControlAnswers();
        answers.Add(PortRequests.NoteLimit, use => noted.TrySetResult(use.Name));
        answers.Add(PortRequests.Call, call =>
        {
            var seen = $"{call.Path} {call.MachineName} {call.From} {call.Body.Length}";
            return new PortReply(200, JsonSerializer.SerializeToUtf8Bytes(seen, text));
        });
        var control = new ControlPlaneClient(folder.Layout, answers);
        string[] arguments = [$"{address}:{MachinePort.Port}", files.Certificate, files.Key];
        using var stop = new CancellationTokenSource();
        var running = MachineListener.RunAsync(control, arguments, NullLoggerFactory.Instance, stop.Token);
        try
        {
            // JSON adds two quotes.
            var longest = new string('x', MachinePort.MaxMessageBytes - 2);
            var port = new MachinePort(address, MachinePort.PinOf(files.ReadCertificate()));
            var whole = await port.AskAsync("join?machine=b", longest, text, text, Cancel);
            var tooLong = await port.AskAsync("join?machine=b", longest + "x", text, text, Cancel);

            Assert.Equal($"/join b 127.0.0.1 {MachinePort.MaxMessageBytes}", whole);
            Assert.Equal("/join b 127.0.0.1 0", tooLong);
            Assert.Equal("machines-connections", await noted.Task.WaitAsync(Waiting.Limit, Cancel));
        }
        finally
        {
            await stop.CancelAsync();
            await running;
        }
    }

    private static async Task AssertRejectedAsync(MachinePort port, string path, string body, string cause)
    {
        var refusal = await Assert.ThrowsAsync<RefusalException>(() =>
            port.AskAsync(path, body, MachineJson.Default.String, MachineJson.Default.String, Cancel)
        );
        Assert.Contains(cause, refusal.Message);
        Assert.Equal(Problem.Rejected, refusal.Problem);
    }
}
