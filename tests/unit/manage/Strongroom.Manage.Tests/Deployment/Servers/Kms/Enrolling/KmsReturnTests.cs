using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Kms.Enrolling;
using Strongroom.Kms.Records;
using Strongroom.Store.Anchors;

namespace Strongroom.Manage.Tests.Deployment.Servers.Kms.Enrolling;

public sealed class KmsReturnTests : IAsyncDisposable
{
    private readonly ScriptedMachine _machine = new();
    private readonly HurriedTime _time = new();
    private readonly List<string> _approved = [];

    public KmsReturnTests() => _machine.AddKms();

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    [Theory]
    [InlineData("NotEnrolled", "", Problem.KmsNotEnrolled, 14)]
    [InlineData("KeyMissing", "", Problem.KmsKeysMissing, 14)]
    [InlineData("Other", "damaged", Problem.Other, 14)]
    [InlineData("Other", "older", Problem.KmsRecordsOlder, 14)]
    [InlineData("Starting", "", Problem.Other, 91)]
    public async Task Await_gives_up_early_only_when_admins_must_act(string obstacle, string records, Problem problem, long seconds)
    {
        SetState(ChildState.Waiting, obstacle);
        _machine.AnswerKms = _ =>
            ScriptedMachine.Healthy with
            {
                Damaged = records == "damaged" ? "keys/a 1\n" : null,
                Older = records == "older" ? OlderAt(1).Encode() : null,
            };

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => AwaitAsync(approves: false));

        Assert.Equal(("The KMS does not serve: its text", problem, seconds), (refusal.Message, refusal.Problem, _time.GetTimestamp()));
    }

    [Fact]
    public async Task Await_fails_when_the_check_of_the_keys_does_not_end()
    {
        SetState(ChildState.Running);
        _machine.AnswerKms = _ => ScriptedMachine.Healthy with { IsChecking = true, Unusable = ["of an earlier check"] };

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => AwaitAsync(approves: false));

        Assert.Contains("has not finished checking", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(91, _time.GetTimestamp());
    }

    [Fact]
    public async Task Await_asks_for_a_check_and_names_the_first_unusable_keys()
    {
        SetState(ChildState.Running);
        string[] unusable = [];
        _machine.AnswerKms = request =>
        {
            if (request.Check)
            {
                unusable = [.. Enumerable.Range(1, 11).Select(number => $"key-{number}")];
            }

            return ScriptedMachine.Healthy with
            {
                Unusable = unusable,
            };
        };

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => AwaitAsync(approves: false));

        Assert.Equal(Problem.KmsKeysMissing, refusal.Problem);
        Assert.Matches("(?s)11 of its keys.*unusable-keys lists them.*key-10$", refusal.Message);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(3, true)]
    [InlineData(4, false)]
    public async Task Await_has_older_records_approved_at_most_three_times(int needed, bool serves)
    {
        var accepted = 0;
        _machine.AnswerKms = request =>
        {
            accepted += request.AcceptOlder is [1, 2, 3] ? 1 : 0;
            SetState(accepted == needed ? ChildState.Running : ChildState.Waiting);
            return ScriptedMachine.Healthy with { Older = accepted == needed ? null : OlderAt(accepted).Encode() };
        };

        var failure = await Record.ExceptionAsync(() => AwaitAsync(approves: true));

        Assert.Equal(serves ? null : typeof(RefusalException), failure?.GetType());
        Assert.Equal(Enumerable.Range(0, Math.Min(needed, 3)).Select(at => OlderRecords.StatementOf(OlderAt(at))), _approved);
        Assert.Equal(serves, _machine.Printed.Contains("the KMS serves: its text", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Await_asks_only_once_for_the_same_approval()
    {
        SetState(ChildState.Waiting);
        _machine.AnswerKms = _ => ScriptedMachine.Healthy with { Older = OlderAt(5).Encode() };

        await Assert.ThrowsAsync<RefusalException>(() => AwaitAsync(approves: true));

        Assert.Single(_approved);
        Assert.Contains("accepted as they were at sequence 5", _machine.Printed, StringComparison.Ordinal);
        Assert.Contains(OlderRecords.Describe(OlderAt(5)), _machine.Printed, StringComparison.Ordinal);
    }

    [Fact]
    public void Announce_notes_the_return_once_and_only_for_the_cluster_of_the_KMS()
    {
        var cluster = new DeployedCluster(TestHsm.Cluster, "FIPS", default);

        Assert.Null(KmsReturn.AnnounceRollback(_machine.Layout, new DeployedCluster("cluster-zzzzzzzzzzz", "FIPS", default)));
        Assert.True(KmsReturn.AnnounceRollback(_machine.Layout, cluster)!.WentBack);
        Assert.Null(KmsReturn.AnnounceRollback(_machine.Layout, cluster));
    }

    [Fact]
    public async Task Await_brings_the_endpoint_up_to_date_with_the_returned_records()
    {
        _machine.AddEndpoint();
        _machine.Files.Records.Change(all => Setting.Write(all, Setting.EndpointOrigins, "https://a.example"));
        SetState(ChildState.Running);

        await AwaitAsync(approves: false);

        Assert.Equal("https://a.example", _machine.Files.Read()!.Origins);
    }

    [Fact]
    public void Announce_reaches_a_restored_KMS_that_waits_for_its_cluster()
    {
        var waiting = new DeployedCluster("cluster-zzzzzzzzzzz", "FIPS", default);
        var restored = _machine.Layout.RestoredKms;
        var folder = Directory.CreateDirectory(new KmsFiles(restored).Folder).FullName;
        File.WriteAllText(Path.Combine(restored.Root, "cluster"), waiting.Cluster);

        Assert.Null(KmsReturn.AnnounceRollback(_machine.Layout, new DeployedCluster("cluster-yyyyyyyyyyy", "FIPS", default)));
        Assert.NotNull(KmsReturn.AnnounceRollback(_machine.Layout, waiting));

        Assert.True(new OlderRecords(folder).WentBack);
        Assert.False(new OlderRecords(new KmsFiles(_machine.Layout).Folder).WentBack);
    }

    [Theory]
    [InlineData(true, 70 + 14)]
    [InlineData(false, 70 + 91)]
    public async Task Await_starts_its_time_limits_again_after_a_late_approval(bool staysOlder, long seconds)
    {
        SetState(ChildState.Waiting, "Starting");
        _machine.AnswerKms = _ =>
        {
            var isOlder = _time.GetTimestamp() >= 70 && (staysOlder || _approved.Count == 0);
            return ScriptedMachine.Healthy with { Older = isOlder ? OlderAt(5).Encode() : null };
        };

        await Assert.ThrowsAsync<RefusalException>(() => AwaitAsync(approves: true));

        Assert.Equal(seconds, _time.GetTimestamp());
    }

    [Fact]
    public async Task Await_reloads_the_servers_before_the_check_and_again_when_the_KMS_serves()
    {
        SetState(ChildState.Running);
        var before = 0;
        _machine.AnswerKms = _ =>
        {
            before = _machine.Starts;
            return ScriptedMachine.Healthy;
        };

        await AwaitAsync(approves: false);

        Assert.Equal((1, 2), (before, _machine.Starts));
    }

    private static Acceptance OlderAt(int sequence) => new(new(1, 9), default, new(1, (ulong)sequence), default);

    private void SetState(ChildState state, string obstacle = "Other") =>
        _machine.Servers = [new(ChildReport.KmsName, state, 2, 1, "its text") { Obstacle = obstacle }];

    private Task AwaitAsync(bool approves)
    {
        Func<string, Task<ReadOnlyMemory<byte>>> approve = statement =>
        {
            _approved.Add(statement);
            return Task.FromResult(new ReadOnlyMemory<byte>(new byte[] { 1, 2, 3 }));
        };
        return KmsReturn.AwaitAsync(_machine.Layout, approves ? approve : null, _machine, _time, TestContext.Current.CancellationToken);
    }
}
