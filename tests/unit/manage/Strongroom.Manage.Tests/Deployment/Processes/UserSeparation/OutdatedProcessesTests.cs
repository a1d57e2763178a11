using System.Diagnostics;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.UserSeparation;
using Strongroom.Manage.Tests.Deployment.Health.Rules;
using Strongroom.Manage.Tests.Deployment.Machines.Etcd;

namespace Strongroom.Manage.Tests.Deployment.Processes.UserSeparation;

[Collection(nameof(ReplacedEtcd))]
public sealed class OutdatedProcessesTests : IDisposable
{
    private readonly MachineFolder _machine = new();

    public void Dispose()
    {
        MemberView.Simulated = null;
        _machine.Dispose();
    }

    [Theory]
    [InlineData("leader voter voter", false)]
    [InlineData("voter leader silent", true)]
    [InlineData("silent leader voter", false)]
    [InlineData("leader voter", false)]
    [InlineData("alone silent silent", false)]
    [InlineData("voter leader voter voter silent", false)]
    [InlineData("voter leader voter silent silent", true)]
    [InlineData("leader voter learner", true)]
    [InlineData("voter leader silent", true, 2)]
    public async Task Member_is_needed_when_its_restart_would_end_the_majority(string states, bool expected, int known = 5)
    {
        using var etcd = new ScriptedMembers(states);
        MemberView.Simulated = etcd;
        _machine.AddMember();
        _machine.List.SaveAndTrust([.. etcd.All.Take(known)]);
        var processes = new OutdatedProcesses(_machine.Layout, new TestClock());

        Assert.Equal(expected, await processes.IsMemberNeededAsync(TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public async Task Current_servers_restart_only_on_request(bool alsoCurrentServers, int renewals)
    {
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);

        await new OutdatedProcesses(_machine.Layout, new TestClock()).RestartAsync(TestContext.Current.CancellationToken, alsoCurrentServers);

        Assert.Equal(Enumerable.Repeat(SupervisorVerb.Renew, renewals), supervisor.Verbs.Where(verb => verb != SupervisorVerb.Report));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Child_with_a_replaced_program_is_restarted_but_only_etcd_without_its_supervisor(bool isEtcd)
    {
        var cancel = TestContext.Current.CancellationToken;
        using var programs = TemporaryDirectory.ForPrograms();
        var (name, program, hsm) = (isEtcd ? MemberProgram.Name : ConsoleProgram.Name, programs["sleep"], _machine.AddHsm().Hsm);
        using var current = new NamedShell("current", []);
        using var child = Process.Start(new ProcessStartInfo("/bin/sh", ["-c", "cp /bin/sleep \"$0\" && exec \"$0\" 1000", program]))!;
        try
        {
            var pid = child.Id;
            await Waiting.UntilAsync(() => new FileInfo($"/proc/{pid}/exe").LinkTarget == program);
            await Waiting.UntilAsync(() => File.ReadAllText($"/proc/{pid}/maps").Contains("libc", StringComparison.Ordinal));
            await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);

            // In its first two reports after a start, the supervisor has not found the process yet.
            bool IsSearching() => supervisor.Verbs.SkipWhile(verb => verb != SupervisorVerb.Reload).Count() is 2 or 3;
            supervisor.Children = () =>
                [
                    new(name, ChildState.Running, IsSearching() ? 0 : pid, Directory.Exists($"/proc/{pid}") ? 1 : 2, ""),
                    new(hsm, ChildState.Running, pid, 1, ""),
                    new("current", ChildState.Running, current.Id, 1, ""),
                ];
            var processes = new OutdatedProcesses(_machine.Layout, TimeProvider.System);
            Assert.Empty(await processes.FindAsync(cancel));

            File.Delete(program);
            var found = Assert.Single(await processes.FindAsync(cancel));
            Assert.Equal((name, "sleep"), (found.Name, Assert.Single(found.Files)));
            Assert.False(await processes.MustEtcdWaitAsync(cancel));
            Assert.Equal(name, Assert.Single((await NoConsoleSetting.ReaderOf(_machine.Layout).ReadAsync(cancel)).Outdated).Name);
            await processes.RestartAsync(cancel).WaitAsync(Waiting.Limit, cancel);

            Assert.Equal((false, true), (Directory.Exists($"/proc/{pid}"), current.IsRunning));
            Assert.Equal(!isEtcd, supervisor.Verbs.Contains(SupervisorVerb.Renew));
        }
        finally
        {
            child.Kill();
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Member_hands_over_before_its_restart_and_must_follow_afterwards(bool returns)
    {
        var cancel = TestContext.Current.CancellationToken;
        using var etcd = new ScriptedMembers("leader voter voter");
        MemberView.Simulated = etcd;
        _machine.AddMember();
        _machine.List.SaveAndTrust(etcd.All);
        var (clock, own) = (new TestClock(), etcd.All[0].EtcdAddress);
        var before = etcd.Answers[own];

        var restarting = new OutdatedProcesses(_machine.Layout, clock).RestartAsync("etcd", isEtcd: true, RestartAsync, cancel);
        await clock.NextWaitAsync();
        clock.Advance(TimeSpan.FromSeconds(119));
        await clock.NextWaitAsync();
        if (returns)
        {
            etcd.Answers[own] = before;
        }

        clock.Advance(TimeSpan.FromSeconds(2));

        var failure = await Record.ExceptionAsync(() => restarting.WaitAsync(Waiting.Limit, cancel));
        Assert.Equal(returns ? null : typeof(RefusalException), failure?.GetType());
        Assert.Equal("a hands over to 2, restart", string.Join(", ", etcd.Changes));

        // Another program needs no hand-over, and nobody waits for a member that did not follow before.
        etcd.Changes.Clear();
        etcd.Answers[own] = before;
        var processes = new OutdatedProcesses(_machine.Layout, clock);
        await processes.RestartAsync("console", isEtcd: false, RestartAsync, cancel).WaitAsync(Waiting.Limit, cancel);
        await processes.RestartAsync("etcd", isEtcd: true, RestartAsync, cancel).WaitAsync(Waiting.Limit, cancel);
        Assert.Equal("restart, restart", string.Join(", ", etcd.Changes));

        Task RestartAsync()
        {
            etcd.Changes.Add("restart");
            etcd.Answers.Remove(own);
            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task Outdated_member_keeps_running_while_etcd_needs_it()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var etcd = new ScriptedMembers("voter leader silent");
        MemberView.Simulated = etcd;
        _machine.AddMember();
        _machine.List.SaveAndTrust(etcd.All);
        using var programs = TemporaryDirectory.ForPrograms();
        var (program, usualPath) = (programs["etcd"], SystemPrograms.SearchPath);
        string[] words = ["-c", "cp /bin/sleep \"$0\" && exec -a sleep \"$0\" 1000", program];
        using var member = Process.Start(new ProcessStartInfo("/bin/bash", words))!;
        try
        {
            var pid = member.Id;
            await Waiting.UntilAsync(() => ProcFiles.ReadCommandLine(pid).Split('\0')[0] == "sleep");
            await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
            supervisor.Children = () => [new(MemberProgram.Name, ChildState.Running, pid, 1, "")];
            var processes = new OutdatedProcesses(_machine.Layout, TimeProvider.System);
            SystemPrograms.SearchPath = Path.GetDirectoryName(program)!;

            Assert.False(await processes.MustEtcdWaitAsync(cancel));
            File.Delete(program);
            Assert.True(await processes.MustEtcdWaitAsync(cancel));
            var refusal = await Assert.ThrowsAsync<RefusalException>(() => processes.RestartAsync(cancel));
            Assert.Equal("etcd is not installed.", refusal.Message);
            File.CreateSymbolicLink(program, "/bin/sleep");
            await processes.RestartAsync(cancel).WaitAsync(Waiting.Limit, cancel);

            Assert.False(member.HasExited);
            Assert.Empty(etcd.Changes);
        }
        finally
        {
            SystemPrograms.SearchPath = usualPath;
            member.Kill();
        }
    }
}
