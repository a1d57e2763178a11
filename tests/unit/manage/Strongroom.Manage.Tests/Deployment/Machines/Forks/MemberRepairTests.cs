using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Deployment.Processes;
using Strongroom.Manage.Tests.Deployment.Machines.Etcd;
using Strongroom.Manage.Tests.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Machines.Forks;

[Collection(nameof(ReplacedEtcd))]
public sealed class MemberRepairTests : IDisposable
{
    private readonly MachineFolder _machine = new();
    private readonly TestClock _clock = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        MemberView.Simulated = null;
        _machine.Dispose();
    }

    // Each digit is the id of a member with an alarm.
    [Theory]
    [InlineData("voter leader voter", "1", false, true)]
    [InlineData("voter leader voter", "1", true, false)]
    [InlineData("voter leader voter", "3", false, false)]
    [InlineData("voter leader voter", "13", false, false)]
    [InlineData("voter leader voter", "", false, false)]
    [InlineData("voter leader silent", "1", false, false)]
    public async Task Member_is_suspended_when_only_it_is_damaged_and_the_others_are_a_majority(string states, string alarms, bool areOfQuota, bool expected)
    {
        using var etcd = new ScriptedMembers(states);
        using var repair = Prepare(etcd);
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        using var pidFile = PidFile.TryTake(_machine.Layout, TimeProvider.System);
        etcd.Alarms.AddRange(alarms.Select(digit => ((ulong)(digit - '0'), areOfQuota)));

        await repair.StepAsync(Cancel);

        Assert.Equal(expected, _machine.List.Data.IsSuspended);
        Assert.Equal(expected, supervisor.Verbs.Contains(SupervisorVerb.Reload));
        Assert.Empty(etcd.Changes);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task Silent_member_is_suspended_unless_its_version_of_etcd_was_refused(bool isRefused, bool expected)
    {
        using var etcd = new ScriptedMembers("silent leader voter");
        using var repair = Prepare(etcd);
        _machine.List.Files.WriteVersion(new("store", new(3, 4, 30), isRefused));

        await repair.StepAsync(Cancel);
        Assert.False(_machine.List.Data.IsSuspended);
        _clock.Advance(TimeSpan.FromSeconds(31));
        await repair.StepAsync(Cancel);

        Assert.Equal(expected, _machine.List.Data.IsSuspended);
    }

    [Fact]
    public async Task Alarm_ends_after_the_damaged_member_has_stopped()
    {
        using var etcd = new ScriptedMembers("silent leader voter");
        using var repair = Prepare(etcd);
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        using var pidFile = PidFile.TryTake(_machine.Layout, TimeProvider.System);
        etcd.Alarms.Add((1, false));
        _machine.List.Data.Suspend();

        await repair.StepAsync(Cancel);

        Assert.Equal("b ends the alarm of 1", Assert.Single(etcd.Changes));
        Assert.Contains(SupervisorVerb.Reload, supervisor.Verbs);
        Assert.Empty(etcd.Alarms);
        Assert.True(_machine.List.Data.IsSuspended);
    }

    [Theory]
    [InlineData("silent alone silent", 30, false, false)]
    [InlineData("silent alone silent", 31, false, true)]
    [InlineData("silent alone silent", 31, true, false)]
    [InlineData("silent leader voter", 300, false, false)]
    [InlineData("silent leader voter", 301, false, true)]
    [InlineData("silent leader voter", 301, true, false)]
    public async Task Suspended_member_resumes_with_its_data_when_no_hsm_checks_the_store(string states, int seconds, bool isForked, bool resumes)
    {
        using var etcd = new ScriptedMembers(states);
        using var repair = Prepare(etcd);
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        _machine.List.Data.Suspend();
        new ForkReport("1/2") { IsAbandoned = !isForked }.Write(_machine.List);
        await repair.StepAsync(Cancel);

        _clock.Advance(TimeSpan.FromSeconds(seconds));
        await repair.StepAsync(Cancel);

        Assert.Equal(!resumes, _machine.List.Data.IsSuspended);
        Assert.Equal(resumes, supervisor.Verbs.Contains(SupervisorVerb.Reload));
        Assert.True(_machine.List.Data.HasDatabase);

        // A resumed member gets the whole time for its start again.
        await repair.StepAsync(Cancel);
        Assert.Equal(!resumes, _machine.List.Data.IsSuspended);
    }

    [Fact]
    public async Task Copy_from_the_start_stays_while_no_hsm_has_checked_the_store()
    {
        using var etcd = new ScriptedMembers("voter leader voter");
        using var repair = Prepare(etcd);
        File.Copy(_machine.List.Data.Database, _machine.List.Data.DatabaseAtStart);

        _clock.Advance(TimeSpan.FromHours(1));
        await repair.StepAsync(Cancel);

        Assert.True(_machine.List.Data.HasCopyAtStart);
    }

    [Theory]
    [InlineData("etcd", ChildState.Waiting, true)]
    [InlineData("etcd", ChildState.Running, false)]
    [InlineData("servers", ChildState.Waiting, false)]
    [InlineData("etcd", ChildState.Waiting, false, 0)]
    public async Task Member_is_suspended_sooner_when_it_keeps_crashing(string child, ChildState state, bool expected, int starts = 1)
    {
        using var etcd = new ScriptedMembers("silent leader voter");
        using var repair = Prepare(etcd);
        await using var supervisor = new ScriptedSupervisor(_machine.Layout.SupervisorSocket);
        supervisor.Children = () => [new(child, state, 0, starts, "")];

        await repair.StepAsync(Cancel);
        _clock.Advance(TimeSpan.FromSeconds(8));
        await repair.StepAsync(Cancel);

        Assert.Equal(expected, _machine.List.Data.IsSuspended);
    }

    [Theory]
    [InlineData("snap")]
    [InlineData("wal")]
    public async Task Member_is_not_suspended_when_it_must_copy_the_store_anyway(string lost)
    {
        using var etcd = new ScriptedMembers("voter leader voter");
        using var repair = Prepare(etcd);
        etcd.Alarms.Add((1, false));
        Directory.Delete(Path.Combine(_machine.List.Files.DataFolderOf("store"), "member", lost), recursive: true);

        await repair.StepAsync(Cancel);

        Assert.False(_machine.List.Data.IsSuspended);
    }

    private MemberRepair Prepare(ScriptedMembers etcd)
    {
        MemberView.Simulated = etcd;
        etcd.Change(1, status => status with { KnowsDamage = true });
        _machine.AddMember();
        _machine.AddMemberData();
        _machine.List.SaveAndTrust(etcd.All);
        return new(_machine.Layout, _machine.List, _clock, NullLogger.Instance);
    }
}
