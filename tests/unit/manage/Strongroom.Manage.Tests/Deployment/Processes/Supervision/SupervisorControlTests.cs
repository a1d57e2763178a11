using System.Diagnostics;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Processes.Supervision;

public sealed class SupervisorControlTests : IDisposable
{
    private readonly MachineFolder _machine = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private SupervisorControl Control => new(_machine.Layout);

    public void Dispose() => _machine.Dispose();

    [Fact]
    public async Task Reload_reaches_the_servers_only_after_the_supervisor_has_answered()
    {
        await using var servers = new ScriptedSupervisor(_machine.Layout.ServersSocket);
        await Assert.ThrowsAsync<RefusalException>(() => Control.ReloadAsync(Cancel));
        Assert.False(await Control.AnswersAsync(TimeSpan.Zero, Cancel));
        Assert.Empty(servers.Verbs);

        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        await Control.ReloadAsync(Cancel);

        Assert.Equal(SupervisorVerb.Reload, Assert.Single(supervisor.Verbs));
        Assert.Equal(SupervisorVerb.Reload, Assert.Single(servers.Verbs));
        Assert.True(await Control.AnswersAsync(TimeSpan.Zero, Cancel));
    }

    [Fact]
    public async Task Restart_refuses_a_program_that_the_supervisor_does_not_run()
    {
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        supervisor.Children = () => [Waits("known")];

        await Control.RestartAsync("known", Cancel);
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Control.RestartAsync("unknown", Cancel));

        Assert.EndsWith("does not run unknown.", refusal.Message);
        Assert.False(await Control.IsNewerAsync(Cancel));
    }

    [Fact]
    public async Task Drop_waits_until_the_supervisor_no_longer_reports_the_program()
    {
        using var pidFile = PidFile.TryTake(_machine.Layout, TimeProvider.System);
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        supervisor.Children = () => supervisor.Verbs.Count < 3 ? [Waits("servers"), Waits("leaving")] : [Waits("servers")];

        await Control.AwaitRemovedAsync(["leaving"], Cancel);

        Assert.Equal(3, supervisor.Verbs.Count(verb => verb == SupervisorVerb.Reload));
    }

    [Fact]
    public async Task Stop_ends_the_supervisor_and_then_the_servers_before_the_hsms()
    {
        var order = _machine.PathOf("order");
        var hsm = HsmLauncher.Program(_machine.Layout, _machine.AddHsm().Id);
        using var ofHsm = new NamedShell("strongroom-hsm", hsm.Arguments, Notes("hsm"));
        using var servers = new NamedShell("strongroom", ["serve", "--dir", _machine.Layout.Root], Notes("servers"));
        using var supervisor = new NamedShell("strongroom", ["supervise", "--dir", _machine.Layout.Root], Notes("supervisor"));
        using var ofOtherFolder = new NamedShell("strongroom", ["supervise", "--dir", _machine.Layout.Root + "2"], Notes("other"));

        Assert.True(await Control.StopAsync(Cancel));

        Assert.Equal("supervisor\nservers\nhsm\n", await File.ReadAllTextAsync(order, Cancel));
        Assert.False(await Control.StopAsync(Cancel));

        string Notes(string name) => $"echo {name} >>\"{order}\"; exit 0";
    }

    [Theory]
    [InlineData("supervise")]
    [InlineData("serve")]
    public async Task Stop_kills_a_process_that_ignores_the_request(string command)
    {
        using var deaf = new NamedShell("strongroom", [command, "--dir", _machine.Layout.Root], onTerm: "");
        var clock = new TestClock();

        var stopping = new SupervisorControl(_machine.Layout, clock).StopAsync(Cancel);
        await AdvanceUntilAsync(clock, stopping);

        Assert.Equal((true, NamedShell.Killed), (await stopping, await deaf.ExitCodeAsync()));
    }

    [Theory]
    [InlineData("exit 0", 0)]
    [InlineData("", NamedShell.Killed)]
    public async Task Restart_asks_the_program_to_end_before_it_kills_it(string onTerm, int exitCode)
    {
        using var program = new NamedShell("program", [], onTerm);
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        supervisor.Children = () => [program.IsRunning ? new("one", ChildState.Running, program.Id, 0, "") : Waits("one")];
        var clock = new TestClock();

        var restarting = new SupervisorControl(_machine.Layout, clock).RestartAsync("one", Cancel);
        await AdvanceUntilAsync(clock, restarting, stepSeconds: exitCode == 0 ? 0.005 : 10, after: () => supervisor.Verbs.Count > 2);
        await restarting;

        Assert.False(program.IsRunning);
        Assert.Equal(exitCode, await program.ExitCodeAsync());
    }

    [Fact]
    public async Task Restart_leaves_a_program_alone_when_the_supervisor_has_just_started_it_again()
    {
        using var program = new NamedShell("program", []);
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        supervisor.Children = () => [new("one", ChildState.Running, program.Id, supervisor.Verbs.Count, "")];

        await Control.RestartAsync("one", Cancel);

        Assert.Equal([SupervisorVerb.Reload, SupervisorVerb.Report], supervisor.Verbs);
        Assert.True(program.IsRunning);
    }

    [Fact]
    public async Task Drop_ends_only_the_named_hsm_when_no_supervisor_runs()
    {
        var (leaving, staying) = (_machine.AddHsm(), _machine.AddHsm());
        using var ofLeaving = new NamedShell("strongroom-hsm", HsmLauncher.Program(_machine.Layout, leaving.Id).Arguments);
        using var ofStaying = new NamedShell("strongroom-hsm", HsmLauncher.Program(_machine.Layout, staying.Id).Arguments);
        using var servers = new NamedShell("strongroom", ["serve", "--dir", _machine.Layout.Root]);
        using var etcd = new NamedShell("etcd", ["--data-dir", AddOwnEtcdData()]);

        await Control.AwaitRemovedAsync([leaving.Hsm], Cancel);

        Assert.Equal(0, await ofLeaving.ExitCodeAsync());
        Assert.True(ofStaying.IsRunning && servers.IsRunning && etcd.IsRunning);
    }

    [Fact]
    public async Task Drop_is_refused_when_the_program_does_not_stop()
    {
        using var pidFile = PidFile.TryTake(_machine.Layout, TimeProvider.System);
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        supervisor.Children = () => [Waits("servers"), Waits("leaving")];
        var clock = new TestClock();

        var dropping = new SupervisorControl(_machine.Layout, clock).AwaitRemovedAsync(["leaving"], Cancel);
        await AdvanceUntilAsync(clock, dropping);

        Assert.StartsWith("leaving: not stopped within", (await Assert.ThrowsAsync<RefusalException>(() => dropping)).Message);
    }

    [Fact]
    public async Task Start_shows_the_log_when_the_holder_of_the_lock_never_answers()
    {
        using var pidFile = PidFile.TryTake(_machine.Layout, TimeProvider.System);
        await File.WriteAllTextAsync(_machine.Layout.SupervisorLog, "the cause\n", Cancel);
        var clock = new TestClock();

        var starting = new SupervisorControl(_machine.Layout, clock).StartAsync(Cancel);
        await AdvanceUntilAsync(clock, starting);

        Assert.EndsWith(":\nthe cause", (await Assert.ThrowsAsync<RefusalException>(() => starting)).Message);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Renewal_ends_only_when_a_new_supervisor_answers(bool isReplaced)
    {
        var clock = new TestClock();
        Task renewing;
        await using (var former = new ScriptedSupervisor(_machine.Layout.SupervisorSocket))
        {
            former.Children = () => [Waits("servers")];
            renewing = new SupervisorControl(_machine.Layout, clock).RenewAsync(Cancel);
            await clock.NextWaitAsync();
            Assert.Equal([SupervisorVerb.Renew, SupervisorVerb.Report], former.Verbs);
        }

        await using var next = new ScriptedSupervisor(isReplaced ? _machine.Layout.SupervisorSocket : _machine.PathOf("other.sock"));
        next.Children = () => [Waits("servers")];
        clock.Advance(TimeSpan.FromSeconds(isReplaced ? 59 : 61));

        var failure = await Record.ExceptionAsync(() => renewing.WaitAsync(Waiting.Limit, Cancel));
        Assert.Equal(isReplaced ? null : typeof(RefusalException), failure?.GetType());
    }

    [Fact]
    public async Task Supervisor_is_not_replaced_when_its_hsms_would_end_with_it()
    {
        Assert.False(await Control.YieldToServiceAsync(Cancel));
        Assert.Null(await Control.TakeOverAsync(Cancel));
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        supervisor.Children = () => [Waits("hsm")];

        Assert.False(await Control.YieldToServiceAsync(Cancel));
        Assert.Null(await Control.TakeOverAsync(Cancel));
    }

    [Theory]
    [InlineData("start", "moved", "serve again")]
    [InlineData("start", "moved", "stay down")]
    [InlineData("start", "moved", "never served")]
    [InlineData("renew", "moved", "serve again")]
    [InlineData("renew", "updated", "serve again")]
    [InlineData("renew", "updated", "are of the former supervisor")]
    [InlineData("renew", "updated", "never served")]
    [InlineData("renew", "updated", "endpoint starts late")]
    [InlineData("renew", "updated", "endpoint is deleted")]
    [InlineData("renew", "updated", "answer late")]
    public async Task Replacement_of_the_supervisor_waits_for_servers_that_served_before(string command, string program, string scenario)
    {
        // The pid file names a copy of `sleep` whose file is deleted. A program counts as moved if it was started with an absolute path.
        using var programs = TemporaryDirectory.ForPrograms();
        var (copy, clock, areBack) = (programs["sleep"], new TestClock(), false);
        var name = program == "moved" ? copy : "sleep";
        using var pidFile = PidFile.TryTake(_machine.Layout, TimeProvider.System);
        using var holder = Process.Start(new ProcessStartInfo("/bin/bash", ["-c", "cp /bin/sleep \"$0\" && exec -a \"$1\" \"$0\" 1000", copy, name]))!;
        try
        {
            await Waiting.UntilAsync(() => ProcFiles.ReadCommandLine(holder.Id).Split('\0')[0] == name);
            File.Delete(copy);
            await File.WriteAllTextAsync(_machine.Layout.PidFile, $"{holder.Id}\n", Cancel);
            await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
            await using var servers = new ScriptedSupervisor(_machine.Layout.ServersSocket);
            var areLeftOver = scenario == "are of the former supervisor";
            bool IsInOutage() => !areBack && supervisor.Verbs.Count > 1;
            bool Serve() => scenario != "never served" && (areLeftOver || !IsInOutage());
            supervisor.Children = () =>
                [Waits(supervisor.Verbs.Last() == SupervisorVerb.Renew ? "hsm" : "servers") with { Starts = areLeftOver && IsInOutage() ? 0 : 1 }];

            // The servers also report a KMS that the deployment does not have. It must not be awaited.
            ChildState State() => Serve() ? ChildState.Running : ChildState.Waiting;
            bool IsUnreported() => (scenario is "endpoint starts late" or "endpoint is deleted") && IsInOutage();
            servers.Children = () => IsUnreported() ? [Waits("kms")] : [Waits("kms"), Waits("endpoint") with { State = State() }];
            var report = servers.Children;
            servers.Children = () => scenario == "answer late" && IsInOutage() ? throw new IOException() : report();
            if (scenario != "endpoint is deleted")
            {
                var endpoint = new EndpointFiles(_machine.Layout);
                endpoint.CreateFolder();
                endpoint.Write(new(1, "127.0.0.1", 2226, "xx-central-1", PlainHttp: true));
            }

            var control = new SupervisorControl(_machine.Layout, clock);

            var replacing = command == "start" ? control.StartAsync(Cancel) : control.RenewIfOutdatedAsync(Cancel);
            if (scenario is not ("never served" or "endpoint is deleted"))
            {
                await clock.NextWaitAsync();
                clock.Advance(TimeSpan.FromSeconds(59));
                await clock.NextWaitAsync();
                Assert.False(replacing.IsCompleted);
                areBack = scenario != "stay down";
                clock.Advance(TimeSpan.FromSeconds(areBack ? 0.5 : 2));
            }

            var failure = await Record.ExceptionAsync(() => replacing.WaitAsync(Waiting.Limit, Cancel));
            Assert.Equal(scenario == "stay down" ? typeof(RefusalException) : null, failure?.GetType());
            Assert.True(failure is null || failure.Message.EndsWith("endpoint: ended", StringComparison.Ordinal));
            var status = $"strongroom status --dir {_machine.Layout.Root}";
            Assert.Equal(failure is null ? null : status, (failure as RefusalException)?.Remedy);
            Assert.Equal(command == "renew", supervisor.Verbs.Contains(SupervisorVerb.Renew));
        }
        finally
        {
            holder.Kill();
        }
    }

    [Fact]
    public async Task Supervisor_is_not_renewed_when_it_runs_the_installed_code()
    {
        using var pidFile = PidFile.TryTake(_machine.Layout, TimeProvider.System);
        using var holder = new NamedShell("current", []);
        await File.WriteAllTextAsync(_machine.Layout.PidFile, $"{holder.Id}\n", Cancel);
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);

        await Control.RenewIfOutdatedAsync(Cancel);

        Assert.Empty(supervisor.Verbs);
    }

    [Fact]
    public async Task Stop_ends_the_console_first_and_etcd_after_the_hsms()
    {
        _machine.AddMember();
        _machine.AddMemberData();
        var hsm = HsmLauncher.Program(_machine.Layout, _machine.AddHsm().Id);
        using var etcd = new NamedShell("etcd", MemberProgram.ListWithData(_machine.Layout).Single().Identity);
        using var ofHsm = new NamedShell("strongroom-hsm", hsm.Arguments, $"kill -0 {etcd.Id}; exit $?");
        using var console = new NamedShell("strongroom", ["console", "run", "--dir", _machine.Layout.Root], $"kill -0 {ofHsm.Id}; exit $?");
        var draft = Directory.CreateDirectory(Path.Combine(_machine.Layout.Hsms, "draft"));
        await File.WriteAllTextAsync(Path.Combine(draft.FullName, "hsm.json"), "{}", Cancel);

        Assert.True(await Control.StopAsync(Cancel));

        Assert.Equal((0, 0, NamedShell.Killed), (await console.ExitCodeAsync(), await ofHsm.ExitCodeAsync(), await etcd.ExitCodeAsync()));
    }

    [Fact]
    public async Task Operator_must_replace_a_container_and_a_supervisor_whose_hsms_would_end()
    {
        using var process = new NamedShell("supervisor", []);
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        supervisor.Children = () => [Waits("hsm")];
        Assert.Equal($"Stop it first: strongroom stop --dir {_machine.Layout.Root}", await Control.FindManualStepAsync(process.Id, Cancel));

        supervisor.Children = () => [Waits("hsm"), Waits("servers")];

        Assert.Null(await Control.FindManualStepAsync(process.Id, Cancel));
        Assert.StartsWith("Start the container", await Control.FindManualStepAsync(1, Cancel));
    }

    [Fact]
    public async Task Question_for_a_supervisor_waits_for_its_start()
    {
        var clock = new TestClock();
        var asking = new SupervisorControl(_machine.Layout, clock).AnswersAsync(TimeSpan.FromSeconds(5), Cancel);
        await clock.NextWaitAsync();

        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        clock.Advance(TimeSpan.FromSeconds(6));

        Assert.True(await asking);
    }

    [Fact]
    public async Task Restart_lets_a_stopped_program_end_cleanly()
    {
        using var program = new NamedShell("program", []);
        await Process.RunAsync(new ProcessStartInfo("/bin/sh", ["-c", $"kill -STOP {program.Id}"]), Cancel);
        await Waiting.UntilAsync(() => new TurnHolder(program.Id, TurnHolder.StartOf(program.Id), 0).StandsStill);
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        supervisor.Children = () => [new("one", ChildState.Running, program.Id, program.IsRunning ? 1 : 2, "")];

        await Control.RestartAsync("one", Cancel);

        Assert.Equal(0, await program.ExitCodeAsync());
    }

    [Fact]
    public async Task Restart_kills_a_silent_program_after_ten_seconds()
    {
        using var program = new NamedShell("program", [], onTerm: "");
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        supervisor.Children = () => [new("one", ChildState.Running, program.Id, program.IsRunning ? 1 : 2, "")];
        var clock = new TestClock();

        var restarting = new SupervisorControl(_machine.Layout, clock).RestartAsync("one", isSilent: true, Cancel);
        await clock.NextWaitAsync();
        clock.Advance(TimeSpan.FromSeconds(11));

        Assert.Equal(NamedShell.Killed, await program.ExitCodeAsync());
        await AdvanceUntilAsync(clock, restarting);
        await restarting;
    }

    [Fact]
    public async Task Restart_gives_an_answering_program_more_time_and_waits_for_its_next_start()
    {
        using var program = new NamedShell("program", [], onTerm: "");
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        supervisor.Children = () => [new("one", ChildState.Running, program.Id, 1, "")];
        var clock = new TestClock();

        var restarting = new SupervisorControl(_machine.Layout, clock).RestartAsync("one", Cancel);
        await clock.NextWaitAsync();
        clock.Advance(TimeSpan.FromSeconds(24));
        await clock.NextWaitAsync();

        // If the program had got SIGKILL before this signal, its exit code would show that.
        await Process.RunAsync(new ProcessStartInfo("/bin/sh", ["-c", $"kill -USR1 {program.Id}"]), Cancel);
        Assert.NotEqual(NamedShell.Killed, await program.ExitCodeAsync());
        Assert.False(restarting.IsCompleted);
        supervisor.Children = () => [Waits("one") with { Starts = 2 }];
        await AdvanceUntilAsync(clock, restarting);
        await restarting;
    }

    [Fact]
    public async Task Restart_ensures_a_supervisor_again_when_a_report_gets_no_answer()
    {
        using var program = new NamedShell("program", []);
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        ChildReport[] Report() => [new("one", ChildState.Running, program.Id, supervisor.Verbs.Count, "")];
        supervisor.Children = () => supervisor.Verbs.Count == 2 ? throw new IOException() : Report();

        await Control.RestartAsync("one", Cancel);

        Assert.Equal([SupervisorVerb.Reload, SupervisorVerb.Report, SupervisorVerb.Reload], supervisor.Verbs);
    }

    [Fact]
    public async Task Stop_reports_success_when_only_an_hsm_or_only_etcd_was_left()
    {
        var program = HsmLauncher.Program(_machine.Layout, _machine.AddHsm().Id);
        using var hsm = new NamedShell("strongroom-hsm", program.Arguments);
        Assert.True(await Control.StopAsync(Cancel));

        using var etcd = new NamedShell("etcd", ["--data-dir", AddOwnEtcdData()]);
        Assert.True(await Control.StopAsync(Cancel));

        Assert.Equal((0, NamedShell.Killed), (await hsm.ExitCodeAsync(), await etcd.ExitCodeAsync()));
    }

    [Fact]
    public async Task Cancelled_stop_does_not_kill_the_supervisor()
    {
        using var stop = new CancellationTokenSource();
        using var deaf = new NamedShell("strongroom", ["supervise", "--dir", _machine.Layout.Root], onTerm: "");
        var clock = new TestClock();

        var stopping = new SupervisorControl(_machine.Layout, clock).StopAsync(stop.Token);
        Assert.True(await clock.NextWaitAsync() > 2 * SupervisedProcess.StopWithin);
        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => stopping.WaitAsync(Waiting.Limit, Cancel));
        Assert.True(deaf.IsRunning);
    }

    [Theory]
    [InlineData("stop")]
    [InlineData("drop")]
    public async Task Command_is_refused_when_the_holder_of_the_lock_never_answers(string command)
    {
        using var pidFile = PidFile.TryTake(_machine.Layout, TimeProvider.System);
        var clock = new TestClock();
        var control = new SupervisorControl(_machine.Layout, clock);

        var running = command == "stop" ? control.StopAsync(Cancel) : control.AwaitRemovedAsync(["one", "two"], Cancel);
        await AdvanceUntilAsync(clock, running, stepSeconds: 61);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => running);
        var ofStop = $"does not answer. It may be process {Environment.ProcessId}.";
        Assert.EndsWith(command == "stop" ? ofStop : "one, two: not stopped within 25 s.", refusal.Message);
    }

    // Returns the data folder of a member.
    private string AddOwnEtcdData()
    {
        var data = Path.Combine(_machine.Layout.Cluster(_machine.Cluster.Id), "etcd", "etcd-a");
        Directory.CreateDirectory(data);
        return data;
    }

    private static Task AdvanceUntilAsync(TestClock clock, Task work, double stepSeconds = 10, Func<bool>? after = null) =>
        Waiting.UntilAsync(() =>
        {
            clock.Advance(TimeSpan.FromSeconds(after?.Invoke() == false ? 0 : stepSeconds));
            return work.IsCompleted;
        });

    private static ChildReport Waits(string name) => new(name, ChildState.Waiting, 0, 1, "ended");
}
