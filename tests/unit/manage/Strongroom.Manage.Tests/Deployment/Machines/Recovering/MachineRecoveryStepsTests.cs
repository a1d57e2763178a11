using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Deployment.Machines.Recovering;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Manage.Tests.Deployment.Backups;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Machines.Forks;
using Strongroom.Manage.Tests.Deployment.Procedures;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Machines.Recovering;

public sealed class MachineRecoveryStepsTests
{
    private const string Command = "machine recover";
    private const string End = "restart, backup, confirm";
    private const string Acceptance = $"accept, replace-kms-keys, delete-etcd, {End}";
    private const string All =
        $"check that the other machines are off, check that no backup is newer than this copy, check the admins' passwords, stop, copy, {Acceptance}";

    [Fact]
    public async Task Repetition_continues_after_what_is_done_and_begins_again_when_the_cluster_has_new_machines()
    {
        using var machine = new MachineFolder();
        machine.AddMember();
        machine.AddMemberData();
        machine.List.SaveAndTrust([MachineFolder.Named('a'), MachineFolder.Named('b')]);
        var (journal, progress) = (new Journal(machine.Layout), new ChosenSteps());
        var recovery = new MachineRecovery(machine.Layout, ["b", "c"], new RecordedHsmCommands(), () => [], progress, new TestClock())
        {
            AdminOptions = ["--as", "alice"],
        };
        var procedure = recovery.Procedure;
        Assert.Equal("--off b --off c --as alice", string.Join(' ', procedure.OptionsToContinue!));
        Assert.Equal((All, false), (await procedure.ListPendingAsync(), procedure.HasBegun!()));

        machine.ChangeMember(member => member with { Transfer = Command, IsRecovering = true });
        journal.Change(Command, MachineFolder.ClusterName, _ => new(Command, MachineFolder.ClusterName, [], "stop"));
        Assert.Equal(($"stop, copy, {Acceptance}", true), (await procedure.ListPendingAsync(), procedure.HasBegun!()));

        // The lost machines are still listed, but they are not new ones.
        await recovery.RunAsync(TestContext.Current.CancellationToken);
        Assert.Single(journal.Read());
        progress.Lines.Clear();

        machine.ChangeMember(member => member with { Transfer = null, Store = "next" });
        Assert.Equal(Acceptance, await procedure.ListPendingAsync());

        var data = Directory.CreateDirectory(machine.List.Files.DataFolderOf("next")).FullName;
        new ForkReport("1/9").Write(machine.List);
        await procedure.RunStepAsync("delete-etcd");
        Assert.Equal(data, Assert.Single(machine.List.Files.ListData()));
        Assert.Null(machine.List.Notes.ReadFork());
        await recovery.RunAsync(TestContext.Current.CancellationToken);
        Assert.Equal(End, await procedure.ListPendingAsync());
        Assert.StartsWith($"Done: {MachineFolder.ClusterName} serves on a, which is its only machine now\nLine: Leave only 127.0.0.1 ", progress.Printed);
        Assert.StartsWith("Line: Keep the lost machines off", progress.Lines[2]);
        Assert.Equal($"Command: {OwnCommand.In(machine.Layout, "machine invite")}", progress.Lines[3]);

        machine.List.SaveAndTrust([.. "ad".Select(name => MachineFolder.Named(name) with { Store = "next" })]);
        Assert.Equal(All, await procedure.ListPendingAsync());
        await recovery.RunAsync(TestContext.Current.CancellationToken);
        Assert.Empty(journal.Read());
    }

    [Fact]
    public async Task Recovery_uses_the_saved_side_of_a_fork_and_refuses_it_without_records()
    {
        using var machine = new MachineFolder();
        machine.AddMember();
        new ForkReport("1/9") { HasHistory = true }.Write(machine.List);
        var procedure = new MachineRecovery(machine.Layout, ["b"], new RecordedHsmCommands(), () => [], machine, new TestClock()).Procedure;
        var export = Directory.CreateDirectory(RecoveryFiles.ExportFolder(machine.List)).FullName;

        var refusal = await procedure.ReadRefusalAsync("check that no backup is newer than this copy");

        Assert.False(Directory.Exists(export));
        Assert.Equal($"This machine's copy of the store has no records of {MachineFolder.ClusterName}.", refusal);
    }

    [Fact]
    public async Task Recovery_is_confirmed_only_when_the_hsm_serves()
    {
        await using var hsms = new ScriptedHsms();
        hsms.Folder.AddMember();
        var (hsm, clock) = (hsms.Add(), new TestClock());
        var procedure = new MachineRecovery(hsms.Layout, ["b"], new RecordedHsmCommands(), () => [], hsms.Folder, clock).Procedure;
        await procedure.RunStepAsync("confirm").WaitAsync(Waiting.Limit, TestContext.Current.CancellationToken);

        // An HSM of another cluster does not count.
        hsms.Folder.Save(new DeployedCluster("cluster-zzzzzzzzzzz", "FIPS", default));
        hsms.Add();
        hsm.Enter(HsmState.Sealed);
        var confirming = procedure.RunStepAsync("confirm");
        await Waiting.UntilAsync(() =>
        {
            clock.Advance(TimeSpan.FromSeconds(31));
            return confirming.IsCompleted;
        });

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => confirming);
        Assert.StartsWith("The records are recovered, but the HSM does not serve.", refusal.Message);
    }

    [Theory]
    [InlineData(5UL, false, false)]
    [InlineData(6UL, false, true)]
    [InlineData(6UL, true, false)]
    public async Task Backup_beyond_the_end_of_the_copy_stops_the_recovery_unless_it_is_ignored(ulong sequence, bool ignores, bool isRefused)
    {
        using var machine = new ForkedMachine();
        var clock = new TestClock();
        new ForkReport("1/9") { HasHistory = true }.Write(machine.List);
        var side = new ForkSides(machine.Layout, machine.List, clock).OwnSide;
        await StoredSide.WriteAsync(Path.GetDirectoryName(side.Cluster)!, "head=5a", "head=3a");
        machine.Site.Put(BackupSite.Entry('b') with { Position = new(2, sequence, 3) });
        var recovery = new MachineRecovery(machine.Layout, ["b"], new RecordedHsmCommands(), () => [], machine.Site, clock) { IgnoresNewerBackup = ignores };

        var failure = await Record.ExceptionAsync(() => recovery.Procedure.RunStepAsync("check that no backup is newer than this copy"));

        Assert.Equal(isRefused ? BackupSite.IdOf('b') : null, failure?.Message.Split(' ')[0]);
    }

    [Fact]
    public async Task Recovery_withdraws_the_servers_of_all_former_machines_and_names_an_unfinished_theft()
    {
        await using var hsms = new ScriptedHsms();
        hsms.Folder.AddMember();
        List<string> calls = [];
        hsms.Add()
            .On<ChangeKmsServerRequest, ChangeKmsServerReply>(request =>
            {
                calls.Add($"{request.Name} {request.Words[0].User}");
                return new(1);
            });
        Store('a', "store", "kms-a", isStolen: false);
        Store('b', "old", "kms-b", isStolen: true);
        Store('c', "removed", null, isStolen: true);
        Store('d', "old", "kms-d", isStolen: false);
        WireAdminWord[] admins = [new("alice", default, default)];
        var recovery = new MachineRecovery(hsms.Layout, ["b", "d"], new RecordedHsmCommands(), () => admins, hsms.Folder, new TestClock());

        await recovery.Procedure.RunStepAsync("replace-kms-keys");

        Assert.Equal("kms-b alice, kms-d alice", string.Join(", ", calls));
        Assert.Matches("^b is marked as stolen[.] .*--end-logins.*The thief has .*\nThe KMS replaces its metadata key by itself.*$", hsms.Printed);

        void Store(char name, string etcd, string? server, bool isStolen) =>
            hsms.Store(hsms.Stored.With(Machine.Kind, MachineFolder.Named(name) with { Store = etcd, KmsServer = server, IsStolen = isStolen }));
    }

    [Fact]
    public async Task Passwords_are_checked_against_the_copy_from_which_the_recovery_continues()
    {
        await using var hsms = new ScriptedHsms();
        hsms.Folder.AddMember();
        var (hsm, clock) = (hsms.Add(), new TestClock());
        List<string> checks = [];
        hsm.On<CheckAdminsRequest, CheckAdminsReply>(request =>
        {
            checks.Add($"{request.Words[0].User} {request.Copy}");
            return new();
        });
        new ForkReport("1/9") { HasHistory = true }.Write(hsms.Folder.List);
        var side = new ForkSides(hsms.Layout, hsms.Folder.List, clock).OwnSide;
        await StoredSide.WriteAsync(Path.GetDirectoryName(side.Cluster)!, "head=5a");
        WireAdminWord[] admins = [new("alice", default, default)];
        var commands = new RecordedHsmCommands();
        var recovery = new MachineRecovery(hsms.Layout, ["b"], commands, () => admins, hsms.Folder, clock);
        var export = Directory.CreateDirectory(RecoveryFiles.ExportFolder(hsms.Folder.List)).FullName;

        await recovery.Procedure.RunStepAsync("check the admins' passwords");

        Assert.Equal($"alice {side.Cluster}", Assert.Single(checks));
        Assert.False(Directory.Exists(export));

        // An HSM that can't check them needs a confirmation.
        hsm.Refuse(Function.CheckAdmins, Pkcs11.Ckr.DeviceError, "it is sealed");
        Task CheckAsync(bool isConfirmed) =>
            new MachineRecovery(hsms.Layout, ["b"], commands, () => admins, hsms.Folder, clock)
            {
                ConfirmUncheckedPasswords = () => isConfirmed,
            }.Procedure.RunStepAsync("check the admins' passwords");

        await Assert.ThrowsAsync<RefusalException>(() => CheckAsync(isConfirmed: false));
        await CheckAsync(isConfirmed: true);
        Assert.Contains("can't check the passwords yet: it is sealed.", hsms.Printed);
    }

    [Fact]
    public async Task Recovery_continues_with_one_hsm_and_names_the_folder_of_the_other()
    {
        using var machine = new MachineFolder();
        machine.AddMember();
        var (layout, clock) = (machine.Layout, new TestClock());
        var (first, second) = (machine.AddHsm(), machine.AddHsm(zone: "b"));
        new ForkReport("1/9") { HasHistory = true }.Write(machine.List);
        var side = new ForkSides(layout, machine.List, clock).OwnSide;
        await StoredSide.WriteAsync(Path.GetDirectoryName(side.Cluster)!, "head=5a");
        var progress = new RefusingProgress();
        var recovery = new MachineRecovery(layout, ["b"], new RecordedHsmCommands(), () => [], progress, clock);

        await recovery.Procedure.RunStepAsync("stop");
        var warning = await recovery.Procedure.ReadRefusalAsync("copy");

        Assert.True(MachineList.Find(layout)!.Member is { Transfer: Command, IsRecovering: true });
        Assert.Equal(first.Hsm, Assert.Single(DeploymentFile.Read(layout).Hsms).Hsm);
        Assert.True(File.Exists(Path.Combine(layout.Hsm(first.Id), "recovered")));
        Assert.StartsWith($"{second.Hsm} is not a part of the recovered cluster.", warning);
        Assert.Contains($"Delete {layout.Hsm(second.Id)} afterwards", warning);
    }

    // Ends a step at its first report, before the step starts etcd.
    private sealed class RefusingProgress : IProgress<ProgressReport>
    {
        public void Report(ProgressReport value) => throw new RefusalException(value.Text);
    }
}
