using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Audit;
using Strongroom.Aws.Logging;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Deployment.Servers.Trail.Delivering;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Trail;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Delivering;

public sealed class TrailServiceTests
{
    [Theory]
    [InlineData(0, true, true)]
    [InlineData(-1, true, false)]
    [InlineData(0, false, false)]
    public async Task Calls_are_deleted_only_after_their_retention_and_when_the_control_plane_agrees(int seconds, bool agrees, bool isDeleted)
    {
        await using var machine = new ScriptedMachine();
        machine.AddKms(trailDays: 2);
        var (clock, answers, folders) = (new TestClock(), new ControlAnswers(), new TrailFolders(machine.Layout));
        using var calls = new CallLog(() => folders.LocalLog, clock);
        var head = new AuditHead("cluster", "trail-a", 0, 1, default, clock.Now, new byte[1]);
        var marker = new TrailMarker(calls.Open(), (_, _) => Task.FromResult<MarkSignature?>(new(default, "hsm-a", head)), clock) { Writer = () => ("a", "") };
        for (var day = 0; day < 2; day++)
        {
            calls.Append(CallLog.CreateInternalEvent("Strongroom", "AwsServiceEvent", "Call", [], clock.Now));
            await marker.RunAsync(isLast: true, TestContext.Current.CancellationToken);
            clock.Advance(TimeSpan.FromDays(1));
        }

        clock.Jump(TimeSpan.FromSeconds(seconds));
        answers.Add(ControlRequests.IsExpired, _ => agrees);
        var service = new TrailService(machine.Layout, calls, new ControlPlaneClient(machine.Layout, answers), NullLogger.Instance, clock);
        using var stop = new CancellationTokenSource();

        // A round compresses first, and does not stop before it has deleted the expired parts.
        var keeping = service.Loops.Single(loop => loop.Name == "compressing the trail").Run(stop.Token);
        await Waiting.UntilAsync(() => TrailPart.ListIn(folders.LocalLog)[0].Form != PartForm.Plain);
        await stop.CancelAsync();
        await keeping;

        Assert.Equal(isDeleted ? PartForm.Gone : PartForm.Compressed, TrailPart.ListIn(folders.LocalLog)[0].Form);
        Assert.Equal(isDeleted, TrailSearch.All.Read(folders.LocalLog).Any(line => line.Contains("DeleteExpiredCalls", StringComparison.Ordinal)));
        Assert.Empty(service.Findings);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Signing_takes_in_commands_unless_it_closes_the_trail_and_then_reports_its_end(bool closes)
    {
        await using var machine = new ScriptedMachine();
        machine.AddKms();
        DeploymentFile.Change(machine.Layout, all => all with { Clusters = [new(TestHsm.Cluster, "FIPS", default)] });
        var (clock, answers, folders) = (new TestClock(), new ControlAnswers(), new TrailFolders(machine.Layout));
        using var calls = new CallLog(() => folders.LocalLog, clock);
        calls.Append(CallLog.CreateInternalEvent("app", "AwsApiCall", "Call", [], clock.Now));
        await new CommandEvents(machine.Layout).Begin(CallLog.CreateInternalEvent("root", "Command", "Typed", [], clock.Now)).DisposeAsync();
        var head = new AuditHead("cluster", "trail-a", 0, 1, default, clock.Now, new byte[1]);
        var hasEnded = false;
        answers.Add(ControlRequests.SignMark, _ => new MarkSignature(default, "hsm-a", head).Text);
        answers.Add(ControlRequests.DescribeMachine, _ => new MachineFacts("machine", null));
        answers.AddAction(ControlRequests.EndTrail, () => hasEnded = true);
        var service = new TrailService(machine.Layout, calls, new ControlPlaneClient(machine.Layout, answers), NullLogger.Instance, clock);
        using var stop = new CancellationTokenSource();
        if (closes)
        {
            service.Close();
        }

        var signing = service.Loops.Single(loop => loop.Name == "signing the trail").Run(stop.Token);
        await Waiting.UntilAsync(() =>
            closes ? TrailClosure.IsClosed(new TrailSource(folders.LocalLog)) : DeploymentLogs.FindSignedMark(folders.LocalLog) is not null
        );
        await stop.CancelAsync();
        await signing;

        var mark = DeploymentLogs.FindSignedMark(folders.LocalLog)!.Mark;
        Assert.Equal(("machine", "kms-a", closes, true), (mark.Machine, mark.Server, service.IsClosed, hasEnded));
        Assert.Equal(["Call", closes ? "CloseTrail" : "Typed"], TrailSearch.All.Read(folders.LocalLog).Select(line => LoggedCall.Parse(line).Operation));
        Assert.Empty(service.Findings);

        // A restart reopens the trail. A command can't date its event before the last signature.
        var backdated = CallLog.CreateInternalEvent("root", "Command", "Backdated", [], clock.Now.AddDays(-1));
        await new CommandEvents(machine.Layout).Begin(backdated).DisposeAsync();
        clock.Advance(TimeSpan.FromHours(1));
        var control = new ControlPlaneClient(machine.Layout, answers);
        var restarted = new TrailService(machine.Layout, calls, control, NullLogger.Instance, clock);
        using var stopAgain = new CancellationTokenSource();
        signing = restarted.Loops.Single(loop => loop.Name == "signing the trail").Run(stopAgain.Token);
        await Waiting.UntilAsync(() => !calls.Open().IsClosed);
        await stopAgain.CancelAsync();
        await signing;

        var events = TrailSearch.All.Read(folders.LocalLog).Select(line => LoggedCall.Parse(line)).ToArray();
        Assert.Equal((false, closes), (restarted.IsClosed, events.Any(call => call.Operation == "ReopenTrail")));
        Assert.Equal(head.Time, Assert.Single(events, call => call.Operation == "Backdated").Time);
    }

    [Fact]
    public async Task Deletion_of_the_newest_part_is_a_finding()
    {
        using var machine = new MachineFolder();
        machine.Save(machine.Cluster);
        var (clock, folders) = (new TestClock(), new TrailFolders(machine.Layout));
        using var calls = new CallLog(() => folders.LocalLog, clock);
        calls.Append(CallLog.CreateInternalEvent("app", "AwsApiCall", "Call", [], clock.Now));
        File.Delete(Assert.Single(TrailPart.ListIn(folders.LocalLog)).File);
        var control = new ControlPlaneClient(machine.Layout, new ControlAnswers());
        var service = new TrailService(machine.Layout, calls, control, NullLogger.Instance, clock);
        using var stop = new CancellationTokenSource();

        var signing = service.Loops.Single(loop => loop.Name == "signing the trail").Run(stop.Token);
        await Waiting.UntilAsync(() => service.Findings.Any(finding => finding.Code == FindingKind.TrailCut.Code));
        await stop.CancelAsync();
        await signing;

        // The control plane has refused the end of the trail.
        Assert.Contains(service.Findings, finding => finding.Subject == "ending the trail");
    }

    [Fact]
    public async Task Signing_does_not_create_the_trail_of_a_removed_deployment()
    {
        await using var machine = new ScriptedMachine();
        File.Delete(machine.Layout.DeploymentFile);
        var (clock, folders) = (new TestClock(), new TrailFolders(machine.Layout));
        using var calls = new CallLog(() => folders.LocalLog, clock);
        var control = new ControlPlaneClient(machine.Layout, new ControlAnswers());
        var service = new TrailService(machine.Layout, calls, control, NullLogger.Instance, clock);
        var stopped = new CancellationToken(canceled: true);

        await service.Loops.Single(loop => loop.Name == "signing the trail").Run(stopped);

        Assert.False(Directory.Exists(folders.LocalLog));
    }

    [Fact]
    public async Task Full_trail_frees_a_stored_part_first_and_only_while_the_control_plane_agrees()
    {
        await using var machine = new ScriptedMachine();
        machine.AddKms(trailGigabytes: 1);
        var (clock, answers, folders) = (new TestClock(), new ControlAnswers(), new TrailFolders(machine.Layout));
        using var calls = new CallLog(() => folders.LocalLog, clock);
        var head = new AuditHead("cluster", "trail-a", 0, 1, default, clock.Now, new byte[1]);
        var signature = Task.FromResult<MarkSignature?>(new(default, "hsm-a", head));
        var marker = new TrailMarker(calls.Open(), (_, _) => signature, clock) { Writer = () => ("a", "") };
        for (var day = 0; day < 3; day++)
        {
            calls.Append(CallLog.CreateInternalEvent("Strongroom", "AwsServiceEvent", "Call", [], clock.Now));
            await marker.RunAsync(isLast: true, TestContext.Current.CancellationToken);
            clock.Advance(TimeSpan.FromDays(1));
        }

        // A sparse file fills the trail.
        var filler = new TrailPart(folders.LocalLog, new DateOnly(2029, 12, 31), 1, PartForm.Compressed);
        await File.Create(filler.Index).DisposeAsync();
        await using (var sparse = File.Create(filler.File))
        {
            sparse.SetLength(2L << 30);
        }

        var questions = 0;
        string[] stored = ["2030-01-02.0001"];
        answers.Add(ControlRequests.ListStoredParts, _ => stored);
        answers.Add(ControlRequests.IsTrailTooLarge, bytes => Interlocked.Increment(ref questions) == 1 && bytes > 0);
        var control = new ControlPlaneClient(machine.Layout, answers);
        var service = new TrailService(machine.Layout, calls, control, NullLogger.Instance, clock);
        using var stop = new CancellationTokenSource();

        var keeping = service.Loops.Single(loop => loop.Name == "compressing the trail").Run(stop.Token);
        await Waiting.UntilAsync(() => Volatile.Read(ref questions) > 1);
        await stop.CancelAsync();
        await keeping;

        File.Delete(filler.File);
        Assert.Equal(stored[0], Assert.Single(TrailPart.ListIn(folders.LocalLog), part => part.Form == PartForm.Changes).Name);
        var lines = TrailSearch.All.Read(folders.LocalLog);
        var report = Assert.Single(lines, line => line.Contains("DeleteUsesOfKeys", StringComparison.Ordinal));
        Assert.Contains(stored[0], report, StringComparison.Ordinal);
    }
}
