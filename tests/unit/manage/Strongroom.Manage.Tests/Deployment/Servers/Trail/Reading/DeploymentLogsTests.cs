using System.Net;
using System.Net.Sockets;
using Strongroom.Audit;
using Strongroom.Aws.Logging;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Trail;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Reading;

/// <summary>A machine that has neither a trail nor a repository yet.</summary>
public sealed class DeploymentLogsTests : IAsyncDisposable
{
    private static readonly TimeSpan Retention = TimeSpan.FromDays(90);

    private readonly ScriptedHsms _machine = new();
    private readonly TestClock _clock = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    [Fact]
    public async Task Gap_of_a_removed_machine_has_the_anchor_and_the_departure_that_the_HSM_reports()
    {
        var hsm = _machine.Add();
        Assert.Equal($"{hsm.Name} runs an earlier release", (await DeploymentLogs.FetchAsync(_machine.Layout, TimeSpan.Zero, _clock, Cancel)).Unanchored);
        var left = _clock.Now.AddHours(1);
        var anchor = new WireTrailAnchor("trail-b", "b", "hsm-b", false, 5, (ulong)_clock.Now.ToUnixTimeSeconds(), new byte[32]);
        hsm.On<ListTrailsRequest, ListTrailsReply>(_ => new("", [anchor]));
        hsm.On<ListDeparturesRequest, ListDeparturesReply>(_ => new([new("hsm-b", (ulong)AuditTime.ToMicroseconds(left))]));

        var logs = await DeploymentLogs.FetchAsync(_machine.Layout, TimeSpan.Zero, _clock, Cancel);

        var gap = Assert.Single(logs.GapsIn(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, Retention));
        Assert.Equal(("trail-b", GapCause.Lost, left), (gap.Log, gap.Cause, gap.Until));
        Assert.Null(logs.Unanchored);
        Assert.Empty(logs.GapsIn(left.AddSeconds(1), DateTimeOffset.MaxValue, Retention));
    }

    [Fact]
    public async Task Machine_is_a_gap_when_it_is_down_before_its_first_signature()
    {
        var hsm = _machine.Add();
        hsm.On<ListTrailsRequest, ListTrailsReply>(_ => new("", []));

        // A socket that is bound but does not listen refuses connections.
        var address = HsmAddress.Choose(new HashSet<string>(), MachinePort.Port);
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(address, MachinePort.Port));
        _machine.Folder.AddMember($"{address}");
        var own = new Machine("a", "a", $"{address}", "<a>", "store") { Hsms = [hsm.Name] };
        _machine.Folder.List.Notes.WriteMachines([own, own with { Name = "b", Certificate = "<b>", Hsms = ["hsm-b"] }]);

        var logs = await DeploymentLogs.FetchAsync(_machine.Layout, Waiting.Limit, _clock, Cancel);

        var gap = Assert.Single(logs.GapsIn(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, Retention), found => found.Cause == GapCause.UnknownEnd);
        Assert.Equal("The calls to the servers of the machine b may be missing: it has signed none, and does not serve. Run `strongroom status`.", gap.Text);
    }

    [Fact]
    public async Task Calls_of_other_machines_are_missing_or_pending()
    {
        _machine.Add();
        _machine.AddRemote();

        var logs = await FetchAsync();

        var gaps = logs.GapsIn(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, Retention);
        Assert.True(DeploymentLogs.HasOtherMachinesIn(_machine.Layout));
        Assert.Equal(gaps, new KeySelection("alias/a").GapsInHistory(logs));
        Assert.Empty(new KeySelection("key/a").GapsInHistory(logs));
        Assert.All(gaps, gap => Assert.Equal(GapCause.Unreachable, gap.Cause));
        var text = string.Join('\n', gaps.Select(gap => gap.Text));
        Assert.Matches($"^The calls to the machine of {ScriptedHsms.Remote} .*\n.*other machines.*there is none", text);
        var start = _clock.Now.AddSeconds(-17);
        var pending = Assert.Single(logs.PendingIn(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, _clock.Now));
        Assert.Equal((GapCause.Pending, start), (pending.Cause, pending.Since));
        Assert.Empty(logs.PendingIn(DateTimeOffset.MinValue, start, _clock.Now));
    }

    [Fact]
    public async Task Commands_are_listed_by_their_time_before_they_reach_the_trail()
    {
        foreach (var (name, seconds) in new[] { ("Third", 3), ("Other", 4), ("First", 1), ("Second", 2) })
        {
            await new CommandEvents(_machine.Layout).Begin(CallLog.EventOf("root", "Command", name, [], _clock.Now.AddSeconds(seconds))).DisposeAsync();
        }

        var lines = (await FetchAsync()).ReadNewest(TrailSearch.All, line => !line.Contains("Other", StringComparison.Ordinal), 2, Cancel);

        Assert.Equal(["Second", "Third"], lines.Select(line => LoggedCall.Parse(line).Operation));
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"eventTime":"soon"}""")]
    [InlineData("""{"eventTime":"2030""")]
    public void Line_without_a_time_counts_as_the_oldest(string line) => Assert.Equal(DateTimeOffset.MinValue, DeploymentLogs.TimeOf(line));

    private Task<DeploymentLogs> FetchAsync() =>
        DeploymentLogs.FetchAsync(_machine.Layout, null, (Array.Empty<WireTrailAnchor>(), Array.Empty<WireFormerHsm>()), _clock, Cancel);
}
