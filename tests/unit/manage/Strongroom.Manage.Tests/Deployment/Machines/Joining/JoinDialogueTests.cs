using System.Text.Json;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Joining;

namespace Strongroom.Manage.Tests.Deployment.Machines.Joining;

public sealed class JoinDialogueTests : IAsyncDisposable
{
    private readonly MachineFolder _machine = new();
    private readonly TestClock _clock = new();
    private readonly ScriptedPort _inviter;
    private readonly JoinDialogue _dialogue;

    public JoinDialogueTests()
    {
        var address = TestHsm.RandomLoopback();
        var (key, certificate) = MemberFiles.GenerateIdentity("a", address);
        _inviter = new(address, MachinePort.Port, certificate, key);
        _dialogue = new(_machine.Layout, new MachinePort(address, MachinePort.PinOf(certificate)), _machine, _clock);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        await _inviter.DisposeAsync();
        _machine.Dispose();
    }

    [Fact]
    public async Task Join_ends_at_once_when_it_is_refused_or_must_not_wait_for_admins()
    {
        _inviter.Answer = (400, "The token has expired.");
        var refused = await Assert.ThrowsAsync<RefusalException>(() => RunAsync(waits: true));
        Answer(new("request 1 waits for 2 admins") { NeedsAdmins = true });
        var waiting = await Assert.ThrowsAsync<RefusalException>(() => RunAsync(waits: false));

        Assert.Equal(("The token has expired.", "The request 1 waits for 2 admins."), (refused.Message, waiting.Message));
        Assert.Empty(_machine.Reports);
    }

    [Fact]
    public async Task Join_waits_for_admins_beyond_its_limit_and_shows_each_state_once()
    {
        Answer(new("request 1 waits for 2 admins") { NeedsAdmins = true });
        var joining = RunAsync(waits: true);
        await _clock.NextWaitAsync();
        await PassAsync(100);
        Answer(new("request 1 waits for 1 admin") { NeedsAdmins = true });
        await PassAsync(100);
        Answer(new("b restarts."));
        await PassAsync(100);
        Answer(new("") { Admission = new(MachineFolder.ClusterName, "FIPS", default, Applicant.Hsm, "", "", [1]) });
        _clock.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(Applicant.Hsm, (await joining).Admission!.Hsm);
        var sent = _inviter.Requests.Select(one => JsonSerializer.Deserialize(one.Body, JoinJson.Default.JoinRequest)!);
        Assert.Equal("False True True True True", string.Join(' ', sent.Select(request => request.IsOpen)));
        Assert.Equal(
            $"The request 1 waits for 2 admins. {PendingRequests.HowToApprove}|The request 1 waits for 1 admin.|Waiting: b restarts.",
            string.Join('|', _machine.Reports.Select(report => report.Text))
        );
    }

    [Theory]
    [InlineData("etcdserver: too many learner members", "etcd is not ready for another member")]
    [InlineData("etcdserver: unhealthy cluster", "etcd is not ready for another member")]
    [InlineData("the store is away.", "the store is away")]
    public async Task Join_gives_up_when_the_cluster_is_unavailable_for_two_minutes(string answer, string cause)
    {
        _inviter.Answer = (503, answer);
        var joining = RunAsync(waits: false);
        await _clock.NextWaitAsync();
        await PassAsync(120);
        _clock.Advance(TimeSpan.FromSeconds(1));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => joining);

        Assert.Equal($"new has not joined: {cause}.", refusal.Message);
        Assert.Equal($"Waiting: {cause}.", Assert.Single(_machine.Reports).Text);
        Assert.Equal("/join /undo", string.Join(' ', _inviter.Requests.Select(request => request.Path).Distinct()));
    }

    [Fact]
    public async Task Another_obstacle_in_the_cluster_does_not_extend_the_wait()
    {
        Answer(new("b does not work"));
        var joining = RunAsync(waits: true);
        await _clock.NextWaitAsync();
        Answer(new("c does not work"));
        await PassAsync(100);
        _clock.Advance(TimeSpan.FromSeconds(21));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => joining);

        Assert.Equal("new has not joined: c does not work.", refusal.Message);
        Assert.StartsWith("Run `strongroom status` on the inviting machine", refusal.Remedy);
    }

    private Task<JoinAnswer> RunAsync(bool waits) =>
        _dialogue.RunAsync(Applicant.RequestTo(MachineFolder.ClusterName, ""), waits, Cancel).WaitAsync(Waiting.Limit, Cancel);

    private void Answer(JoinAnswer answer) => _inviter.Answer = (200, JsonSerializer.Serialize(answer, JoinJson.Default.JoinAnswer));

    // Ends the present pause, and waits for the next one.
    private async Task PassAsync(int seconds)
    {
        _clock.Advance(TimeSpan.FromSeconds(seconds));
        await _clock.NextWaitAsync();
    }
}
