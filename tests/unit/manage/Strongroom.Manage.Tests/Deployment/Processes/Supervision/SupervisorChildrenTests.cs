using System.Diagnostics;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Processes.Supervision;

/// <summary>The supervisor takes over shells that look like its programs, so it starts no real one.</summary>
public sealed class SupervisorChildrenTests : IDisposable
{
    private readonly MachineFolder _machine = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _machine.Dispose();

    [Fact]
    public async Task Member_of_etcd_is_supervised_and_ends_after_the_hsms()
    {
        _machine.AddMember();
        _machine.AddMemberData();
        using var etcd = new NamedShell("etcd", MemberProgram.ListWithData(_machine.Layout).Single().Identity);
        using var hsm = new NamedShell("strongroom-hsm", AddHsm(), $"kill -0 {etcd.Id}; exit $?");

        await SuperviseAsync(() => UntilSupervisedAsync(etcd, hsm));

        Assert.Equal((0, NamedShell.Killed), (await hsm.ExitCodeAsync(), await etcd.ExitCodeAsync()));
    }

    [Fact]
    public async Task Stopped_hsm_is_killed_when_it_keeps_the_others_from_writing()
    {
        var (arguments, cluster) = (AddHsm(), _machine.Cluster.Id);
        using var stalled = new NamedShell("strongroom-hsm", arguments);
        using var other = new NamedShell("strongroom-hsm", AddHsm());
        Directory.CreateDirectory(_machine.Layout.Cluster(cluster));
        var lockFile = _machine.Layout.Store(cluster) + "-lock";
        using var file = File.OpenHandle(lockFile, FileMode.Create, FileAccess.ReadWrite, FileShare.ReadWrite);
        TurnHolder.Write(file, new TurnHolder(stalled.Id, TurnHolder.StartOf(stalled.Id), 1));

        await SuperviseAsync(StallAsync);

        Assert.Equal((NamedShell.Killed, 0), (await stalled.ExitCodeAsync(), await other.ExitCodeAsync()));

        async Task StallAsync()
        {
            await UntilSupervisedAsync(stalled, other);
            using var successor = new NamedShell("strongroom-hsm", arguments);
            await Process.RunAsync(new ProcessStartInfo("/bin/sh", ["-c", $"kill -STOP {stalled.Id}"]), Cancel);
            await UntilSupervisedAsync(successor, other);

            // Otherwise the supervisor would start a real HSM when this shell ends.
            DeploymentFile.Change(_machine.Layout, record => record with { Hsms = [] });
            await Waiting.UntilAsync(async () => await AskAsync(SupervisorVerb.Reload) is []);
        }
    }

    [Fact]
    public async Task Full_logs_of_the_supervisor_and_of_its_programs_are_rotated()
    {
        using var stop = new CancellationTokenSource();
        var program = HsmLauncher.Program(_machine.Layout, _machine.AddHsm().Id, endsWithParent: true);
        using var hsm = new NamedShell("strongroom-hsm", program.Arguments);
        string[] logs = [_machine.Layout.SupervisorLog, program.LogFile];
        foreach (var log in logs)
        {
            await using var file = File.Create(log);
            file.SetLength(16 << 20);
        }

        var clock = new TestClock();
        var running = Create(clock).RunUntilAsync(stop.Token);
        try
        {
            await AdvanceUntilAsync(() => logs.All(log => File.Exists($"{log}.1")));
        }
        finally
        {
            await stop.CancelAsync();
            await AdvanceUntilAsync(() => running.IsCompleted);
        }

        Assert.All(logs, log => Assert.Equal(0, new FileInfo(log).Length));

        Task AdvanceUntilAsync(Func<bool> condition) =>
            Waiting.UntilAsync(() =>
            {
                clock.Advance(TimeSpan.FromSeconds(2));
                return condition();
            });
    }

    [Fact]
    public async Task Own_etcd_of_a_cluster_is_supervised()
    {
        _machine.Save(_machine.Cluster with { Etcd = [new("etcd-a", "127.0.0.1")] });
        var data = Path.Combine(_machine.Layout.Cluster(_machine.Cluster.Id), "etcd", "etcd-a");
        using var etcd = new NamedShell("etcd", ["--data-dir", data]);

        await SuperviseAsync(() => UntilSupervisedAsync(etcd));

        Assert.Equal(NamedShell.Killed, await etcd.ExitCodeAsync());
    }

    [Fact]
    public async Task Etcd_of_the_owner_is_not_taken_over_when_etcd_has_its_own_user()
    {
        // The member has no data, so the supervisor starts no real etcd.
        _machine.AddMember();
        var layout = new Layout(_machine.Layout.Root) { EtcdUserName = $"{UnixUser.Own + 1}" };
        using var etcd = new NamedShell("etcd", ["--data-dir", _machine.List.Files.DataFolderOf("store")]);

        await SuperviseAsync(CheckAsync, layout);

        async Task CheckAsync()
        {
            var children = await Waiting.ForAsync(
                () => AskAsync(SupervisorVerb.Report),
                all => all is [{ State: ChildState.Running }] or [{ Cause.Length: > 0 }]
            );

            // On a file system without ACLs, etcd can't have its own user.
            Assert.Equal(EtcdUser.Find(layout) is null ? etcd.Id : 0, children![0].Pid);
        }
    }

    [Theory]
    [InlineData(false, false, "console servers")]
    [InlineData(false, true, "")]
    [InlineData(true, true, "console")]
    public async Task Mode_decides_whether_servers_and_console_run(bool isEmbedded, bool isDev, string names)
    {
        var (layout, log) = (_machine.Layout, new LoggedLines());
        Directory.CreateDirectory(Path.GetDirectoryName(ConsoleProgram.SettingsFile(layout))!);
        await File.WriteAllTextAsync(ConsoleProgram.SettingsFile(layout), "{}", Cancel);
        if (isDev)
        {
            DevelopmentRecord.Default.Write(layout);
        }

        // A supervisor that is already cancelled starts neither of them, and logs each as stopped.
        var supervisor = new Supervisor(layout, new TestClock(), log) { IsEmbedded = isEmbedded };
        Assert.True(await supervisor.RunUntilAsync(new CancellationToken(canceled: true)));

        var stopped = log.Lines.Select(line => line.Split(' ')).Where(words => words is [_, "stopped"]);
        Assert.Equal(names, string.Join(' ', stopped.Select(words => words[0]).Order(StringComparer.Ordinal)));
        var isRefused = log.Lines.Any(line => line.Contains("is in development mode", StringComparison.Ordinal));
        Assert.Equal(isDev && !isEmbedded, isRefused);
    }

    [Fact]
    public async Task Hsm_keeps_running_while_the_servers_get_five_seconds_to_end()
    {
        using var stop = new CancellationTokenSource();
        var (layout, clock, asked) = (_machine.Layout, new TestClock(), _machine.PathOf("asked"));
        using var hsm = new NamedShell("strongroom-hsm", HsmLauncher.Program(layout, _machine.AddHsm().Id).Arguments);

        // These servers don't end, so the supervisor can't start real ones before it is stopped.
        using var servers = new NamedShell("strongroom", ["serve", "--dir", layout.Root], $"echo >\"{asked}\"");
        var running = new Supervisor(layout, clock, NullLogger.Instance).RunUntilAsync(stop.Token);
        try
        {
            await UntilSupervisedAsync(hsm);
            await Waiting.UntilAsync(() => File.Exists(asked));

            await stop.CancelAsync();
            await Waiting.ForAsync(clock.NextWaitAsync, wait => wait == TimeSpan.FromSeconds(5));

            Assert.True(hsm.IsRunning);
        }
        finally
        {
            await stop.CancelAsync();
            await AdvanceToEndAsync(clock, running);
        }

        Assert.True(await running);
        Assert.Equal(NamedShell.Killed, await servers.ExitCodeAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Renewal_leaves_the_hsms_running_unless_the_supervisor_is_stopped_meanwhile(bool isStopped)
    {
        using var stop = new CancellationTokenSource();
        var (layout, clock, log, record) = (_machine.Layout, new TestClock(), new LoggedLines(), _machine.AddHsm());
        using var hsm = new NamedShell("strongroom-hsm", HsmLauncher.Program(layout, record.Id).Arguments);

        // While the records of another cluster are copied, this HSM runs, but the servers don't.
        var other = _machine.Cluster with
        {
            Cluster = "cluster-bbbbbbbbbbb",
            Member = new("a", "127.0.0.1", "store") { Transfer = "store move" },
        };
        DeploymentFile.Change(layout, deployment => deployment with { Clusters = [.. deployment.Clusters, other] });
        var supervisor = new Supervisor(layout, clock, log, RunBesideAsync);
        var running = supervisor.RunUntilAsync(stop.Token);
        try
        {
            await UntilSupervisedAsync(hsm);
            clock.Advance(TimeSpan.FromSeconds(2));
            Assert.DoesNotContain(log.Lines, line => line.StartsWith("supervisor stops", StringComparison.Ordinal));

            await AskAsync(SupervisorVerb.Renew);
            await AskAsync(SupervisorVerb.Report);
            await AdvanceToEndAsync(clock, running);
        }
        finally
        {
            await stop.CancelAsync();
        }

        Assert.True(await running);
        Assert.Equal((!isStopped, isStopped), (supervisor.MustRenew, log.Lines.Contains($"{record.Hsm} stopped")));
        Assert.Contains("supervisor stops: it restarts into the installed program", log.Lines);

        async Task RunBesideAsync(CancellationToken ending)
        {
            await Record.ExceptionAsync(() => Waiting.ForeverAsync(ending));
            if (isStopped)
            {
                await stop.CancelAsync();
            }
        }
    }

    [Fact]
    public async Task Fault_of_the_file_is_logged_again_when_it_returns_after_a_repair()
    {
        using var stop = new CancellationTokenSource();
        var (layout, log) = (_machine.Layout, new LoggedLines());
        _machine.Save(_machine.Cluster);
        string[] contents = ["{", await File.ReadAllTextAsync(layout.DeploymentFile, Cancel), "{"];
        var running = new Supervisor(layout, new TestClock(), log) { IsEmbedded = true }.RunUntilAsync(stop.Token);
        try
        {
            foreach (var content in contents)
            {
                await File.WriteAllTextAsync(layout.DeploymentFile, content, Cancel);
                await Waiting.UntilAsync(async () => await AskAsync(SupervisorVerb.Reload) is not null);
            }
        }
        finally
        {
            await stop.CancelAsync();
            await running.WaitAsync(Waiting.Limit, Cancel);
        }

        Assert.Equal(2, log.Lines.Count(line => line.Contains("could not be loaded", StringComparison.Ordinal)));
    }

    private static Task AdvanceToEndAsync(TestClock clock, Task running) =>
        Waiting.UntilAsync(() =>
        {
            clock.Advance(TimeSpan.FromSeconds(2));
            return running.IsCompleted;
        });

    // Returns the arguments of the HSM's process.
    private string[] AddHsm() => [.. HsmLauncher.Program(_machine.Layout, _machine.AddHsm().Id, endsWithParent: true).Arguments];

    private Supervisor Create(TimeProvider time, Layout? layout = null) => new(layout ?? _machine.Layout, time, NullLogger.Instance) { IsEmbedded = true };

    private Task<ChildReport[]?> AskAsync(SupervisorVerb verb) => SupervisorSocket.AskAsync(_machine.Layout, verb, Cancel);

    private Task UntilSupervisedAsync(params NamedShell[] shells) =>
        Waiting.UntilAsync(async () =>
        {
            var children = await AskAsync(SupervisorVerb.Report) ?? [];
            return shells.All(shell => children.Any(child => child.Pid == shell.Id));
        });

    private async Task SuperviseAsync(Func<Task> meanwhile, Layout? layout = null)
    {
        using var stop = new CancellationTokenSource();
        var running = Create(TimeProvider.System, layout).RunUntilAsync(stop.Token);
        try
        {
            await meanwhile();
        }
        finally
        {
            await stop.CancelAsync();
            await running.WaitAsync(Waiting.Limit, Cancel);
        }
    }
}
