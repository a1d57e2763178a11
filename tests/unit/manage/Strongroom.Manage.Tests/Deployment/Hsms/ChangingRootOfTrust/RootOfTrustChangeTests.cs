using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.ChangingRootOfTrust;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Manage.Tests.Deployment.Health.Rules;
using Strongroom.Manage.Tests.Deployment.Servers;
using Strongroom.Metrics;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Hsms.ChangingRootOfTrust;

public sealed class RootOfTrustChangeTests
{
    [Fact]
    public async Task Run_changes_no_hsm_when_the_named_one_is_not_on_this_machine()
    {
        using var machine = new MachineFolder();
        machine.AddHsm();
        var commands = new RecordedHsmCommands();
        var change = new RootOfTrustChange(machine.Layout, commands, machine, TimeProvider.System);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => change.RunAsync(null, "hsm-zzzzzzzzzzz", [], TestContext.Current.CancellationToken));

        Assert.EndsWith("has no HSM hsm-zzzzzzzzzzz on this machine.", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(commands.Calls);
    }

    [Theory]
    [InlineData(false, false, "the root key is replaced; the cluster key is not")]
    [InlineData(true, false, "the root key and the cluster key are replaced")]
    [InlineData(true, true, "the earlier secret opens the store until the cluster key is replaced")]
    public async Task Run_changes_only_the_named_hsm_and_says_what_is_replaced(bool replacesClusterKey, bool isUnfinished, string result)
    {
        await using var hsms = new ScriptedHsms();
        var (other, named) = (AddHsm(hsms), AddHsm(hsms));
        named.Report = named.Report with { FormerRootOpensStore = isUnfinished };
        var commands = new ChangingCommands(true, replacesClusterKey ? ["root.json", "wrapping-key-2.sealed"] : ["root.json"]);

        var failure = await Record.ExceptionAsync(() => ChangeAsync(hsms, commands, named.Name));

        Assert.Equal(isUnfinished, failure is not null);
        Assert.Contains(result, failure?.Message ?? hsms.Folder.Reports[^1].Text);
        Assert.Equal($"set-root-of-trust --state {hsms.Layout.Hsm(named.Deployed.Id)} --option True", commands.Line);
        Assert.Equal("file passphrase", RootsOf(hsms));
        Assert.Contains("passphrase", File.ReadAllText(hsms.Layout.HsmSettings(named.Deployed.Id)));
        Assert.Contains($"root.key of {named.Name} is destroyed", hsms.Printed);
        Assert.Contains("If the service's credential contains an earlier passphrase", hsms.Printed);
        Assert.Equal(replacesClusterKey, hsms.Printed.Contains($"This run has not changed {other.Name}.", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false, "keeps its root of trust", "file file")]
    [InlineData(true, "the change was interrupted", "passphrase file")]
    public async Task Failed_change_stops_the_run_and_says_which_secret_counts(bool isWritten, string cause, string roots)
    {
        await using var hsms = new ScriptedHsms();
        AddHsm(hsms);
        AddHsm(hsms);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => ChangeAsync(hsms, new(false, isWritten ? ["root.json"] : []), null));

        Assert.Contains(cause, refusal.Message);
        Assert.Equal(roots, RootsOf(hsms));
    }

    [Fact]
    public async Task Run_changes_each_hsm_and_keeps_the_root_keys_that_backups_need()
    {
        await using var hsms = new ScriptedHsms();
        string[] names = [AddHsm(hsms).Name, AddHsm(hsms).Name, AddHsm(hsms).Name];
        PutBackup(hsms.Layout.Backups, names[0]);
        PutBackup(Path.Combine(hsms.Layout.Regions, "xx-central-1"), names[1]);

        await ChangeAsync(hsms, new(true, ["root.json"]), null);

        Assert.Equal("passphrase passphrase passphrase", RootsOf(hsms));
        Assert.All(names[..2], name => Assert.Contains($"{hsms.Layout.RootKeyCopy(name)} opens the earlier backups of {name}", hsms.Printed));
        Assert.Contains($"root.key of {names[2]} is destroyed", hsms.Printed);

        static void PutBackup(string folder, string hsm) =>
            File.WriteAllText(
                Path.Combine(Directory.CreateDirectory(folder).FullName, "one.backup"),
                $"strongroom-backup 1 {MachineFolder.ClusterName} {hsm} FIPS file 2030-01-01T00:00:00Z\n"
            );
    }

    [Fact]
    public async Task Each_hsm_must_finish_when_only_the_first_replaces_the_cluster_key()
    {
        await using var hsms = new ScriptedHsms();
        AddHsm(hsms);
        var last = AddHsm(hsms);
        last.Report = last.Report with { FormerRootOpensStore = true };
        File.WriteAllText(Path.Combine(hsms.Layout.Hsm(last.Deployed.Id), "wrapping-key-2.sealed"), "");

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => ChangeAsync(hsms, new(true, ["root.json", "wrapping-key-2.sealed"]), null));

        Assert.StartsWith($"{last.Name} has its new root of trust, but the earlier secret", refusal.Message);
        Assert.DoesNotContain("This run has not changed", hsms.Printed);
        Assert.Contains($"strongroom backup create --dir {hsms.Layout.Root} --cluster {MachineFolder.ClusterName} --region ", hsms.Printed);
    }

    [Theory]
    [InlineData(MachineFolder.ClusterName, true, "No root of trust protects seeded keys: arn comes from a seed file")]
    [InlineData(MachineFolder.ClusterName, false, "The KMS does not answer")]
    [InlineData("cluster-zzzzzzzzzzz", true, "hsm-")]
    public async Task Run_first_warns_of_seeded_keys_when_the_KMS_uses_the_cluster(string ofKms, bool answers, string first)
    {
        await using var hsms = new ScriptedHsms();
        AddHsm(hsms);
        var files = new KmsFiles(hsms.Layout);
        Directory.CreateDirectory(files.Folder);
        files.Write(new(1, ofKms, "a"));
        await using var kms = new PolicyCheckingKms(answers ? hsms.Layout.KmsSocket : hsms.Folder.PathOf("other.sock"));

        await ChangeAsync(hsms, new(true, ["root.json"]), null);

        Assert.StartsWith(first, hsms.Printed);
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(100, true)]
    public async Task Wait_for_the_new_cluster_key_fails_only_after_a_minute(int finishedAt, bool fails)
    {
        await using var hsms = new ScriptedHsms();
        var (hsm, questions) = (hsms.Add(), 0);
        hsm.On<GetHsmReportRequest, GetHsmReportReply>(_ =>
            new(HsmReport.Format, (hsm.Report with { FormerRootOpensStore = ++questions < finishedAt }).Encode())
        );
        var change = new RootOfTrustChange(hsms.Layout, new RecordedHsmCommands(), hsms.Folder, new HurriedTime());

        var failure = await Record.ExceptionAsync(() => change.AwaitFinishedAsync(hsm.Deployed, TestContext.Current.CancellationToken));

        Assert.Equal(fails ? typeof(RefusalException) : null, failure?.GetType());
    }

    [Theory]
    [InlineData(HsmState.Failed)]
    [InlineData(HsmState.Sealed)] // With its key in a file, it counts as starting.
    public async Task Run_changes_no_hsm_when_a_later_one_has_failed_or_is_starting(HsmState state)
    {
        await using var hsms = new ScriptedHsms();
        AddHsm(hsms);
        var failed = AddHsm(hsms);
        failed.Enter(state);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => ChangeAsync(hsms, new(true, ["root.json"]), null));

        Assert.StartsWith($"Nothing was changed, because {failed.Name} is ", refusal.Message);
        Assert.Equal("file file", RootsOf(hsms));
    }

    [Theory]
    [InlineData(false, "sealed")]
    [InlineData(true, "down")]
    public async Task Run_changes_no_hsm_when_a_later_one_is_sealed_or_down(bool isStopped, string state)
    {
        await using var hsms = new ScriptedHsms();
        AddHsm(hsms);
        var later = hsms.Add("shares");
        later.Enter(HsmState.Sealed);
        if (isStopped)
        {
            later.Stop();
        }

        var failure = await Record.ExceptionAsync(() => ChangeAsync(hsms, new(true, ["root.json"]), null));

        Assert.StartsWith($"Nothing was changed, because {later.Name} is {state}", failure?.Message);
        Assert.Equal("file shares", RootsOf(hsms));
        Assert.Equal(OwnCommand.In(hsms.Layout, isStopped ? "up" : "unseal"), (failure as RefusalException)?.Remedy);
    }

    [Theory]
    [InlineData("cluster-devonlyabcdefghi", "is in development mode")]
    [InlineData(MachineFolder.ClusterName, "cluster-zzzzzzzzzzz has no HSM on this machine.")]
    public async Task Run_refuses_development_mode_and_looks_only_in_the_named_cluster(string first, string cause)
    {
        using var machine = new MachineFolder();
        machine.Save(new(first, "NON_FIPS", default));
        machine.AddHsm();
        machine.Save(new("cluster-zzzzzzzzzzz", "FIPS", default));
        var change = new RootOfTrustChange(machine.Layout, new RecordedHsmCommands(), machine, TimeProvider.System);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => change.RunAsync("cluster-zzzzzzzzzzz", null, [], TestContext.Current.CancellationToken));

        Assert.Contains(cause, refusal.Message);
    }

    [Theory]
    [InlineData(HsmState.Sealed)]
    [InlineData(HsmState.Failed)]
    [InlineData(HsmState.Unaccepted)]
    public async Task Change_is_not_finished_while_the_hsm_does_not_serve(HsmState state)
    {
        await using var hsms = new ScriptedHsms();
        var hsm = hsms.Add();
        hsm.Enter(state);
        var change = new RootOfTrustChange(hsms.Layout, new RecordedHsmCommands(), hsms.Folder, TimeProvider.System);

        await Assert.ThrowsAsync<RefusalException>(() => change.AwaitFinishedAsync(hsm.Deployed, TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData("file", true)]
    [InlineData("shares", false)]
    public async Task Run_warns_of_the_root_key_in_repositories_only_when_it_was_a_file(string root, bool warns)
    {
        await using var hsms = new ScriptedHsms();
        var hsm = hsms.Add(root);
        var region = Directory.CreateDirectory(Path.Combine(hsms.Layout.Regions, "a")).FullName;
        File.WriteAllText(Path.Combine(region, "region.json"), "");
        var backup = new BackupEntry("one", "111122223333", "a", hsms.Cluster.Cluster, "", "FIPS", default, default);
        new ApiRecordFile(hsms.Layout).Write(ApiRecord.Empty with { Backups = [backup with { Hsm = hsm.Name }] });

        await ChangeAsync(hsms, new(true, []), null);

        Assert.Equal(warns, hsms.Printed.Contains("The repository of a keeps the earlier", StringComparison.Ordinal));
        Assert.Equal(warns, hsms.Printed.Contains("root.key", StringComparison.Ordinal));
        Assert.DoesNotContain("earlier passphrase", hsms.Printed);
    }

    private static ScriptedHsmSocket AddHsm(ScriptedHsms hsms)
    {
        var hsm = hsms.Add();
        var settings = hsms.Layout.HsmSettings(hsm.Deployed.Id);
        File.WriteAllText(settings, """{"rootOfTrust":"file",""" + File.ReadAllText(settings)[1..]);
        return hsm;
    }

    private static string RootsOf(ScriptedHsms hsms) => string.Join(' ', DeploymentFile.Read(hsms.Layout).Hsms.Select(hsm => hsm.RootOfTrust));

    private static Task ChangeAsync(ScriptedHsms hsms, ChangingCommands commands, string? hsm) =>
        new RootOfTrustChange(hsms.Layout, commands, hsms.Folder, new Backups.SupervisedHsms.PausingClock()).RunAsync(
            null,
            hsm,
            ["--option"],
            TestContext.Current.CancellationToken
        );

    private sealed class ChangingCommands(bool succeeds, string[] files) : IHsmCommands
    {
        public SecretSource Source => SecretSource.None;

        public string Line { get; private set; } = "";

        public Task<bool> RunAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel)
        {
            Line = $"{string.Join(' ', arguments)} {takesPassphrase}";
            Array.ForEach(files, file => File.WriteAllText(Path.Combine(arguments[2], file), """{"rootOfTrust":"passphrase","tag":"new"}"""));
            return Task.FromResult(succeeds);
        }
    }
}
