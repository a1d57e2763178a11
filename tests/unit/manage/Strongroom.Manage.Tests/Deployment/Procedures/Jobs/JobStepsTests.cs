using System.Text.Json.Nodes;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clients.Approving;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Backups;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Procedures.Jobs;

/// <summary>The checks and the single steps of each kind of job.</summary>
public sealed class JobStepsTests : IAsyncDisposable
{
    private const string Setting = "hsm/" + InheritedSettings.Audit;

    private readonly ScriptedHsms _hsms = new();
    private readonly ScriptedHsmSocket _hsm;

    public JobStepsTests() => _hsm = _hsms.Add();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private JobRun Run => new(_hsms.Layout, _hsms.Cluster, new RecordedHsmCommands(), _hsms.Folder);

    private string State => _hsms.Layout.Hsm(_hsm.Deployed.Id);

    public ValueTask DisposeAsync() => _hsms.DisposeAsync();

    [Theory]
    [InlineData(7, "new", null)]
    [InlineData(8, "new", "The cluster already has 8 receivers, which is the limit.")]
    [InlineData(1, "r0", "The cluster already has another receiver named r0.")]
    public async Task Receiver_needs_a_free_name_and_place(int count, string name, string? refusal)
    {
        var stored = string.Join(',', Enumerable.Range(0, count).Select(number => ReceiverOf($"r{number}", "old")));
        _hsms.Store(_hsms.Stored.With(SharedValue.Kind, new SharedValue(Setting, $$"""{"forward":[{{stored}}]}""", 1)));
        var turn = TurnOf(new(JobNames.Receiver, "id", _hsm.Name, ReceiverOf(name, "new")), new RecordedHsmCommands());
        _hsms.Store(_hsms.Stored.With(Job.Kind, turn.Job));

        var failure = await Record.ExceptionAsync(() => ReceiverJob.ListAddSteps(turn)[0].Run(Cancel));

        Assert.Equal(refusal, failure?.Message);
        Assert.Equal(refusal is null ? count + 1 : count, _hsms.Stored.Find(SharedValue.Kind, Setting)!.Json!.Split("syslog").Length - 1);

        static string ReceiverOf(string title, string host) => $$"""{"name":"{{title}}","kind":"syslog","to":"{{host}}.test:6514"}""";
    }

    [Theory]
    [InlineData("""{"forward":[{"name":"siem"}]}""", null)]
    [InlineData("""{"forward":[{"name":"siem"}],"keepDays":9}""", """{"keepDays":9}""")]
    [InlineData("""{"forward":[{"name":"other"},{"name":"siem"}]}""", """{"forward":[{"name":"other"}]}""")]
    public void Deleting_a_receiver_keeps_the_other_audit_settings(string before, string? after)
    {
        _hsms.Store(_hsms.Stored.With(SharedValue.Kind, new SharedValue(Setting, before, 1)));

        ReceiverJob.Delete(Run, "siem");

        Assert.Equal(after, _hsms.Stored.Find(SharedValue.Kind, Setting)!.Json);
    }

    [Theory]
    [InlineData("siem", "--address: siem is not HOST:PORT.")]
    [InlineData("http://siem.test", "--address: http://siem.test is not an https URL.")]
    public async Task Invalid_receiver_is_refused_with_the_name_of_its_option(string to, string cause)
    {
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => ReceiverJob.RunAsync(Run, "siem", to, null, withCalls: false, Cancel));

        Assert.Equal($"The receiver is not valid: {cause}", refusal.Message);
    }

    [Fact]
    public async Task Repository_moves_only_if_there_is_one_and_not_into_the_deployment()
    {
        using var site = new BackupSite();
        var run = new JobRun(site.Layout, site.Deploy(), new RecordedHsmCommands(), site);

        var missing = await Assert.ThrowsAsync<RefusalException>(() => RepositoryJob.RunAsync(run, "xx-east-1", site.Settings, Cancel));
        Assert.Equal("xx-east-1 has no backup repository that could be moved.", missing.Message);

        foreach (var folder in new[] { site.Layout.Root, $"{site.Layout.Root}/inner" })
        {
            var inside = site.Settings with { Store = folder };
            var refusal = await Assert.ThrowsAsync<RefusalException>(() => RepositoryJob.RunAsync(run, BackupSite.Region, inside, Cancel));
            Assert.StartsWith($"{folder} is inside the deployment's folder", refusal.Message);
        }
    }

    [Fact]
    public async Task Shares_are_not_replaced_while_an_hsm_has_none()
    {
        var file = _hsms.Folder.PathOf("share-set.json");
        await File.WriteAllTextAsync(file, """{"id":"new","publicKey":"key","holders":[]}""", Cancel);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => SharesJob.RunAsync(Run, file, Cancel));

        Assert.StartsWith($"The root of trust of {_hsm.Name} is file, ", refusal.Message);
        Assert.EndsWith($" {_hsm.Name} --share-set {file}", refusal.Remedy);
    }

    [Theory]
    [InlineData("file")]
    [InlineData("passphrase")]
    public async Task Hsm_without_shares_does_its_part_with_a_note(string root)
    {
        var job = new Job(JobNames.Shares, "id", "other", """{"share_set":"{\"id\":\"new\"}"}""");
        var turn = TurnOf(job, new RecordedHsmCommands()) with { Hsm = _hsm.Deployed with { RootOfTrust = root } };

        await Assert.Single(SharesJob.ListReplaceSteps(turn)).Run(Cancel);

        Assert.Contains($"{_hsm.Name} has no shares to replace", _hsms.Printed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Share_holders_are_asked_at_the_first_hsm_or_when_an_hsm_without_the_set_refuses()
    {
        const string Ask = "ask the share holders";
        const string Replace = "replace the shares";
        var (holders, runs) = (new Holders(), 0);
        var job = new Job(JobNames.Shares, "id", _hsm.Name, """{"share_set":"{\"id\":\"new\"}"}""");
        await File.WriteAllTextAsync(Path.Combine(State, "root.json"), """{"shares":{"set":{"id":"old"}}}""", Cancel);
        var first = new Procedure("", SharesJob.ListReplaceSteps(TurnOf(job, holders)));
        var later = new Procedure("", SharesJob.ListReplaceSteps(TurnOf(job with { First = "other" }, holders)));
        _hsm.On<RunJobRequest, RunJobReply>(_ => ++runs == 2 ? new() : throw new HsmRefusedException("", Ckr.ActionProhibited, "nobody has agreed"));
        Assert.StartsWith(Ask, await first.ListPendingAsync());
        Assert.StartsWith(Replace, await later.ListPendingAsync());

        await later.RunStepAsync(Replace);

        var file = Path.Combine(_hsms.Layout.Root, "next-share-set.json");
        Assert.Equal(($"set-root-of-trust --state {State} --shares --share-set {file}", true), Assert.Single(holders.Recorded.Calls));
        Assert.Equal(("""{"id":"new"}""", 2), (await File.ReadAllTextAsync(file, Cancel), runs));

        holders.Recorded.Succeeds = false;
        var wrong = await Assert.ThrowsAsync<RefusalException>(() => first.RunStepAsync(Ask));
        Assert.Equal(($"{_hsm.Name} has not accepted the shares.", Problem.NeedsPerson), (wrong.Message, wrong.Problem));

        await File.WriteAllTextAsync(Path.Combine(State, "root.json"), """{"shares":{"set":{"id":"new"}}}""", Cancel);
        Assert.StartsWith(Replace, await first.ListPendingAsync());
        await Assert.ThrowsAsync<HsmRefusedException>(() => later.RunStepAsync(Replace));
    }

    [Fact]
    public async Task Renewal_needs_the_certificate_that_each_hsm_publishes_once()
    {
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => new CertificateJob(Run, withCluster: false).RunAsync(Cancel));
        Assert.Equal($"{_hsm.Name} has not published its certificate yet.", refusal.Message);
        HsmIdentity.Publish(_hsms.Layout, Run.Records);
        Assert.Null(_hsms.Stored.Find(HsmIdentity.Kind, _hsm.Name));

        foreach (var certificate in new[] { "first", "renewed" })
        {
            await File.WriteAllTextAsync(Path.Combine(State, "owner-hardware.crt"), certificate, Cancel);
            HsmIdentity.Publish(_hsms.Layout, Run.Records);
            Assert.Equal("first", _hsms.Stored.Find(HsmIdentity.Kind, _hsm.Name)?.Certificate);
        }
    }

    [Theory]
    [InlineData("nothing", 0)]
    [InlineData("the first job", 6)]
    [InlineData("the second request", 6)]
    public async Task Renewal_of_seven_hsms_continues_at_the_group_whose_turn_it_is(string open, int next)
    {
        ScriptedHsmSocket[] hsms = [_hsm, .. Enumerable.Range(0, 6).Select(_ => _hsms.Add())];
        string[] names = [.. hsms.Select(hsm => hsm.Name).Order(StringComparer.Ordinal)];
        var second = new WirePendingRequest(1, "id", 0, OperationTexts.RenewCertificates([names[6]], false), "", "", "", 1, false);
        var hasRequest = open == "the second request";
        foreach (var hsm in hsms)
        {
            hsm.On<OpenRequestRequest, OpenRequestReply>(asked => new(hasRequest && asked.Acts == second.Acts ? [second] : []));
        }

        if (open == "the first job")
        {
            var arguments = $$"""{"with_cluster":false,"hsms":["{{string.Join("\",\"", names[..6])}}"]}""";
            _hsms.Store(_hsms.Stored.With(Job.Kind, new Job(JobNames.Certificates, "id", _hsm.Name, arguments)));
            foreach (var name in names)
            {
                var part = new JobPart(JobNames.Certificates, name, "id") { State = PartState.Finished };
                _hsms.Store(_hsms.Stored.With(JobPart.Kind, part));
            }
        }

        // No HSM has a certificate, so the refusal names the first HSM of the group that needs a request.
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => new CertificateJob(Run, withCluster: false).RunAsync(Cancel));

        Assert.Equal($"{names[next]} has not published its certificate yet.", refusal.Message);
    }

    [Theory]
    [InlineData("OWN", "OWN", "[1,2]", true)]
    [InlineData("other", "OWN", "[1,2]", false)]
    [InlineData("OWN", "other", "[1,2]", false)]
    [InlineData("OWN", "OWN", "[1]", false)]
    public async Task Roots_are_stored_only_when_the_hsm_has_checked_them(string named, string certified, string identities, bool stores)
    {
        var arguments = $$"""{"hsms":["first","{{named}}"],"identities":{"{{certified}}":{{identities}} },"owner_root":"O","manufacturer_root":"M"}""";
        var job = new Job(JobNames.Certificates, "id", _hsm.Name, arguments.Replace("OWN", _hsm.Name, StringComparison.Ordinal));
        _hsm.On<GetCertificatesRequest, GetCertificatesReply>(_ => new("", "", "", "", "", "anchor"));

        await new Procedure("", CertificateJob.ListInstallSteps(TurnOf(job, new RecordedHsmCommands()))).RunStepAsync("give this machine's clients the CA");

        var roots = Directory.GetFiles(State, "*-root.crt").Order(StringComparer.Ordinal).Select(file => $"{Path.GetFileName(file)} {File.ReadAllText(file)}");
        Assert.Equal(stores ? "manufacturer-root.crt M, owner-root.crt O" : "", string.Join(", ", roots));
        Assert.Equal("anchor", await File.ReadAllTextAsync(new ClusterControl(_hsms.Layout).TrustAnchorFile(_hsms.Cluster), Cancel));
    }

    [Theory]
    [InlineData(true, false, false)]
    [InlineData(true, true, true)]
    [InlineData(false, false, true)]
    public async Task Hsm_restarts_after_the_servers_and_only_if_it_is_outdated_or_all_must_restart(bool isCurrent, bool restartsAll, bool restarts)
    {
        _hsm.Report = isCurrent ? _hsm.Report : _hsm.Report with { Version = "0.11.0" };
        var restart = new MachineRestart(_hsms.Layout, new RecordedHsmCommands(), _hsms.Folder) { RestartsAll = restartsAll };
        const string Others = "restart the supervisor, the servers and etcd";

        var pending = await new Procedure("", restart.ListSteps([_hsm.Deployed])).ListPendingAsync();

        var changes = restarts ? $"check that {_hsm.Name} can restart, {Others}, restart {_hsm.Name}" : Others;
        Assert.Equal($"check that the service runs, check that the installed program starts, {changes}, wait until this machine serves", pending);
    }

    [Fact]
    public void Member_has_the_name_of_its_machine_unless_that_has_several_hsms()
    {
        _hsms.Folder.AddMember();
        _hsms.AddRemote();
        _hsms.Folder.List.SaveAndTrust([
            MachineFolder.Named('a') with
            {
                Hsms = [_hsm.Name],
            },
            MachineFolder.Named('b') with
            {
                Hsms = [ScriptedHsms.Remote, "other"],
            },
        ]);

        Assert.Equal($"a True, {ScriptedHsms.Remote} False", string.Join(", ", Run.Records.ListMembers().Select(member => $"{member.Title} {member.IsHere}")));
    }

    [Theory]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    [InlineData(false, false, false)]
    public async Task Upgrade_seals_an_hsm_only_when_a_person_was_warned(bool hasPerson, bool hasStopped, bool maySeal)
    {
        _hsm.Report = _hsm.Report with { Version = "0.11.0", RootOfTrust = "passphrase" };
        _hsm.On<RestartRequest, RestartReply>(_ => new("no memory"));
        var records = Run.Records;
        var job = records.Open(new(JobNames.Restart, "id", _hsm.Name, "{}"));
        var before = hasStopped ? PartState.NeedsPerson : PartState.Waiting;
        Assert.True(records.TryWrite(job, new(job.Name, _hsm.Name, job.Id) { State = before }));
        var member = records.ProgressOf(job, _hsms.Stored).Members[0];
        var check = new ChosenSteps($"check that {_hsm.Name} can restart");
        var worker = new JobWorker(_hsms.Layout, _hsms.Cluster, records, hasPerson ? new Holders() : null, check);

        Assert.True(await worker.StepAsync(new(job, [member]), Cancel));

        var after = records.ProgressOf(job, _hsms.Stored).Members[0].Part.State;
        Assert.Equal(maySeal ? PartState.Finished : PartState.NeedsPerson, after);
    }

    [Fact]
    public async Task Members_are_the_hsms_that_have_joined_with_their_own_states_and_versions()
    {
        var other = _hsms.Add();
        other.Report = other.Report with { State = (ulong)HsmState.Failed, Version = "0.11.0" };
        _hsm.Report = _hsm.Report with { Version = "0.12.0" };
        _hsms.Folder.AddHsm();

        var members = await Run.Records.ObserveAsync(Run.Records.ListMembers(), Cancel);

        var seen = members.Select(member => $"{member.Serves} {member.Version}");
        Assert.Equal("True 0.12.0, False 0.11.0", string.Join(", ", seen));
    }

    [Fact]
    public void Claim_blocks_only_the_same_job()
    {
        var worker = new JobWorker(_hsms.Layout, _hsms.Cluster, Run.Records, person: null, _hsms.Folder);
        var job = new Job(JobNames.Shares, "id", _hsm.Name, "{}");

        using var first = worker.TryClaim(job);
        using var second = worker.TryClaim(job);
        using var other = worker.TryClaim(job with { Name = JobNames.Receiver });

        Assert.Equal((true, false, true), (first is not null, second is not null, other is not null));
    }

    [Fact]
    public void Text_of_a_job_does_not_show_its_arguments() =>
        Assert.DoesNotContain("secret", new Job(JobNames.Repository, "id", _hsm.Name, "secret").ToString());

    [Fact]
    public void Stale_command_neither_finishes_nor_cancels_nor_joins_the_next_job()
    {
        var (records, stale) = (Run.Records, new Job(JobNames.Receiver, "old", _hsm.Name, "{}"));
        var next = records.Open(stale with { Id = "next" });

        records.Finish(stale);
        records.Cancel(stale);

        Assert.False(records.TryWrite(stale, new(stale.Name, _hsm.Name, stale.Id)));
        Assert.Equal(next, Assert.Single(JobRecords.ListOpenIn(_hsms.Stored)));
        Assert.Equal($"{MachineFolder.ClusterName} has no open job shares.", Assert.Throws<RefusalException>(() => Run.Cancel(JobNames.Shares)).Message);
    }

    [Fact]
    public async Task Resumed_renewal_warns_when_a_later_group_remains()
    {
        string[] remote = [.. Enumerable.Range(2, 6).Select(number => $"hsm-zzzzzzzzzz{number}")];
        Assert.Equal("", await CloseAsync(_hsm.Name));
        HsmPlace.Keep(State, [.. remote.Select(name => new HsmPlace(name, "127.0.0.9", 2223, "b"))]);

        Assert.Equal("", await CloseAsync(remote[^1]));
        Assert.StartsWith("This job has renewed only one group", await CloseAsync([_hsm.Name, .. remote[..^1]]));

        async Task<string> CloseAsync(params string[] hsms)
        {
            await JobKind.Find(JobNames.Certificates)!.CloseAsync(Run, RenewalOf(hsms), Cancel);
            return _hsms.Printed;
        }
    }

    [Fact]
    public async Task Renewal_continues_only_a_job_for_the_same_certificates()
    {
        var job = Run.Records.Open(RenewalOf(_hsm.Name));
        Assert.True(Run.Records.TryWrite(job, new(job.Name, _hsm.Name, job.Id) { State = PartState.Finished }));

        var failure = await Record.ExceptionAsync(() => new CertificateJob(Run, withCluster: false).RunAsync(Cancel));
        await new CertificateJob(Run, withCluster: true).RunAsync(Cancel);

        Assert.Contains("still open, with other arguments", failure?.Message);
        Assert.Contains($"the HSMs of {MachineFolder.ClusterName}, the cluster and the endpoints", _hsms.Printed);
        Assert.Contains("Clients without a bundle need the CAs' new certificates", _hsms.Printed);
    }

    [Fact]
    public async Task Renewal_asks_for_the_certificate_that_another_machine_has_published()
    {
        using var own = new TestAuthority("own");
        using var remote = new TestAuthority("remote");
        await File.WriteAllTextAsync(Path.Combine(State, "owner-hardware.crt"), own.Pem, Cancel);
        _hsms.AddRemote();
        _hsms.Store(_hsms.Stored.With(HsmIdentity.Kind, new HsmIdentity(ScriptedHsms.Remote, remote.Pem)));
        string? question = null;
        _hsm.On<OpenRequestRequest, OpenRequestReply>(asked =>
        {
            question = asked.Question;
            throw new HsmRefusedException("", Ckr.ActionProhibited, "too many requests");
        });

        await Assert.ThrowsAnyAsync<Exception>(() => new CertificateJob(Run, withCluster: false).RunAsync(Cancel));

        Assert.Equal(RenewalRequest.BuildQuestion([own.Pem, remote.Pem]), question);
    }

    [Fact]
    public async Task Upgrade_stops_once_for_a_person_and_continues_when_it_is_repeated()
    {
        _hsm.Report = _hsm.Report with { ReplacedFiles = ["libssl.so.3"], RootOfTrust = "passphrase" };
        _hsm.On<RestartRequest, RestartReply>(_ => new("no memory"));
        var check = new ChosenSteps($"check that {_hsm.Name} can restart");
        var run = new JobRun(_hsms.Layout, _hsms.Cluster, new Holders(), check);

        var failure = await Record.ExceptionAsync(() => run.RunAsync(JobNames.Restart, new JsonObject(), Cancel));
        await run.RunAsync(JobNames.Restart, new JsonObject(), Cancel);

        Assert.StartsWith($"The job upgrade needs a person on {_hsm.Name}", failure?.Message);
        Assert.Null(run.FindOpen(JobNames.Restart));
    }

    [Fact]
    public async Task Resumed_job_asks_the_holders_once_when_their_shares_are_wrong()
    {
        var holders = new Holders();
        holders.Recorded.Succeeds = false;
        await File.WriteAllTextAsync(Path.Combine(State, "root.json"), """{"shares":{"set":{"id":"old"}}}""", Cancel);
        var run = new JobRun(_hsms.Layout, _hsms.Cluster, holders, new ChosenSteps("ask the share holders"));
        var job = run.Records.Open(new(JobNames.Shares, "id", _hsm.Name, """{"share_set":"{\"id\":\"new\"}"}"""));
        Assert.True(run.Records.TryWrite(job, new(job.Name, _hsm.Name, job.Id) { State = PartState.NeedsPerson }));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => run.ContinueAsync(null, Cancel));

        Assert.Contains("has not accepted the shares", refusal.Message);
        Assert.Single(holders.Recorded.Calls);
    }

    private Job RenewalOf(params string[] hsms)
    {
        var names = new JsonArray([.. hsms.Select(hsm => JsonValue.Create(hsm))]);
        var arguments = new JsonObject { ["with_cluster"] = true, ["hsms"] = names };
        return new(JobNames.Certificates, "id", _hsm.Name, arguments.ToJsonString());
    }

    private JobTurn TurnOf(Job job, IHsmCommands commands) => new(_hsms.Layout, _hsms.Cluster, _hsm.Deployed, job, commands, _hsms.Folder);

    private sealed class Holders : IHsmCommands
    {
        public RecordedHsmCommands Recorded { get; } = new();

        public SecretSource Source => SecretSource.Terminal;

        public Task<bool> RunAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel) =>
            Recorded.RunAsync(arguments, takesPassphrase, cancel);
    }
}
