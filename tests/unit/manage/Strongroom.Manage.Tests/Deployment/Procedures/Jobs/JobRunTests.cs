using System.Net;
using System.Net.Security;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws.Records;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Processes;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Procedures.Jobs;

public sealed class JobRunTests : IAsyncDisposable
{
    private const string Receiver = """{"name":"siem","kind":"syslog","to":"127.0.0.1:1"}""";

    private readonly List<string> _calls = [];
    private readonly ScriptedHsms _hsms = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static Job Shares => new(JobNames.Shares, "id", "", """{"share_set":"{\"id\":\"new\"}"}""");

    private JobRun Run => new(_hsms.Layout, _hsms.Cluster, new RecordedHsmCommands(), _hsms.Folder);

    private JobWorker Worker => new(_hsms.Layout, _hsms.Cluster, Run.Records, person: null, _hsms.Folder);

    private string Receivers => _hsms.Stored.Find(SharedValue.Kind, "hsm/" + InheritedSettings.Audit)?.Json ?? "";

    [Fact]
    public async Task Continue_does_each_part_after_its_approvals_and_removes_the_arguments()
    {
        var (a, b) = (AddHsm(), AddHsm());
        OpenReceiver(b, a);

        await Run.ContinueAsync(null, Cancel);

        Assert.Equal($"check {b.Name}, run {b.Name}, check {a.Name}, run {a.Name}", string.Join(", ", _calls));
        Assert.Single(JsonNode.Parse(Receivers)!["forward"]!.AsArray());
        Assert.Contains($"{a.Name} has done its part", _hsms.Printed);
        Assert.EndsWith("the job receiver is done", _hsms.Printed);
        Assert.Null(_hsms.Stored.Find(Job.Kind, JobNames.Receiver)!.Arguments);
        Assert.True(Run.IsDone(JobNames.Receiver, JsonNode.Parse(Receiver)!));
        Assert.False(Run.IsDone(JobNames.Receiver, new JsonObject()));
    }

    [Fact]
    public async Task Late_part_does_not_add_a_receiver_that_admins_have_deleted()
    {
        var (done, late) = (AddHsm(), AddHsm());
        var job = OpenReceiver(done);
        Put(PartOf(job, done) with { State = PartState.Finished, Rounds = 2 });

        await Run.ContinueAsync(JobNames.Receiver, Cancel);

        Assert.Equal($"check {late.Name}, check {late.Name}", string.Join(", ", _calls));
        Assert.Equal("", Receivers);
    }

    [Fact]
    public async Task Failed_part_stops_the_job_and_begins_again_when_it_is_continued()
    {
        var hsm = AddHsm();
        var job = OpenReceiver(hsm);
        foreach (var cause in new[] { "first cause", "second cause" })
        {
            hsm.Refuse(Function.RunJob, Ckr.ActionProhibited, cause);

            var refusal = await Assert.ThrowsAsync<RefusalException>(() => Run.ContinueAsync(null, Cancel));

            Assert.Equal($"The job receiver has stopped at {hsm.Name}: {cause}", refusal.Message);
        }

        Assert.Equal((PartState.Failed, 0), (PartOf(job, hsm).State, PartOf(job, hsm).Attempts));
        Assert.Equal("", Receivers);
    }

    [Theory]
    [InlineData("id", null)]
    [InlineData(null, "The job receiver was cancelled.")]
    public async Task Replaced_job_was_cancelled_unless_the_next_one_follows_it(string? follows, string? message)
    {
        var hsm = AddHsm();
        var job = OpenReceiver(hsm);
        hsm.On<RunJobRequest, RunJobReply>(_ =>
        {
            Put(job with { Id = "next", Follows = follows });
            return new();
        });

        var failure = await Record.ExceptionAsync(() => Run.ContinueAsync(null, Cancel));

        Assert.Equal(message, failure?.Message);
        Assert.Equal(PartState.Working, PartOf(job, hsm).State);
        Assert.Equal("next", Run.FindOpen(JobNames.Receiver)?.Id);
    }

    [Fact]
    public void Cancel_ends_only_the_named_job_and_lists_the_missing_parts()
    {
        var (done, late) = (AddHsm(), AddHsm());
        var receiver = OpenReceiver(done);
        Put(Shares);
        Put(PartOf(Shares, done) with { State = PartState.Finished });
        Assert.EndsWith("Name one of them: shares, receiver", Assert.Throws<RefusalException>(() => Run.Cancel(null)).Message);

        Run.Cancel(JobNames.Shares);

        Assert.Contains($"have not done their parts: {late.Name}. Keep the old shares", _hsms.Printed);
        Assert.DoesNotContain("To undo it", _hsms.Printed);
        Assert.Equal(receiver, Assert.Single(JobRecords.ListOpenIn(_hsms.Stored)));
    }

    [Fact]
    public void Cancel_is_refused_while_the_receiver_would_get_the_logs()
    {
        var job = OpenReceiver(AddHsm());
        var setting = SharedValue.CreateSuccessor(null, known: 0, isNew: true, "hsm/" + InheritedSettings.Audit, $$"""{"forward":[{{Receiver}}]}""");
        Run.Records.Shared.Change(records => records.With(SharedValue.Kind, setting));

        Assert.Matches("audit receiver delete .* siem", Assert.Throws<RefusalException>(() => Run.Cancel(null)).Remedy);
        Assert.Equal(job, Assert.Single(JobRecords.ListOpenIn(_hsms.Stored)));

        ReceiverJob.Delete(Run, "siem");
        Run.Cancel(null);
        Assert.Empty(JobRecords.ListOpenIn(_hsms.Stored));
    }

    [Theory]
    [InlineData(JobNames.Repository, """{"region":"eu-west-3"}""", "backup repository move .* FORMER-LOCATION --region eu-west-3")]
    public void Cancel_prints_the_command_that_undoes_a_shared_setting(string name, string arguments, string command)
    {
        Put(new Job(name, "id", AddHsm().Name, arguments));

        Run.Cancel(name);

        Assert.Matches($"the others still follow it. To undo it:\n.*{command}", _hsms.Printed);
        Assert.StartsWith($"the job {name} is cancelled", _hsms.Printed);
        Assert.EndsWith($" --cluster {MachineFolder.ClusterName}", _hsms.Printed);
    }

    [Fact]
    public async Task New_job_follows_the_finished_one_and_waits_for_a_person_on_the_first_hsm()
    {
        var first = AddHsm("shares");
        AddHsm();
        Put(Shares.AsDone());
        Put(PartOf(Shares, first) with { State = PartState.Finished });

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Run.RunAsync(JobNames.Shares, Shares.ParseArguments(), Cancel));

        Assert.Contains($"needs a person on {first.Name}: The holders of both sets", refusal.Message);
        var job = Run.FindOpen(JobNames.Shares)!;
        Assert.Equal("id", job.Follows);
        Assert.Equal(first.Name, job.First);
        Assert.Equal($"check {first.Name}", Assert.Single(_calls));

        // A command that can't ask anybody does not try the part again.
        await Assert.ThrowsAsync<RefusalException>(() => Run.ContinueAsync(null, Cancel));
        Assert.Single(_calls);
    }

    [Fact]
    public async Task Open_job_with_other_arguments_is_not_continued_or_replaced()
    {
        var job = OpenReceiver(AddHsm());

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Run.RunAsync(JobNames.Receiver, new JsonObject(), Cancel));

        Assert.Contains("still open, with other arguments", refusal.Message);
        Assert.Contains(OwnCommand.In(_hsms.Layout, "job resume", JobNames.Receiver), refusal.Remedy);
        Assert.EndsWith(OwnCommand.In(_hsms.Layout, "job cancel", JobNames.Receiver), refusal.Remedy);
        Assert.Empty(_calls);
        Assert.Equal(job, Run.Records.Open(job with { Id = "other" }));
    }

    [Theory]
    [InlineData(4, "")]
    [InlineData(5, "It was interrupted 5 times. `strongroom logs` on that machine may say why.")]
    public async Task Part_fails_after_five_interruptions(int attempts, string cause)
    {
        var hsm = AddHsm();
        var job = OpenReceiver(hsm);
        Put(PartOf(job, hsm) with { State = PartState.Working, Attempts = attempts });

        Assert.True(await Worker.StepAsync(Run.Records.ProgressOf(job, _hsms.Stored), Cancel));

        Assert.Equal((cause is "" ? PartState.Finished : PartState.Failed, cause), (PartOf(job, hsm).State, PartOf(job, hsm).Cause));
    }

    [Fact]
    public async Task Part_does_not_begin_when_another_runs_or_has_changed_meanwhile()
    {
        var (first, other) = (AddHsm(), AddHsm());
        var job = OpenReceiver(first, other);
        var seen = Run.Records.ProgressOf(job, _hsms.Stored);
        using (JobLock.TryLockExecution(_hsms.Layout))
        {
            Assert.False(await Worker.StepAsync(seen, Cancel));
        }

        Put(PartOf(job, other) with { State = PartState.Working });

        Assert.False(await Worker.StepAsync(seen, Cancel));
        Assert.Empty(_calls);
    }

    [Fact]
    public void Damaged_records_block_no_other_job()
    {
        var hsm = AddHsm();
        var job = OpenReceiver(hsm);
        Put(PartOf(job, hsm) with { Rounds = -1 });
        _hsms.Store(_hsms.Stored.Apply([new RecordWrite("jobs/shares", "{"u8.ToArray())]));

        var open = Assert.Single(Run.Records.ListOpen());

        Assert.Equal((job, 0), (open.Job, Assert.Single(open.Members).Part.Rounds));

        Put(PartOf(job, hsm) with { Rounds = 1, Cause = null! });
        var misplaced = _hsms.Stored.ContentOf("jobs/receiver")!;
        _hsms.Store(_hsms.Stored.Apply([new RecordWrite("jobs/shares", misplaced)]));

        Assert.Equal(0, Assert.Single(Assert.Single(Run.Records.ListOpen()).Members).Part.Rounds);
    }

    [Fact]
    public async Task Servers_do_their_part_and_leave_the_job_open_for_a_machine_that_is_away()
    {
        var hsm = AddHsm();
        _hsms.AddRemote();
        var job = OpenReceiver(hsm);
        using var stop = new CancellationTokenSource();
        var service = new JobService(_hsms.Layout, NullLogger.Instance).RunAsync(stop.Token);
        try
        {
            await Waiting.ForAsync(() => Task.FromResult(PartOf(job, hsm).State), state => state == PartState.Finished);
        }
        finally
        {
            await stop.CancelAsync();
            await service;
        }

        Assert.Contains("siem", Receivers);
        Assert.Equal(ScriptedHsms.Remote, Assert.Single(Assert.Single(Run.Records.ListOpen()).Unfinished).Hsm);
    }

    [Fact]
    public async Task Receiver_is_tried_first_and_gets_a_new_job_only_when_the_settings_lack_it()
    {
        var hsm = AddHsm();
        using var authority = new TestAuthority("receiver");
        using var other = new TestAuthority("other");
        using var certificate = authority.IssueServer(IPAddress.Loopback);
        var context = SslStreamCertificateContext.Create(certificate, null, offline: true);
        await using var server = await ScriptedServer.StartAsync(_ => Task.CompletedTask, new(() => context));
        var (url, file) = ($"https://{server.Url.Authority}/v1/logs", _hsms.Folder.PathOf("receiver.crt"));

        await File.WriteAllTextAsync(file, other.Pem, Cancel);
        Assert.StartsWith($"The receiver at {url} can't be used", (await Assert.ThrowsAsync<RefusalException>(CreateAsync)).Message);
        Assert.Null(_hsms.Stored.Find(Job.Kind, JobNames.Receiver));

        await File.WriteAllTextAsync(file, authority.Pem, Cancel);
        await CreateAsync();
        await CreateAsync();

        var stored = Assert.Single(JsonNode.Parse(Receivers)!["forward"]!.AsArray())!;
        Assert.Equal($"siem otlp {url} true {authority.Pem}", $"{stored["name"]} {stored["kind"]} {stored["to"]} {stored["calls"]} {(string?)stored["ca"]}");
        Assert.Equal($"check {hsm.Name}, check {hsm.Name}, run {hsm.Name}", string.Join(", ", _calls));
        Assert.EndsWith($"every HSM of {MachineFolder.ClusterName} sends its audit log to siem", _hsms.Printed);

        // The settings have it, but the last job was for another receiver. So some HSMs may not send to it yet.
        Put(new Job(JobNames.Receiver, "other", hsm.Name, Receiver).AsDone());
        _calls.Clear();
        await CreateAsync();
        Assert.Contains($"run {hsm.Name}", _calls);

        // Admins delete it, and do so again during the next job.
        DeleteReceiver();
        hsm.On<RunJobRequest, RunJobReply>(_ =>
        {
            DeleteReceiver();
            return new();
        });
        var finished = _hsms.Stored.Find(Job.Kind, JobNames.Receiver)!;
        Assert.StartsWith("The receiver siem was deleted or changed", (await Assert.ThrowsAsync<RefusalException>(CreateAsync)).Message);
        Assert.Equal(finished.Id, _hsms.Stored.Find(Job.Kind, JobNames.Receiver)!.Follows);

        Task CreateAsync() => ReceiverJob.RunAsync(Run, "siem", url, file, withCalls: true, Cancel);

        void DeleteReceiver() => _hsms.Store(_hsms.Stored.With(SharedValue.Kind, new SharedValue("hsm/" + InheritedSettings.Audit, """{"forward":[]}""", 100)));
    }

    [Fact]
    public async Task Part_stays_begun_with_one_more_attempt_when_its_hsm_cannot_record_the_failure()
    {
        var hsm = AddHsm();
        var job = OpenReceiver(hsm);
        var before = PartOf(job, hsm) with { Attempts = 2, Cause = "earlier" };
        Put(before);
        hsm.On<RunJobRequest, RunJobReply>(_ =>
        {
            hsm.Refuse(Function.ReadSharedRecords, Ckr.ActionProhibited, "it is sealed");
            throw new HsmRefusedException("", Ckr.ActionProhibited, "it is sealed");
        });

        await Assert.ThrowsAsync<HsmRefusedException>(() => Worker.StepAsync(Run.Records.ProgressOf(job, _hsms.Stored), Cancel));

        Assert.Equal(before with { State = PartState.Working, Attempts = 3, Cause = "" }, PartOf(job, hsm));
    }

    [Fact]
    public async Task Servers_publish_the_certificate_of_their_hsm_and_finish_a_job_whose_parts_are_done()
    {
        var hsm = AddHsm();
        _hsms.AddRemote();
        await File.WriteAllTextAsync(Path.Combine(_hsms.Layout.Hsm(hsm.Deployed.Id), "owner-hardware.crt"), "own", Cancel);
        Put(Shares);
        var done = PartOf(Shares, hsm) with { State = PartState.Finished };
        Put(done);
        Put(done with { Hsm = ScriptedHsms.Remote });
        using var stop = new CancellationTokenSource();

        var service = new JobService(_hsms.Layout, NullLogger.Instance).RunAsync(stop.Token);
        try
        {
            await Waiting.UntilAsync(() => service.IsCompleted || _hsms.Stored.Find(Job.Kind, JobNames.Shares)!.IsDone);
        }
        finally
        {
            await stop.CancelAsync();
            await service;
        }

        Assert.Equal(Shares.AsDone(), _hsms.Stored.Find(Job.Kind, JobNames.Shares));
        Assert.Equal("own", _hsms.Stored.Find(HsmIdentity.Kind, hsm.Name)?.Certificate);
        Assert.Empty(_calls);
    }

    [Fact]
    public async Task Servers_skip_a_job_that_a_command_has_claimed()
    {
        var hsm = AddHsm();
        _hsms.AddRemote();
        foreach (var job in new[] { Shares, OpenReceiver(hsm) })
        {
            var done = PartOf(job, hsm) with { State = PartState.Finished };
            Put(job);
            Put(done);
            Put(done with { Hsm = ScriptedHsms.Remote });
        }

        using var claim = Worker.TryClaim(Shares);

        // The servers look at the shares before the receiver.
        await ServeUntilAsync(new(), () => _hsms.Stored.Find(Job.Kind, JobNames.Receiver)!.IsDone);

        Assert.Equal(Shares, Assert.Single(JobRecords.ListOpenIn(_hsms.Stored)));
    }

    [Fact]
    public async Task Servers_log_their_steps_and_why_they_cannot_work()
    {
        var log = new LoggedLines();
        IProgress<ProgressReport> service = new JobService(_hsms.Layout, log);
        service.Line();
        service.Working("half");
        service.Done("copied");
        Assert.Equal("job: copied", Assert.Single(log.Lines));
        await File.WriteAllTextAsync(_hsms.Layout.DeploymentFile, "{", Cancel);

        await ServeUntilAsync(log, () => log.Lines.Count > 1);

        Assert.StartsWith("this machine can't do its part of a job now: ", log.Lines.Last());
    }

    [Fact]
    public async Task Command_does_no_part_while_the_servers_have_claimed_the_job()
    {
        var hsm = AddHsm();
        var job = OpenReceiver(hsm);
        using var claim = Worker.TryClaim(job);
        using var stop = new CancellationTokenSource();
        var progress = new ReplacedSteps(() => { }) { OnReport = stop.Cancel };
        var run = new JobRun(_hsms.Layout, _hsms.Cluster, new RecordedHsmCommands(), progress);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run.ContinueAsync(null, stop.Token));

        Assert.Equal(PartState.Waiting, PartOf(job, hsm).State);
    }

    [Fact]
    public async Task Command_has_both_locks_during_its_part_and_frees_them_afterwards()
    {
        var job = OpenReceiver(AddHsm());
        List<(bool, bool)> areFree = [];

        await new JobRun(_hsms.Layout, _hsms.Cluster, new RecordedHsmCommands(), new ReplacedSteps(Look)).ContinueAsync(null, Cancel);

        Assert.Equal((false, false), Assert.Single(areFree));

        // A process that another test starts shares the locks until its program is loaded.
        await Waiting.UntilAsync(() =>
        {
            Look();
            return areFree[^1] is (true, true);
        });

        void Look()
        {
            using var claim = Worker.TryClaim(job);
            using var work = JobLock.TryLockExecution(_hsms.Layout);
            areFree.Add((claim is not null, work is not null));
        }
    }

    [Fact]
    public async Task Each_expected_error_fails_the_part_with_a_cause_of_limited_length()
    {
        var hsm = AddHsm();
        var text = new string('x', 2001);
        Exception[] errors =
        [
            new HsmUnreachableException(text, mayHaveTakenEffect: false),
            new Strongroom.Aws.Identities.IdentityException(text),
            new Strongroom.Store.StoreException(text),
            new IOException(text),
            new UnauthorizedAccessException(text),
        ];
        foreach (var error in errors)
        {
            var job = OpenReceiver(hsm);
            Put(PartOf(job, hsm) with { State = PartState.Waiting, Cause = "" });

            // A process that another test starts can still share the lock of the step before.
            await Waiting.UntilAsync(() => StepAsync(job, () => throw error, Cancel));

            Assert.Equal((PartState.Failed, 2000), (PartOf(job, hsm).State, PartOf(job, hsm).Cause.Length));
        }
    }

    [Fact]
    public async Task Interrupted_part_does_not_count_as_failed()
    {
        var hsm = AddHsm();
        var job = OpenReceiver(hsm);
        using var stop = new CancellationTokenSource();

        await Assert.ThrowsAsync<IOException>(() => StepAsync(job, Interrupt, stop.Token));

        Assert.Equal(PartState.Working, PartOf(job, hsm).State);

        void Interrupt()
        {
            stop.Cancel();
            throw new IOException("closed");
        }
    }

    [Fact]
    public void Each_hsm_writes_its_own_part_and_certificate()
    {
        var (first, second) = (AddHsm(), AddHsm());
        var job = OpenReceiver(first);
        first.Refuse(Function.WriteSharedRecord, Ckr.ActionProhibited, "it is the record of another HSM");
        File.WriteAllText(Path.Combine(_hsms.Layout.Hsm(second.Deployed.Id), "owner-hardware.crt"), "own");

        Assert.True(Run.Records.TryWrite(job, PartOf(job, second) with { Rounds = 1 }));
        HsmIdentity.Publish(_hsms.Layout, Run.Records);

        Assert.Equal(1, PartOf(job, second).Rounds);
        Assert.Equal("own", _hsms.Stored.Find(HsmIdentity.Kind, second.Name)?.Certificate);
    }

    [Fact]
    public void Jobs_need_several_admins_only_when_the_cluster_has_a_quorum()
    {
        AddHsm();
        Assert.False(Run.HasQuorum);

        _hsms.Store(_hsms.Stored.Apply([new RecordWrite("cluster/quorum", "{}"u8.ToArray())]));

        Assert.True(Run.HasQuorum);
    }

    private Task<bool> StepAsync(Job job, Action step, CancellationToken cancel) =>
        new JobWorker(_hsms.Layout, _hsms.Cluster, Run.Records, person: null, new ReplacedSteps(step)).StepAsync(
            Run.Records.ProgressOf(job, _hsms.Stored),
            cancel
        );

    private async Task ServeUntilAsync(LoggedLines log, Func<bool> isDone)
    {
        using var stop = new CancellationTokenSource();
        var service = new JobService(_hsms.Layout, log).RunAsync(stop.Token);
        try
        {
            await Waiting.UntilAsync(() => service.IsCompleted || isDone());
        }
        finally
        {
            await stop.CancelAsync();
            await service;
        }
    }

    private ScriptedHsmSocket AddHsm(string root = "file")
    {
        var hsm = _hsms.Add(root);
        hsm.On<RunJobRequest, RunJobReply>(request =>
        {
            _calls.Add($"{(request.CheckOnly ? "check" : "run")} {hsm.Name}");
            return new();
        });
        return hsm;
    }

    // These HSMs have already tried the receiver. The job begins with the first.
    private Job OpenReceiver(params ScriptedHsmSocket[] tried)
    {
        var job = new Job(JobNames.Receiver, "id", tried[0].Name, Receiver);
        Put(job);
        Array.ForEach(tried, hsm => Put(PartOf(job, hsm) with { Rounds = 1 }));
        return job;
    }

    private JobPart PartOf(Job job, ScriptedHsmSocket hsm) => _hsms.Stored.Find(JobPart.Kind, $"{job.Name}/{hsm.Name}") ?? new(job.Name, hsm.Name, job.Id);

    private void Put(Job job) => _hsms.Store(_hsms.Stored.With(Job.Kind, job));

    private void Put(JobPart part) => _hsms.Store(_hsms.Stored.With(JobPart.Kind, part));

    public ValueTask DisposeAsync() => _hsms.DisposeAsync();

    /// <summary>Runs one action instead of the steps of each part.</summary>
    private sealed class ReplacedSteps(Action step) : IProgress<ProgressReport>, IProcedureHook
    {
        public Action? OnReport { get; init; }

        public void Report(ProgressReport value) => OnReport?.Invoke();

        public Procedure Wrap(Procedure procedure) => procedure with { Steps = [ProcedureStep.Check("act", step)] };
    }
}
