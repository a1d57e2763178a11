using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Health.Findings;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Settings.Merging;

public sealed class SettingMergeTests : IDisposable
{
    private static readonly DateTimeOffset Now = new TestClock().Now;

    private readonly TemporaryDirectory _folder = new();
    private readonly List<SharedSetting> _written = [];
    private readonly List<string> _failures = [];
    private readonly MemoryStore _store;
    private readonly JsonSetting _a;
    private readonly JsonSetting _b;

    public SettingMergeTests()
    {
        _store = new(new MergeFiles(new Layout(_folder.Path), _folder.Path, _folder.Path));
        _a = new("a", _folder["a"]);
        _b = new("b", _folder["b"]);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Update_that_only_commits_writes_no_file()
    {
        _a.Edit("1");
        _store.Put("b", "2", 4);

        Merge().Update(_written, _failures, onlyCommits: true);
        Assert.Equal(new SharedValue("a", "1", 1), _store.Find("a"));
        Assert.Equal(new CommonValue(SharedValue.HashOf("1"), 1, null), _store.Files.FindLastMerged(_a));
        Assert.Null(_b.Read());

        Update();
        Assert.Same(_b, Assert.Single(_written));
        Assert.Equal((2, 4L), ((int)_b.Read()!, _store.Files.FindLastMerged(_b)!.Revision));
    }

    [Fact]
    public void Invalid_setting_stops_no_other_one_and_is_reported_each_time()
    {
        var settled = new SettledSettings();
        _a.Edit("{");
        _store.Put("b", "2", 1);

        Update(settled);
        Update(settled);
        Update(settled);

        Assert.Equal(3, _failures.Count);
        Assert.Same(_b, Assert.Single(_written));
    }

    [Fact]
    public void Idle_server_still_follows_a_new_record_and_repeats_a_refused_commit()
    {
        var settled = new SettledSettings();
        Update(settled);
        _store.Put("b", "2", 1);
        Update(settled);
        Assert.Same(_b, Assert.Single(_written));

        _a.Edit("1");
        _store.BeforeChange = () => throw new RefusalException("away", Problem.NotCommitted);
        Update(settled);
        Update(settled);
        _store.BeforeChange = null;
        Update(settled);

        Assert.Equal("1", _store.Find("a")?.Json);
        Assert.Equal(2, _failures.Count);
    }

    [Theory]
    [InlineData(true, false, null, true)]
    [InlineData(false, false, null, false)]
    [InlineData(true, true, null, false)]
    [InlineData(true, false, Problem.NotCommitted, false)]
    [InlineData(true, false, Problem.ApprovalNeeded, false)]
    public void Restore_ends_only_when_all_settings_are_merged(bool isComplete, bool onlyCommits, Problem? problem, bool ends)
    {
        _store.Files.BeginRestore(isTrial: false);
        _a.Edit("1");
        _a.Check = "restart";
        _b.Edit("{");
        if (problem is { } refused)
        {
            _store.BeforeChange = () => throw new RefusalException("refused", refused);
        }

        Assert.Equal(isComplete, Merge(isComplete).IsRestoring);
        Merge(isComplete).Update(_written, _failures, onlyCommits);

        Assert.Equal(!ends, _store.Files.IsRestored);
        Assert.Equal(isComplete && !ends, Merge(isComplete).IsRestoring);
        Assert.Equal(problem is not null, _failures.Contains("refused"));
        Assert.Equal(problem is null ? "1" : null, _store.Find("a")?.Json);
    }

    [Fact]
    public void Commit_does_not_replace_a_value_that_another_machine_has_just_committed()
    {
        _a.Edit("1");
        _store.BeforeChange = () => _store.Put("a", "2", 1);

        Update();

        Assert.Equal("2", _store.Find("a")?.Json);
        Assert.Null(_store.Files.FindLastMerged(_a));
    }

    [Fact]
    public void Store_that_went_back_gets_the_known_revision_and_a_chosen_value_gets_the_next()
    {
        _store.Put("a", "1", 5);
        Update();
        _store.Put("a", "0", 2);
        Update();
        Assert.Equal(new SharedValue("a", "1", 5), _store.Find("a"));

        _store.Put("a", "0", 2);
        Merge().Set(_a, 7, () => _a.Edit("7"));
        Assert.Equal(new SharedValue("a", "7", 6), _store.Find("a"));
        Assert.Equal(new CommonValue(SharedValue.HashOf("7"), 6, null), _store.Files.FindLastMerged(_a));
    }

    [Fact]
    public void Set_writes_no_file_without_a_commit_except_during_a_restore()
    {
        _store.BeforeChange = () => throw new RefusalException("refused");
        Assert.Equal("refused", Assert.Throws<RefusalException>(Set).Message);
        _store.IsAway = true;
        Assert.Equal("not alone", Assert.Throws<RefusalException>(Set).Message);
        Assert.Null(_a.Read());

        _store.Files.BeginRestore(isTrial: false);
        Assert.False(Merge().IsRestoring);
        Set();
        _store.IsAway = false;
        Set();
        Assert.Equal(7, (int)_a.Read()!);

        void Set() => Merge().Set(_a, 7, () => _a.Edit("7"));
    }

    [Fact]
    public void Inherit_writes_only_settings_that_have_no_value()
    {
        _store.Put("a", "1", 1);
        Update();
        _store.Put("a", "2", 2);
        _store.Put("b", "3", 1);

        Merge().Inherit(_ => [_a, _b]);

        Assert.Equal((1, 3), ((int)_a.Read()!, (int)_b.Read()!));
    }

    [Theory]
    [InlineData(false, true, 0)]
    [InlineData(false, false, 1)]
    [InlineData(true, true, 1)]
    public void Setting_that_names_a_missing_file_is_replaced_only_at_its_first_merge(bool wasMerged, bool hasRecord, int failures)
    {
        if (hasRecord)
        {
            _store.Put("a", "1", 1);
        }

        if (wasMerged)
        {
            Update();
        }

        _a.NamesMissingFile = true;
        Update();

        Assert.Equal((failures, hasRecord), (_failures.Count, File.Exists(_a.FileName)));
    }

    [Theory]
    [InlineData(11, 11, true)]
    [InlineData(-11, -11, true)]
    [InlineData(10, 11, false)]
    [InlineData(11, 10, false)]
    public void Difference_is_reported_only_after_ten_seconds(int fileAge, int storeAge, bool isReported)
    {
        _store.Put("b", "1", 1);
        Update();
        _store.Put("b", "2", 2);
        _a.Edit("1");
        File.SetLastWriteTimeUtc(_a.FileName, Now.UtcDateTime.AddSeconds(-fileAge));
        File.SetLastWriteTimeUtc(_b.FileName, Now.UtcDateTime.AddSeconds(-fileAge));
        _store.Changed = Now.AddSeconds(-storeAge);

        var findings = Merge().Check(Now);

        string[] texts = [$"the edit of {_a.Title} is not committed for all machines yet", $"{_b.Title} does not have the cluster's value yet"];
        Assert.Equal(isReported ? string.Join('|', texts) : "", string.Join('|', findings.Select(finding => finding.Text)));
    }

    [Fact]
    public void Unchecked_edit_and_a_written_value_name_the_command_that_puts_them_into_effect()
    {
        _a.Edit("1");
        _a.Check = "check";
        _b.Restart = "restart";
        _store.Put("b", "2", 1);
        Update();

        // Remembering the new revision of the same value must keep the time of the write.
        _store.Put("b", "2", 3);
        Update();

        Assert.Null(_store.Find("a"));
        Assert.Equal(3, _store.Files.FindLastMerged(_b)!.Revision);
        Assert.Equal("a Run: check|b Run: restart", string.Join('|', Merge().Check(Now).Select(finding => $"{finding.Subject} {finding.Remedy}")));
    }

    [Fact]
    public void Conflict_is_only_pending_for_a_setting_that_is_not_essential()
    {
        _a.Edit("1");
        _store.Put("a", "2", 1);
        Update();

        var finding = Assert.Single(Merge().Check(Now));

        Assert.Equal(FindingKind.SettingPending, finding.Kind);
        Assert.Equal(_a.ConflictRemedy, finding.Remedy);
    }

    [Fact]
    public void Each_kind_of_unreadable_setting_is_a_failure_and_a_finding()
    {
        Exception[] failures =
        [
            new RefusalException("refused"),
            new IdentityException("changed"),
            new IOException("broken"),
            new UnauthorizedAccessException("denied"),
            new InvalidOperationException("another type"),
            new ArgumentException("a name twice"),
        ];
        _store.Put("a", "1", 1);

        foreach (var failure in failures)
        {
            _a.Failure = () => failure;
            Update();

            Assert.Equal(failure.Message, _failures[^1]);
            Assert.Equal(failure.Message, Assert.Single(Merge().Check(Now)).Origin);
        }

        // A new machine lacks the folder that a restored setting names.
        _a.Failure = () => new DirectoryNotFoundException();
        Update();
        Assert.Same(_a, Assert.Single(_written));
    }

    [Fact]
    public void Store_that_stops_answering_during_a_merge_does_not_end_the_restore()
    {
        _store.Files.BeginRestore(isTrial: false);
        _store.Put("a", "1", 1);
        _a.Failure = () =>
        {
            _store.IsAway = true;
            return null;
        };

        Update();

        Assert.Contains("does not answer any more", _failures[0]);
        Assert.True(_store.Files.IsRestored);
        Assert.Empty(_written);
    }

    [Fact]
    public void Idle_server_ends_a_restore_and_commits_no_unchecked_edit_of_a_merged_setting()
    {
        var settled = new SettledSettings();
        _store.Put("a", "1", 1);
        Update(settled);
        Update(settled);
        _store.Files.BeginRestore(isTrial: false);
        Update(settled);
        Assert.False(_store.Files.IsRestored);

        _store.Files.BeginRestore(isTrial: false);
        _a.Edit("2");
        _a.Check = "check";
        Update();
        Assert.Equal("1", _store.Find("a")?.Json);
    }

    [Fact]
    public void Edit_gets_a_new_revision_when_the_store_went_back()
    {
        _store.Put("a", "1", 5);
        Update();
        _store.Put("a", "0", 2);
        _a.Edit("3");

        Update();

        Assert.Equal(new SharedValue("a", "3", 6), _store.Find("a"));
    }

    private SettingMerge Merge(bool isComplete = true) => new(new Layout(_folder.Path), _store, _ => [_a, _b]) { IsComplete = isComplete };

    private void Update(SettledSettings? settled = null) => Merge().Update(_written, _failures, onlyCommits: false, settled);

    private sealed class JsonSetting(string name, string file) : SharedSetting(name, file)
    {
        public string? Check { get; set; }

        public string? Restart { get; set; }

        public bool NamesMissingFile { get; set; }

        public Func<Exception?>? Failure { get; set; }

        public override string? PendingCheck => Check;

        public void Edit(string json) => File.WriteAllText(FileName, json);

        public override string? FindRestartCommand(DateTime written) => Restart;

        public override JsonNode? Read()
        {
            if (Failure?.Invoke() is { } failure)
            {
                throw failure;
            }

            if (NamesMissingFile)
            {
                throw new FileNotFoundException("ca.crt is missing");
            }

            return File.Exists(FileName) ? JsonNode.Parse(File.ReadAllText(FileName)) : null;
        }

        public override void Write(JsonNode? value) => Edit(value?.ToJsonString() ?? "null");
    }

    private sealed class MemoryStore(MergeFiles files) : ISettingStore
    {
        private RecordSet _records = RecordSet.Empty;

        public MergeFiles Files => files;

        public DateTimeOffset Changed { get; set; }

        public bool IsAway { get; set; }

        public Action? BeforeChange { get; set; }

        public SharedValue? Find(string name) => _records.Find(SharedValue.Kind, name);

        public void Put(string name, string json, long revision) => _records = _records.With(SharedValue.Kind, new SharedValue(name, json, revision));

        public (RecordSet Records, DateTimeOffset Changed)? Read() => IsAway ? null : (_records, Changed);

        public void RequireAlone() => throw new RefusalException("not alone");

        public RecordSet Change(Func<RecordSet, RecordSet> change)
        {
            BeforeChange?.Invoke();
            return _records = change(_records);
        }
    }
}
