using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Strongroom.Audit;
using Strongroom.Aws.Logging;
using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Backups;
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
        Assert.Equal($"{hsm.Name}: unknown function", (await DeploymentLogs.FetchAsync(_machine.Layout, TimeSpan.Zero, _clock, Cancel)).Unanchored);
        var left = _clock.Now.AddHours(1);
        var anchor = new WireTrailAnchor("trail-b", "b", "hsm-b", false, 5, (ulong)_clock.Now.ToUnixTimeSeconds(), new byte[32]);
        hsm.On<ListTrailsRequest, ListTrailsReply>(_ => new("", [anchor]));
        hsm.On<ListDeparturesRequest, ListDeparturesReply>(_ => new([new("hsm-b", (ulong)AuditTime.ToMicroseconds(left))]));

        var logs = await DeploymentLogs.FetchAsync(_machine.Layout, TimeSpan.Zero, _clock, Cancel);

        var gap = Assert.Single(logs.GapsIn(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, Retention));
        Assert.Equal(("trail-b", GapCause.Lost, left), (gap.Log, gap.Cause, gap.Until));
        Assert.Null(logs.Unanchored);
        Assert.Equal(gap, Assert.Single(new KeySelection("alias/a").GapsInHistory(logs)));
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
            await new CommandEvents(_machine.Layout)
                .Begin(CallLog.CreateInternalEvent("root", "Command", name, [], _clock.Now.AddSeconds(seconds)))
                .DisposeAsync();
        }

        var lines = (await FetchAsync()).ReadNewest(TrailSearch.All, line => !line.Contains("Other", StringComparison.Ordinal), 2, Cancel);

        Assert.Equal(["Second", "Third"], lines.Select(line => LoggedCall.Parse(line).Operation));
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"eventTime":"soon"}""")]
    [InlineData("""{"eventTime":"2030""")]
    public void Line_without_a_time_counts_as_the_oldest(string line) => Assert.Equal(DateTimeOffset.MinValue, DeploymentLogs.TimeOf(line));

    [Fact]
    public async Task Command_that_has_just_reached_the_trail_is_listed_once()
    {
        var logged = CallLog.CreateInternalEvent("root", "Command", "Typed", [], _clock.Now);
        await new CommandEvents(_machine.Layout).Begin(logged).DisposeAsync();
        WritePart("jsonl", logged.ToJsonString());

        Assert.Single((await FetchAsync()).ReadNewest(TrailSearch.All, _ => true, 10, Cancel));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Refusals_that_were_only_counted_are_one_gap_over_their_whole_period(bool readsNewest)
    {
        WritePart("jsonl", Counted(1, 2), Counted(3, 4));
        var logs = await FetchAsync();

        var lines = readsNewest ? logs.ReadNewest(TrailSearch.All, _ => true, 10, Cancel) : logs.Read(logs.WithCountedPeriods(TrailSearch.All)).ToList();

        var gaps = logs.GapsIn(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, Retention);
        var gap = Assert.Single(gaps, found => found.Text.StartsWith("Some refused calls", StringComparison.Ordinal));
        Assert.Equal((2, GapCause.Lost), (lines.Count, gap.Cause));
        Assert.Equal((_clock.Now.AddHours(1), _clock.Now.AddHours(4)), (gap.Since, gap.Until));

        string Counted(int since, int until)
        {
            var logged = CallLog.CreateInternalEvent("app", "AwsApiCall", "Call", [], _clock.Now.AddHours(until));
            logged["additionalEventData"] = new JsonObject { ["refusalsSince"] = $"2030-01-01T0{since}:00:00Z" };
            return logged.ToJsonString();
        }
    }

    [Fact]
    public void Damaged_marks_do_not_stop_the_reader()
    {
        WritePart("jsonl", "damaged");
        WritePart("marks", "damaged");

        Assert.Null(DeploymentLogs.FindSignedMark(new TrailFolders(_machine.Layout).LocalLog));
    }

    [Fact]
    public async Task Gaps_end_with_the_departure_of_their_own_HSM_and_are_listed_oldest_first()
    {
        var logs = await FetchFormerAsync(_clock.Now, ("b", 2), ("c", 1));

        var gaps = logs.GapsIn(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, Retention);

        Assert.Equal("trail-c 1; trail-b 2", string.Join("; ", gaps.Select(gap => $"{gap.Log} {gap.Until.Hour}")));
    }

    [Theory]
    [InlineData(false, GapCause.Expired)]
    [InlineData(true, GapCause.Lost)]
    public async Task Shorter_local_retention_does_not_excuse_a_gap_under_a_quorum(bool hasQuorum, GapCause cause)
    {
        _machine.Add();
        var quorum = RecordSet.Empty.Apply([new RecordWrite("cluster/quorum", "{}"u8.ToArray())]);
        _machine.Store(hasQuorum ? quorum : RecordSet.Empty);
        var kms = new KmsFiles(_machine.Layout);
        Directory.CreateDirectory(kms.Folder);
        kms.Write(new(1, MachineFolder.ClusterName, "kms-a") { TrailDays = 1 });

        var logs = await FetchFormerAsync(_clock.Now.AddDays(-3), ("b", 1));

        Assert.Equal(cause, Assert.Single(logs.GapsIn(DateTimeOffset.MinValue, DateTimeOffset.MaxValue)).Cause);
    }

    [Fact]
    public async Task Other_machines_are_a_gap_when_no_HSM_knows_their_anchors()
    {
        var hsm = _machine.Add();
        _machine.AddRemote();
        AddRepository();

        var logs = await DeploymentLogs.FetchAsync(_machine.Layout, TimeSpan.Zero, _clock, Cancel);

        var gap = Assert.Single(logs.GapsIn(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, Retention));
        Assert.EndsWith($"may be missing: {hsm.Name}: unknown function.", gap.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Log_that_is_behind_is_a_gap_when_the_patience_has_ended()
    {
        var signed = (ulong)_clock.Now.ToUnixTimeSeconds();
        var anchor = new WireTrailAnchor("trail-b", "b", "hsm-b", true, 5, signed, new byte[32]);
        _machine.Add().On<ListTrailsRequest, ListTrailsReply>(_ => new("", [anchor]));
        AddRepository();

        var fetching = DeploymentLogs.FetchAsync(_machine.Layout, TimeSpan.Zero, _clock, Cancel);
        var logs = await fetching.WaitAsync(Waiting.Limit, Cancel);

        var gap = Assert.Single(logs.GapsIn(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, Retention));
        Assert.EndsWith("the backup repository does not have them.", gap.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Update_of_the_cache_reports_a_repository_that_is_away()
    {
        _machine.Add();
        Directory.Delete(AddRepository(), recursive: true);

        Assert.NotNull(await DeploymentLogs.TryFetchAsync(_machine.Layout, null, Cancel));
    }

    private string AddRepository()
    {
        var store = _machine.Folder.PathOf("repository");
        FolderRepository.Mark(store);
        var regions = new RegionFiles(_machine.Layout);
        var record = new RegionRecord(1, store) { IsMarked = true };
        regions.Replace(regions.HomeRegion, record, new string('0', 64), hasLogs: true);
        return store;
    }

    // Each machine has sent nothing, and has left some hours after its last signature.
    private Task<DeploymentLogs> FetchFormerAsync(DateTimeOffset signed, params (string Name, int Hours)[] machines)
    {
        var seconds = (ulong)signed.ToUnixTimeSeconds();
        var anchors = Array.ConvertAll(machines, one => new WireTrailAnchor($"trail-{one.Name}", one.Name, $"hsm-{one.Name}", false, 5, seconds, new byte[32]));
        var departures = Array.ConvertAll(machines, one => new WireFormerHsm($"hsm-{one.Name}", (ulong)AuditTime.ToMicroseconds(signed.AddHours(one.Hours))));
        return DeploymentLogs.FetchAsync(_machine.Layout, null, (anchors, departures), _clock, Cancel);
    }

    private void WritePart(string ending, params string[] lines)
    {
        var folder = Directory.CreateDirectory(new TrailFolders(_machine.Layout).LocalLog).FullName;
        File.WriteAllLines(Path.Combine(folder, $"2030-01-01.0001.{ending}"), lines);
    }

    private Task<DeploymentLogs> FetchAsync() =>
        DeploymentLogs.FetchAsync(_machine.Layout, null, (Array.Empty<WireTrailAnchor>(), Array.Empty<WireFormerHsm>()), _clock, Cancel);
}
