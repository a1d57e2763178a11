using System.Diagnostics;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;

namespace Strongroom.Manage.Tests.Deployment.Processes;

public sealed class SupervisorTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    private Layout Layout => new(_folder.Path);

    [Theory]
    [InlineData("{,")]
    [InlineData("""{"format":1,"clusters":[null],"hsms":[null]}""")]
    public async Task Supervisor_keeps_answering_when_strongroom_json_is_invalid(string content)
    {
        await File.WriteAllTextAsync(Layout.DeploymentFile, content, TestContext.Current.CancellationToken);
        var running = new Supervisor(Layout, TimeProvider.System, NullLogger.Instance).RunAsync();
        for (var answers = 0; answers < 3; answers++)
        {
            await Waiting.UntilAsync(async () =>
                await SupervisorSocket.AskAsync(Layout, SupervisorVerb.Reload, TestContext.Current.CancellationToken) is not null
            );
        }

        // The supervisor exits when DIR no longer belongs to it.
        File.Delete(Path.ChangeExtension(Layout.PidFile, ".lock"));
        Assert.True(await running);
    }

    [Fact]
    public async Task Stop_ignores_a_process_that_reuses_the_id_of_a_former_supervisor()
    {
        using var innocent = Process.Start("sleep", "1000");
        try
        {
            await File.WriteAllTextAsync(Layout.PidFile, $"{innocent.Id}\n", TestContext.Current.CancellationToken);

            // Another command asks at the same moment, as those of earlier releases do: by taking the lock.
            var asking = new FileStream(Path.ChangeExtension(Layout.PidFile, ".lock"), FileMode.Create, FileAccess.ReadWrite, FileShare.None);
            var stopping = new SupervisorControl(Layout).StopAsync(TestContext.Current.CancellationToken);
            await asking.DisposeAsync();

            Assert.False(await stopping);
            Assert.False(innocent.HasExited);
        }
        finally
        {
            innocent.Kill();
        }
    }

    [Fact]
    public async Task Supervisor_takes_running_hsms_over_and_stops_those_that_are_no_longer_listed()
    {
        using var machine = new MachineFolder();
        using var stop = new CancellationTokenSource();
        var (kept, dropped) = (machine.AddHsm(), machine.AddHsm());
        using var ofKept = new NamedShell("strongroom-hsm", HsmLauncher.Program(machine.Layout, kept.Id, endsWithParent: true).Arguments);
        using var ofDropped = new NamedShell("strongroom-hsm", HsmLauncher.Program(machine.Layout, dropped.Id, endsWithParent: true).Arguments);
        var supervisor = new Supervisor(machine.Layout, TimeProvider.System, NullLogger.Instance)
        {
            IsEmbedded = true,
            FindPassphraseFault = name => name == kept.Hsm ? "wrong" : null,
        };
        var running = supervisor.RunUntilAsync(stop.Token);
        try
        {
            var both = await AskUntilAsync(SupervisorVerb.Report, children => children.Count(child => child.State == ChildState.Running) == 2);
            Assert.Equal([(kept.Hsm, ofKept.Id, 0), (dropped.Hsm, ofDropped.Id, 0)], both.Select(child => (child.Name, child.Pid, child.Starts)));
            Assert.Equal(("wrong", (string?)null), (both[0].PassphraseFault, both[1].PassphraseFault));

            DeploymentFile.Change(machine.Layout, record => record with { Hsms = [kept] });
            var rest = await AskUntilAsync(SupervisorVerb.Reload, children => children.Length == 1);

            Assert.Equal(0, await ofDropped.ExitCodeAsync());
            Assert.Equal((ofKept.Id, true), (rest[0].Pid, ofKept.IsRunning));
        }
        finally
        {
            await stop.CancelAsync();
        }

        Assert.True(await running.WaitAsync(Waiting.Limit, TestContext.Current.CancellationToken));
        Assert.Equal(0, await ofKept.ExitCodeAsync());
        Assert.False(supervisor.MustRenew || File.Exists(machine.Layout.PidFile));

        Task<ChildReport[]> AskUntilAsync(SupervisorVerb verb, Func<ChildReport[], bool> isWanted) =>
            Waiting.ForAsync<ChildReport[]>(
                async () => await SupervisorSocket.AskAsync(machine.Layout, verb, TestContext.Current.CancellationToken) ?? [],
                isWanted
            );
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task Supervisor_ends_for_a_renewal_unless_it_is_embedded(bool isEmbedded, bool mustRenew)
    {
        // With an invalid file, it starts no programs.
        await File.WriteAllTextAsync(Layout.DeploymentFile, "{", TestContext.Current.CancellationToken);
        var clock = new TestClock();
        var supervisor = new Supervisor(Layout, clock, NullLogger.Instance) { IsEmbedded = isEmbedded };
        var running = supervisor.RunUntilAsync(TestContext.Current.CancellationToken);

        await Waiting.UntilAsync(async () => await SupervisorSocket.AskAsync(Layout, SupervisorVerb.Renew, TestContext.Current.CancellationToken) is not null);
        if (isEmbedded)
        {
            File.Delete(Path.ChangeExtension(Layout.PidFile, ".lock"));
        }

        await Waiting.UntilAsync(() =>
        {
            clock.Advance(TimeSpan.FromSeconds(2));
            return running.IsCompleted;
        });

        Assert.Equal((true, mustRenew), (await running, supervisor.MustRenew));
    }

    [Fact]
    public async Task Second_supervisor_leaves_the_socket_to_the_first()
    {
        using var held = PidFile.TryTake(Layout, TimeProvider.System);
        await using var first = new ScriptedSupervisor(Layout.SupervisorSocket);
        var second = new Supervisor(Layout, new TestClock { AutoAdvanceAmount = TimeSpan.FromSeconds(1) }, NullLogger.Instance) { IsEmbedded = true };

        Assert.False(await second.RunUntilAsync(TestContext.Current.CancellationToken).WaitAsync(Waiting.Limit, TestContext.Current.CancellationToken));
        Assert.True(held!.IsInPlace() && File.Exists(Layout.SupervisorSocket));
    }

    [Fact]
    public async Task Supervisor_runs_neither_hsms_nor_servers_while_the_records_are_copied()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var machine = new MachineFolder();
        using var stop = new CancellationTokenSource();
        machine.AddHsm();
        machine.Save(machine.Cluster with { Member = new("a", "127.0.0.1", "store") { Transfer = "store move" } });
        var log = new LoggedLines();
        var running = new Supervisor(machine.Layout, TimeProvider.System, log).RunUntilAsync(stop.Token);
        try
        {
            var children = await Waiting.ForAsync(() => SupervisorSocket.AskAsync(machine.Layout, SupervisorVerb.Reload, cancel), all => all is not null);
            Assert.Empty(children!);
            Assert.DoesNotContain(log.Lines, line => line.StartsWith("strongroom.json could not be loaded", StringComparison.Ordinal));
        }
        finally
        {
            await stop.CancelAsync();
            await running.WaitAsync(Waiting.Limit, cancel);
        }
    }

    [Fact]
    public async Task Invalid_file_is_logged_once_and_is_applied_without_a_request_when_it_is_repaired()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var machine = new MachineFolder();
        using var stop = new CancellationTokenSource();
        var (layout, clock, log, sideWork) = (machine.Layout, new TestClock(), new LoggedLines(), new TaskCompletionSource());
        using var hsm = new NamedShell("strongroom-hsm", HsmLauncher.Program(layout, machine.AddHsm().Id, endsWithParent: true).Arguments);
        var valid = await File.ReadAllTextAsync(layout.DeploymentFile, cancel);
        await File.WriteAllTextAsync(layout.DeploymentFile, "{", cancel);
        using var units = new UnitFolders();
        var unit = units.Start();
        var running = new Supervisor(layout, clock, log, RunBesideAsync) { IsEmbedded = true, Unit = unit }.RunUntilAsync(stop.Token);
        try
        {
            await Waiting.UntilAsync(async () => await AskAsync(SupervisorVerb.Reload) is []);
            Assert.Single(log.Lines, line => line.StartsWith("strongroom.json could not be loaded", StringComparison.Ordinal));

            await File.WriteAllTextAsync(layout.DeploymentFile, valid, cancel);

            await Waiting.UntilAsync(async () =>
            {
                clock.Advance(TimeSpan.FromSeconds(2));
                return await AskAsync(SupervisorVerb.Report) is [{ State: ChildState.Running, HaveUnitsChanged: false }];
            });
            units.Edit("LimitNOFILE=4096");
            await Waiting.UntilAsync(async () => await AskAsync(SupervisorVerb.Reload) is [{ HaveUnitsChanged: true, LacksUnitSettings: true }]);
        }
        finally
        {
            await stop.CancelAsync();
            await Waiting.UntilAsync(() =>
            {
                clock.Advance(TimeSpan.FromSeconds(2));
                return running.IsCompleted;
            });
        }

        Assert.True(await running && sideWork.Task.IsCompleted);

        Task<ChildReport[]?> AskAsync(SupervisorVerb verb) => SupervisorSocket.AskAsync(layout, verb, cancel);

        async Task RunBesideAsync(CancellationToken ending)
        {
            await Waiting.ForeverAsync(ending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            sideWork.SetResult();
        }
    }

    public void Dispose() => _folder.Dispose();
}
