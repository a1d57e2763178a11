using System.Text;
using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Clusters.KeyRules;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Settings;

public sealed class ClusterRecordsTests : IAsyncDisposable
{
    private const string Pending = "request 3 (code 1111-2222-3333) waits for 2 admins";

    private readonly ScriptedHsms _hsms = new();

    private ClusterRecords Records => new(_hsms.Layout, _hsms.Cluster.Cluster);

    [Theory]
    [InlineData(Pending, Problem.ApprovalNeeded)]
    [InlineData("the store is away", Problem.NotCommitted)]
    public void Refused_change_says_whether_admins_can_help(string cause, Problem problem)
    {
        _hsms.Add().Refuse(Function.WriteSharedRecord, Ckr.FunctionRejected, cause);

        var refusal = Assert.Throws<RefusalException>(() => Records.Change(WithBytes(1)));

        Assert.Equal(problem, refusal.Problem);
        Assert.Contains(cause, refusal.Message);
    }

    [Fact]
    public void Change_is_refused_when_it_is_too_large_or_always_comes_second()
    {
        var hsm = _hsms.Add();
        Records.Change(WithBytes(60_000));
        Assert.Contains("more than 60000 bytes", Assert.Throws<RefusalException>(() => Records.Change(WithBytes(60_001))).Message);
        Assert.Equal(60_000, _hsms.Stored.ContentOf("tests/a")!.Length);

        _hsms.Store(RecordSet.Empty);
        hsm.On<WriteSharedRecordRequest, WriteSharedRecordReply>(_ => new(0));
        Assert.Contains("came first", Assert.Throws<RefusalException>(() => Records.Change(WithBytes(1))).Message);
    }

    [Fact]
    public void Change_uses_another_hsm_unless_one_is_named()
    {
        var stopped = _hsms.Add();
        stopped.Stop();
        _hsms.Add();

        Assert.Equal(Problem.NotCommitted, Assert.Throws<RefusalException>(() => Records.Change(WithBytes(1), stopped.Name)).Problem);
        Assert.Null(_hsms.Stored.ContentOf("tests/a"));

        Records.Change(WithBytes(1));
        Assert.NotNull(_hsms.Stored.ContentOf("tests/a"));
    }

    [Fact]
    public void Change_skips_hsms_that_cannot_read_and_is_not_committed_when_its_hsm_stops()
    {
        _hsms.Add().Refuse(Function.ReadSharedRecords, Ckr.DeviceError, "broken");
        _hsms.Add().On<ReadSharedRecordsRequest, ReadSharedRecordsReply>(_ => new("it is sealed", 0, 0, [], false));
        var serving = _hsms.Add();

        var refusal = Assert.Throws<RefusalException>(() => Records.Change(StopAndChange));

        Assert.Equal(Problem.NotCommitted, refusal.Problem);
        Assert.StartsWith($"{serving.Name} has not confirmed the change", refusal.Message);

        RecordSet StopAndChange(RecordSet records)
        {
            serving.Stop();
            return WithBytes(1)(records);
        }
    }

    [Fact]
    public void Refusal_of_a_current_hsm_prevents_a_change_that_other_machines_would_miss()
    {
        _hsms.Add().Refuse(Function.ReadSharedRecords, Ckr.DeviceError, "the disk is full");
        _hsms.AddRemote();
        var records = Records;

        Assert.Null(records.Read());

        Assert.Contains("the disk is full", Assert.Throws<RefusalException>(records.RequireAlone).Message);
    }

    [Fact]
    public void Change_that_waits_for_admins_names_its_request()
    {
        _hsms.Add().Refuse(Function.WriteSharedRecord, Ckr.FunctionRejected, Pending);

        var refusal = Assert.Throws<RefusalException>(() => Records.Change(WithBytes(1)));

        Assert.Equal("1111-2222-3333", PendingRequests.FindAwaitedCode(refusal));
        Assert.StartsWith(PendingRequests.HowToApprove, refusal.Remedy);
    }

    [Fact]
    public void Read_begins_again_when_the_records_change_between_pages()
    {
        var pages = new Queue<(ulong Version, string Name, bool More)>([(1, "old", true), (2, "skipped", false), (2, "a", true), (2, "b", false)]);
        _hsms
            .Add()
            .On<ReadSharedRecordsRequest, ReadSharedRecordsReply>(_ =>
            {
                var (version, name, more) = pages.Dequeue();
                return new("", version, 0, [new WireSharedRecord($"{name}/record", new byte[1])], more);
            });

        Assert.Equal("a b", string.Join(' ', Records.Read()!.Value.Records.Folders.Order(StringComparer.Ordinal)));
    }

    [Theory]
    [InlineData("it is sealed", true, true)]
    [InlineData("it is sealed", false, false)]
    [InlineData(null, true, true)]
    public void Machine_keeps_its_own_settings_only_alone(string? cause, bool hasOthers, bool isRefused)
    {
        var hsm = _hsms.Add();
        hsm.Refuse(Function.ReadSharedRecords, Ckr.DeviceError, "broken");
        if (cause is not null)
        {
            hsm.On<ReadSharedRecordsRequest, ReadSharedRecordsReply>(_ => new(cause, 0, 0, [], false));
        }

        if (hasOthers)
        {
            _hsms.AddRemote();
        }

        var records = Records;

        Assert.Null(records.Read());
        Assert.Equal(isRefused ? typeof(RefusalException) : null, Record.Exception(records.RequireAlone)?.GetType());
    }

    [Fact]
    public void Deletion_needs_a_record_only_with_a_quorum()
    {
        _hsms.Add();
        Records.PermitDeletion("old backups");
        Assert.Null(_hsms.Stored.ContentOf("deletions/newest"));

        _hsms.Store(_hsms.Stored.Apply([new RecordWrite("cluster/quorum", "2"u8.ToArray())]));
        Records.PermitDeletion("old backups");
        var first = Encoding.UTF8.GetString(_hsms.Stored.ContentOf("deletions/newest")!);
        Assert.Contains("\"subject\":\"old backups\"", first);

        Records.PermitDeletion("old backups");
        Assert.NotEqual(first, Encoding.UTF8.GetString(_hsms.Stored.ContentOf("deletions/newest")!));
    }

    [Fact]
    public void Read_continues_after_the_last_record_and_reuses_a_known_version()
    {
        var asked = new List<string>();
        _hsms
            .Add()
            .On<ReadSharedRecordsRequest, ReadSharedRecordsReply>(request =>
            {
                asked.Add($"{request.Known}:{request.After}");
                var isFirstPage = request is { Known: 0, After: "" };
                WireSharedRecord[] page = isFirstPage ? [new("tests/a", new byte[1]), new("tests/b", new byte[2])] : [];
                return new("", 7, 10 * 86_400, page, isFirstPage && asked.Count == 1);
            });
        var records = Records;
        records.Read();

        var (known, changed) = records.Read()!.Value;

        Assert.Equal("0: 0:tests/b 7:", string.Join(' ', asked));
        Assert.Equal(new byte[2], known.ContentOf("tests/b")!);
        Assert.InRange((DateTimeOffset.UtcNow - changed).TotalDays, 9.5, 10.5);
    }

    [Fact]
    public void Change_commits_each_record_and_needs_an_hsm_that_has_joined()
    {
        _hsms.Folder.AddHsm();
        Assert.False(Records.HasLocalHsm);
        _hsms.Add();
        Assert.True(Records.HasLocalHsm);
        Assert.False(new ClusterRecords(_hsms.Layout, "cluster-zzzzzzzzzzz").HasLocalHsm);

        RecordWrite[] jobs = [new("jobs/open", "{}"u8.ToArray()), new("jobs/done", """{"is_done":true}"""u8.ToArray())];
        Records.Change(records => records.Apply(jobs));

        Assert.NotNull(_hsms.Stored.ContentOf("jobs/done"));
        Assert.True(ClusterRecords.HasOpenJob(_hsms.Stored, "open"));
        Assert.False(ClusterRecords.HasOpenJob(_hsms.Stored, "done") || ClusterRecords.HasOpenJob(_hsms.Stored, "missing"));
    }

    [Fact]
    public void Edit_that_waits_for_admins_is_a_finding_and_not_a_failure()
    {
        _hsms.Add().Refuse(Function.WriteSharedRecord, Ckr.FunctionRejected, Pending);
        File.WriteAllText(Path.Combine(_hsms.Layout.Root, "key-rules.json"), $$"""{"accounts": {"*": {"{{KeyRule.RotationName}}": 30 } } }""");
        var settings = new SharedSettings(_hsms.Layout);

        Assert.Empty(settings.Update(withKms: false).Failures);

        var finding = Assert.Single(settings.Check(DateTimeOffset.UtcNow, _ => true), found => found.Kind == FindingKind.SettingUnapproved);
        Assert.Contains(Pending, finding.Text);
    }

    private static Func<RecordSet, RecordSet> WithBytes(int count) => records => records.Apply([new RecordWrite("tests/a", new byte[count])]);

    public ValueTask DisposeAsync() => _hsms.DisposeAsync();
}
