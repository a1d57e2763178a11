using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Processes.UserSeparation;

namespace Strongroom.Manage.Tests.Deployment.Processes.Supervision;

/// <summary>A supervisor must be killed to be replaced. After SIGTERM, it would stop its HSMs.</summary>
public sealed class SupervisorTakeOverTests : IDisposable
{
    private readonly MachineFolder _machine = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private SupervisorControl Control => new(_machine.Layout);

    public void Dispose() => _machine.Dispose();

    [Fact]
    public async Task Supervisor_of_a_command_is_killed_for_the_service()
    {
        using var foreign = new ForeignSupervisor(_machine, InstalledPrograms.Version, "servers");

        Assert.True(await Control.YieldToServiceAsync(Cancel).WaitAsync(Waiting.Limit, Cancel));

        Assert.Equal(NamedShell.Killed, await foreign.ExitCodeAsync());
    }

    [Fact]
    public async Task Supervisor_of_another_folder_is_killed_and_the_next_one_is_awaited()
    {
        // While this lock is held, the product starts no supervisor.
        using var pidFile = PidFile.TryTake(_machine.Layout, TimeProvider.System);
        using var foreign = new ForeignSupervisor(_machine, "0.11.0", "servers");

        var takingOver = Control.TakeOverAsync(Cancel);

        Assert.Equal(NamedShell.Killed, await foreign.ExitCodeAsync());
        await using var next = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        Assert.Null(await takingOver);
        Assert.Contains(SupervisorVerb.Reload, next.Verbs);
    }

    [Theory]
    [InlineData("0.11.0", "hsm", "Stop it first: ")]
    [InlineData("0.10.0", "servers", "Stop it first: ")]
    [InlineData(null, "hsm", "Stop it first: ")]
    [InlineData("99.0.0", "servers", "Use the programs in that folder.")]
    public async Task Supervisor_that_cannot_be_replaced_keeps_running(string? version, string child, string remedy)
    {
        using var pidFile = PidFile.TryTake(_machine.Layout, TimeProvider.System);
        using var foreign = new ForeignSupervisor(_machine, version, child);

        var refusal = await Control.TakeOverAsync(Cancel);

        var folder = Path.GetDirectoryName(ProcFiles.FindProgram(foreign.Id));
        var shown = version ?? "unknown";
        var text = $"Version {shown} in {folder} still runs {_machine.Layout.Root}, not {InstalledPrograms.Version}.";
        Assert.NotNull(refusal);
        Assert.Equal(text, refusal.Message);
        Assert.StartsWith(remedy, refusal.Remedy, StringComparison.Ordinal);
        Assert.True(foreign.IsRunning);
    }

    [Fact]
    public async Task Supervisor_of_the_same_version_is_no_reason_for_a_warning()
    {
        using var pidFile = PidFile.TryTake(_machine.Layout, TimeProvider.System);
        using var foreign = new ForeignSupervisor(_machine, InstalledPrograms.Version, "hsm");

        Assert.Null(await Control.TakeOverAsync(Cancel));
        Assert.True(foreign.IsRunning);
    }

    [Fact]
    public async Task Supervisor_counts_as_outdated_only_after_an_update()
    {
        using var pidFile = PidFile.TryTake(_machine.Layout, TimeProvider.System);
        using var foreign = new ForeignSupervisor(_machine, InstalledPrograms.Version, "servers");
        await File.WriteAllTextAsync(_machine.Layout.PidFile, $"{foreign.Id}\n", Cancel);
        var processes = new OutdatedProcesses(_machine.Layout, TimeProvider.System);

        Assert.Empty(await processes.FindAsync(Cancel));
        File.Delete(foreign.Program);

        Assert.Equal("supervisor", Assert.Single(await processes.FindAsync(Cancel)).Name);
    }

    [Theory]
    [InlineData("0.10.0", "servers", "a version before 0.11.0")]
    [InlineData("0.11.0", "hsm", "^$")]
    [InlineData("0.11.0", "servers", "did not restart")]
    public async Task Renewal_kills_no_supervisor(string version, string child, string refusal)
    {
        using var foreign = new ForeignSupervisor(_machine, version, child);
        File.Delete(foreign.Program);
        var clock = new TestClock();

        var failure = await FinishAsync(clock, new SupervisorControl(_machine.Layout, clock).RenewAsync(Cancel));

        Assert.Matches(refusal, failure);
        Assert.True(foreign.IsRunning);
    }

    [Theory]
    [InlineData("start")]
    [InlineData("renew")]
    public async Task Supervisor_whose_program_is_gone_is_replaced_first(string command)
    {
        using var pidFile = PidFile.TryTake(_machine.Layout, TimeProvider.System);
        using var foreign = new ForeignSupervisor(_machine, InstalledPrograms.Version, "servers");
        await File.WriteAllTextAsync(_machine.Layout.PidFile, $"{foreign.Id}\n", Cancel);
        File.Delete(foreign.Program);

        var running = command == "start" ? Control.StartAsync(Cancel) : Control.RenewAsync(Cancel);

        Assert.Equal(NamedShell.Killed, await foreign.ExitCodeAsync());
        await using var next = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        await running;
        Assert.Contains(SupervisorVerb.Reload, next.Verbs);
    }

    [Fact]
    public async Task Stop_finds_a_supervisor_by_its_socket_and_sends_SIGTERM()
    {
        using var foreign = new ForeignSupervisor(_machine, InstalledPrograms.Version, "servers");

        Assert.True(await Control.StopAsync(Cancel));

        Assert.Equal(128 + 15, await foreign.ExitCodeAsync());
    }

    [Fact]
    public async Task Drop_is_refused_when_the_supervisor_does_not_stop_the_hsm()
    {
        using var pidFile = PidFile.TryTake(_machine.Layout, TimeProvider.System);
        using var foreign = new ForeignSupervisor(_machine, InstalledPrograms.Version, "leaving");
        var clock = new TestClock();
        var dropping = new SupervisorControl(_machine.Layout, clock).AwaitRemovedAsync(["leaving"], Cancel);
        await clock.NextWaitAsync();

        Assert.Contains("leaving: not stopped", await FinishAsync(clock, dropping), StringComparison.Ordinal);
        Assert.True(foreign.IsRunning);
    }

    // Lets time pass until the work ends. Returns the message of its refusal, or an empty text.
    private static async Task<string> FinishAsync(TestClock clock, Task work)
    {
        await Waiting.UntilAsync(() =>
        {
            clock.Advance(TimeSpan.FromSeconds(61));
            return work.IsCompleted;
        });
        var failure = await Record.ExceptionAsync(() => work);
        return failure is null ? "" : Assert.IsType<RefusalException>(failure).Message;
    }
}
