using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Migrations;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Manage.Tests.Deployment.Procedures;

public sealed class ProcedureRunnerTests : IDisposable
{
    private const string Cluster = "cluster-abcdefghijk",
        Hsm = "hsm-abcdefghijk";

    private static readonly ProcedureStep Create = ProcedureStep.Prepare("create", () => { });
    private static readonly ProcedureStep Fail = ProcedureStep.Change("load", () => throw new RefusalException("no"), id: "load-id");

    private readonly TemporaryDirectory _directory = new();

    private Layout Layout => new(_directory.Path);

    [Fact]
    public async Task Paused_procedure_keeps_its_entry_and_only_an_interrupted_one_is_announced()
    {
        using var machine = new MachineFolder();
        var (journal, backup) = (new Journal(machine.Layout), new LoadedBackup("abc", true, false));
        var runner = new ProcedureRunner(machine.Layout, machine, new TestClock());
        var procedure = new Procedure("restore", [Create])
        {
            Cluster = Cluster,
            OptionsToContinue = ["--backup", "b"],
            Pauses = () => true,
        };
        journal.Change("restore", Cluster, _ => new("restore", Cluster, [], "load") { Backup = backup });

        await runner.RunAsync(procedure, TestContext.Current.CancellationToken);
        await runner.RunAsync(procedure, TestContext.Current.CancellationToken);

        var entry = Assert.Single(journal.Read());
        Assert.Equal(new JournalEntry("restore", Cluster, entry.Options, "create") { IsPaused = true, Backup = backup }, entry);
        Assert.False(entry.IsInterrupted);
        Assert.Equal(new ProgressReport(ProgressKind.Note, "Continuing an earlier run, whose last step was to load."), Assert.Single(machine.Reports));
    }

    [Fact]
    public async Task Long_step_is_shown_with_its_result_and_a_failed_one_ends_without_it()
    {
        using var machine = new MachineFolder();
        var clock = new TestClock();
        var copy = ProcedureStep.Change("copy", () => clock.Advance(TimeSpan.FromSeconds(2))).Reporting(() => "copied");
        var procedure = new Procedure("move", [copy, Fail.Reporting(() => "loaded")]) { TakesLock = false };

        await Assert.ThrowsAsync<RefusalException>(() =>
            new ProcedureRunner(machine.Layout, machine, clock).RunAsync(procedure, TestContext.Current.CancellationToken)
        );

        Assert.Equal(
            $"StepBegan copy|StepEnded copied ({2.0:0.0} s)|StepBegan load|StepEnded ",
            string.Join('|', machine.Reports.Select(report => $"{report.Kind} {report.Text}"))
        );
        Assert.False(File.Exists(Path.Combine(machine.Layout.Root, "changes.lock")));
        Assert.Empty(new Journal(machine.Layout).Read());
    }

    [Fact]
    public async Task Check_after_a_change_is_refused_before_any_step() =>
        await Assert.ThrowsAsync<InvalidOperationException>(() => RunAsync(Fail, ProcedureStep.Check("late", () => { })));

    [Fact]
    public async Task Status_names_only_an_interrupted_procedure_and_how_to_continue()
    {
        await Assert.ThrowsAsync<RefusalException>(() => RunAsync(Create, ProcedureStep.Ensure("look", () => Assert.Empty(ListFindings())), Fail));

        var finding = Assert.Single(ListFindings());
        Assert.EndsWith("to load", finding.Text, StringComparison.Ordinal);
        Assert.EndsWith($"restore --dir {Layout.Root} --backup 'a b'", finding.Remedy, StringComparison.Ordinal);

        await RunAsync(Create.Unless(() => true));
        Assert.Empty(ListFindings());
    }

    [Fact]
    public async Task Refused_repetition_leaves_the_journal_as_it_was()
    {
        await Assert.ThrowsAsync<RefusalException>(() => RunAsync(Create, Fail));

        await Assert.ThrowsAsync<RefusalException>(() =>
            RunAsync(ProcedureStep.Ensure("start", () => { }), Fail with { Kind = StepKind.Check, Name = "check" })
        );

        Assert.Equal("load", Assert.Single(new Journal(Layout).Read()).Step);
    }

    [Fact]
    public async Task Journal_has_the_id_of_the_step_beside_what_the_last_release_reads()
    {
        await Assert.ThrowsAsync<RefusalException>(() => RunAsync(Create, Fail));

        var text = File.ReadAllText(_directory["journal.json"]);
        Assert.Contains("\"format\": 1,", text, StringComparison.Ordinal);
        Assert.Contains("\"step\": \"load\"", text, StringComparison.Ordinal);
        Assert.Equal("load-id", Assert.Single(new Journal(Layout).Read()).StepId);
    }

    [Theory]
    [InlineData("let the admins accept the cluster, and apply its shared settings", "accept")]
    [InlineData("install the KMS", null)]
    public async Task Journal_without_ids_still_shows_whether_a_restore_waits_for_admins(string step, string? id)
    {
        Write("journal.json", $$"""{"format":1,"procedures":[{"command":"restore","cluster":"","options":[],"step":"{{step}}"}]}""");

        await DirectoryMigrations.RunAsync(Layout, TestContext.Current.CancellationToken);

        Assert.Equal(id, Assert.Single(new Journal(Layout).Read()).StepId);
    }

    [Fact]
    public async Task Lock_is_free_only_during_a_step_without_it()
    {
        List<bool> areFree = [];
        var look = ProcedureStep.Ensure("look", () =>
            areFree.Add(Record.Exception(() => File.Open(_directory["changes.lock"], FileMode.OpenOrCreate).Dispose()) is null)
        );

        await RunAsync(look, look.WithoutLock(), look);

        Assert.Equal([false, true, false], areFree);
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("""{"format":2,"procedures":[]}""")]
    [InlineData("""{"format":1,"procedures":[null]}""")]
    [InlineData("""{"format":1,"procedures":[{"command":"init"}]}""")]
    public void Damaged_journal_is_named(string text)
    {
        File.WriteAllText(_directory["journal.json"], text);

        Assert.Contains("journal.json", Assert.Throws<RefusalException>(new Journal(Layout).Read).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, false, "interrupted")]
    [InlineData(false, true, "interrupted")]
    [InlineData(true, true, "paused")]
    [InlineData(true, false, "ended")]
    public async Task Restore_of_release_0_9_continues(bool isLoaded, bool hasFingerprint, string expected)
    {
        DeploymentFile.Change(Layout, record => record with { Hsms = [new(Hsm, Cluster, "127.0.0.1", "file", "a")] });
        Write($"clusters/{Cluster}/restore-options", "--backup\0/b\0--without-kms");
        Write(hasFingerprint ? $"clusters/{Cluster}/restore-fingerprint" : "other", "abc");
        Write(isLoaded ? $"hsms/{Hsm}/cluster.sealed" : "other", "");

        await DirectoryMigrations.RunAsync(Layout, TestContext.Current.CancellationToken);
        var entry = new Journal(Layout).Find("restore", Cluster);
        await Assert.ThrowsAsync<RefusalException>(() => RunAsync(Create, Fail));

        Assert.Equal(
            expected,
            entry switch
            {
                null => "ended",
                { IsPaused: true } => "paused",
                _ => "interrupted",
            }
        );
        Assert.Equal(hasFingerprint ? new LoadedBackup("abc", true, false) : null, Assert.Single(new Journal(Layout).Read()).Backup);
        Assert.Empty(Directory.GetFiles(_directory[$"clusters/{Cluster}"]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Failed_first_change_counts_as_interrupted_only_when_it_has_begun(bool hasBegun)
    {
        var procedure = new Procedure("restore", [Fail]) { OptionsToContinue = [], HasBegun = () => hasBegun };
        var runner = new ProcedureRunner(Layout, ProgressReport.Ignored, TimeProvider.System);
        var cancel = TestContext.Current.CancellationToken;

        await Assert.ThrowsAsync<RefusalException>(() => runner.RunAsync(procedure, cancel));

        var entries = new Journal(Layout).Read();
        Assert.Equal(hasBegun ? 1 : 0, entries.Length);
        Assert.All(entries, entry => Assert.True(entry.IsInterrupted));
    }

    [Theory]
    [InlineData(false, "quickstart --dir")]
    [InlineData(true, "restore --dir")]
    public async Task First_step_is_recorded_while_it_runs_and_after_it_has_created_a_cluster(bool createsCluster, string next)
    {
        await Assert.ThrowsAsync<RefusalException>(() => RunAsync(ProcedureStep.Prepare("create", Refuse)));

        Assert.Contains(next, NextCommand.ToCreateHsm(Layout.Root), StringComparison.Ordinal);
        Assert.Equal(createsCluster, Directory.GetFiles(Layout.Root, "journal*").Length > 0);

        void Refuse()
        {
            Assert.EndsWith("--backup 'a b'", NextCommand.ToCreateHsm(Layout.Root), StringComparison.Ordinal);
            if (createsCluster)
            {
                DeploymentFile.Change(Layout, record => record with { Clusters = [new(Cluster, "NON_FIPS", default)] });
            }

            throw new RefusalException("no");
        }
    }

    [Fact]
    public async Task Repeated_run_needs_a_kept_option_until_it_is_applied_and_the_journal_keeps_it_afterwards()
    {
        var isApplied = false;
        var first = new Procedure("restore", [Create, Fail])
        {
            OptionsToContinue = ["--zone", "a", "--as", "ann"],
            KeptOptions = [new("--zone", () => isApplied)],
        };
        var repeated = first with { OptionsToContinue = ["--as", "bob"] };

        Assert.Equal("no", await ReadRefusalAsync(first));
        Assert.StartsWith("The unfinished restore began with --zone", await ReadRefusalAsync(repeated));
        Assert.Equal("--zone a --as ann", string.Join(' ', Assert.Single(new Journal(Layout).Read()).Options));

        isApplied = true;
        Assert.Equal("no", await ReadRefusalAsync(repeated));
        Assert.Equal("--as bob --zone a", string.Join(' ', Assert.Single(new Journal(Layout).Read()).Options));
    }

    [Fact]
    public async Task Journal_has_an_entry_only_after_the_first_change_has_succeeded()
    {
        await Assert.ThrowsAsync<RefusalException>(() => RunAsync(ProcedureStep.Ensure("start", () => { }), Fail));
        Assert.Empty(new Journal(Layout).Read());

        await Assert.ThrowsAsync<RefusalException>(() => RunAsync(ProcedureStep.Change("copy", () => { }), Fail));
        Assert.Equal("load", Assert.Single(new Journal(Layout).Read()).Step);
    }

    [Fact]
    public async Task Error_of_a_step_is_shown_when_the_journal_cannot_record_it()
    {
        var step = ProcedureStep.Change("load", _ =>
        {
            File.Delete(_directory["journal.json"]);
            Directory.CreateDirectory(_directory["journal.json"]);
            return Task.FromException(new RefusalException("no"));
        });

        Assert.Equal("no", await ReadRefusalAsync(new("restore", [Create, step]) { OptionsToContinue = [] }));
    }

    public void Dispose() => _directory.Dispose();

    private async Task<string> ReadRefusalAsync(Procedure procedure)
    {
        var runner = new ProcedureRunner(Layout, ProgressReport.Ignored, TimeProvider.System);
        var cancel = TestContext.Current.CancellationToken;
        return (await Assert.ThrowsAsync<RefusalException>(() => runner.RunAsync(procedure, cancel))).Message;
    }

    private void Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_directory[name])!);
        File.WriteAllText(_directory[name], text);
    }

    private IEnumerable<Finding> ListFindings() =>
        FileChecks.Run(Layout, new(Layout.Root, 0, []), TimeProvider.System).Where(finding => finding.Kind == FindingKind.ProcedureUnfinished);

    private Task RunAsync(params ProcedureStep[] steps) =>
        new ProcedureRunner(Layout, ProgressReport.Ignored, TimeProvider.System).RunAsync(
            new("restore", steps) { Cluster = Cluster, OptionsToContinue = ["--backup", "a b"] },
            TestContext.Current.CancellationToken
        );
}
