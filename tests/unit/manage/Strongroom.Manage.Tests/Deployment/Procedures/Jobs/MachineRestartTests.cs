using System.Diagnostics;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Processes;
using Strongroom.Metrics;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Procedures.Jobs;

public sealed class MachineRestartTests : IAsyncDisposable
{
    private readonly ScriptedHsms _hsms = new();
    private readonly ScriptedHsmSocket _hsm;

    public MachineRestartTests() => _hsm = _hsms.Add();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _hsms.DisposeAsync();

    [Theory]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public async Task Restart_follows_a_reload_when_the_unit_has_changed(bool isReload, bool hasChanged, bool follows)
    {
        await using var supervisor = new ScriptedSupervisor(_hsms.Layout.SupervisorSocket);
        supervisor.Children = () => [new("servers", ChildState.Running, 0, 1, "") { HaveUnitsChanged = hasChanged }];
        var (progress, started) = (new ChosenSteps(), new List<ProcessStartInfo>());
        var restart = new MachineRestart(_hsms.Layout, new RecordedHsmCommands(), progress) { IsReload = isReload, StartInBackground = started.Add };

        await restart.RunAsync(Cancel);

        Assert.Equal(follows ? [$"machine restart --dir {_hsms.Layout.Root}"] : [], started.Select(start => string.Join(' ', start.ArgumentList)));
        Assert.Equal(follows, progress.Whole.Steps.All(step => step is { Kind: StepKind.Check, NeedsLock: false }));
        Assert.Equal(!follows, progress.Printed.Contains("this machine serves", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Restart_warns_only_when_an_hsm_lacks_the_unit(bool lacksSettings)
    {
        using var pidFile = PidFile.TryTake(_hsms.Layout, TimeProvider.System);
        await using var supervisor = new ScriptedSupervisor(_hsms.Layout.SupervisorSocket);
        await using var servers = new ScriptedSupervisor(_hsms.Layout.ServersSocket);
        supervisor.Children = () => [new(_hsm.Name, ChildState.Running, 0, 1, "") { Unit = "strongroom", LacksUnitSettings = lacksSettings }];
        _hsm.Report = _hsm.Report with { RootOfTrust = "shares" };
        var progress = new ChosenSteps("wait until this machine serves");

        await new MachineRestart(_hsms.Layout, new RecordedHsmCommands(), progress) { RestartsAll = true }.RunAsync(Cancel);

        Assert.Equal(lacksSettings, progress.Printed.Contains($"Warning: {_hsm.Name} still runs", StringComparison.Ordinal));
        Assert.Equal(lacksSettings, progress.Printed.Contains("\nsystemctl restart strongroom\n", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(3, 1)]
    [InlineData(1, 3)]
    public async Task Restart_waits_until_both_the_hsm_and_the_servers_serve(int hsmServesAt, int serversServeAt)
    {
        var (hsmAsks, serverAsks) = (0, 0);
        var starting = _hsm.Report with { State = (ulong)HsmState.Sealed };
        _hsm.On<GetHsmReportRequest, GetHsmReportReply>(_ => new(HsmReport.Format, (++hsmAsks < hsmServesAt ? starting : _hsm.Report).Encode()));
        await using var servers = new ScriptedSupervisor(_hsms.Layout.ServersSocket);
        servers.Children = () => [new("part", ++serverAsks < serversServeAt ? ChildState.Waiting : ChildState.Running, 0, 1, "")];

        await Steps().RunStepAsync("wait until this machine serves");

        Assert.True(hsmAsks >= hsmServesAt && serverAsks >= serversServeAt);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Restart_names_the_command_for_an_hsm_only_when_that_needs_a_person(bool needsPerson)
    {
        var refused = new RefusalException("It would be sealed.", needsPerson ? Problem.NeedsPerson : Problem.Unavailable, _hsm.Name);
        var restart = new MachineRestart(_hsms.Layout, new RecordedHsmCommands(), new RefusingStep(refused));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => restart.RunAsync(Cancel));

        var remedy = $"Correct that. Or have them ready, and run:\n{OwnCommand.In(_hsms.Layout, "hsm restart", _hsm.Name)}";
        Assert.Equal(refused.Message, refusal.Message);
        Assert.Equal(needsPerson ? remedy : null, refusal.Remedy);
    }

    [Fact]
    public async Task Hsm_of_the_installed_version_restarts_when_a_library_was_replaced()
    {
        _hsm.Report = _hsm.Report with { ReplacedFiles = ["libssl.so.3"] };
        var restart = new MachineRestart(_hsms.Layout, new RecordedHsmCommands(), _hsms.Folder);

        var pending = await new Procedure("", restart.ListSteps([_hsm.Deployed])).ListPendingAsync();

        Assert.Contains($", restart {_hsm.Name}, ", pending);
    }

    [Fact]
    public async Task Development_mode_is_neither_restarted_nor_upgraded()
    {
        using var machine = new MachineFolder();
        await File.WriteAllTextAsync(machine.Layout.DevelopmentFile, "{}", Cancel);
        var (commands, progress) = (new RecordedHsmCommands(), new ChosenSteps());
        var restart = new MachineRestart(machine.Layout, commands, progress);
        var run = new JobRun(machine.Layout, machine.Cluster, commands, progress);

        var ofRestart = await Assert.ThrowsAsync<RefusalException>(() => restart.RunAsync(Cancel));
        var ofUpgrade = await Assert.ThrowsAsync<RefusalException>(() => RestartJob.RunAsync(run, Cancel));

        Assert.Contains("is in development mode", ofRestart.Message);
        Assert.Contains("is in development mode", ofUpgrade.Message);
    }

    [Fact]
    public async Task Restart_has_steps_for_the_hsms_of_the_machine_and_reports_its_end()
    {
        var progress = new ChosenSteps();

        await new MachineRestart(_hsms.Layout, new RecordedHsmCommands(), progress).RunAsync(Cancel);

        Assert.Contains(progress.Whole.Steps, step => step.Name == $"restart {_hsm.Name}");
        Assert.Equal("Done: this machine serves with the installed programs", progress.Printed);
    }

    private Procedure Steps() => new("", new MachineRestart(_hsms.Layout, new RecordedHsmCommands(), _hsms.Folder).ListSteps([]));

    private sealed class RefusingStep(RefusalException refused) : IProgress<ProgressReport>, IProcedureHook
    {
        public void Report(ProgressReport value) { }

        public Procedure Wrap(Procedure procedure) => procedure with { Steps = [ProcedureStep.Check("refuse", _ => Task.FromException(refused))] };
    }
}
