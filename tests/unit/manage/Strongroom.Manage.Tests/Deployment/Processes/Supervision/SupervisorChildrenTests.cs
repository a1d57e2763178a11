using System.Diagnostics;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Disk;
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
        using var etcd = new NamedShell("etcd", MemberProgram.In(_machine.Layout).Single().Identity);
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
            await ChildProcess.RunAsync(new ProcessStartInfo("/bin/sh", ["-c", $"kill -STOP {stalled.Id}"]), Cancel);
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

    // Returns the arguments of the HSM's process.
    private string[] AddHsm() => [.. HsmLauncher.Program(_machine.Layout, _machine.AddHsm().Id, endsWithParent: true).Arguments];

    private Supervisor Create(TimeProvider time) => new(_machine.Layout, time, NullLogger.Instance) { IsEmbedded = true };

    private Task<ChildReport[]?> AskAsync(SupervisorVerb verb) => SupervisorSocket.AskAsync(_machine.Layout, verb, Cancel);

    private Task UntilSupervisedAsync(params NamedShell[] shells) =>
        Waiting.UntilAsync(async () =>
        {
            var children = await AskAsync(SupervisorVerb.Report) ?? [];
            return shells.All(shell => children.Any(child => child.Pid == shell.Id));
        });

    private async Task SuperviseAsync(Func<Task> meanwhile)
    {
        using var stop = new CancellationTokenSource();
        var running = Create(TimeProvider.System).RunUntilAsync(stop.Token);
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
