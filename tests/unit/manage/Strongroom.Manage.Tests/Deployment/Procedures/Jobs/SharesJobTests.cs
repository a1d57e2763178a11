using System.Text.Json.Nodes;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Procedures.Jobs;

public sealed class SharesJobTests : IAsyncDisposable
{
    private readonly ScriptedHsms _hsms = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private JobRun Run => new(_hsms.Layout, _hsms.Cluster, new RecordedHsmCommands(), _hsms.Folder);

    public ValueTask DisposeAsync() => _hsms.DisposeAsync();

    [Theory]
    [InlineData("new", false, false)]
    [InlineData("old", false, true)]
    [InlineData("new", true, true)]
    public async Task Job_is_opened_unless_every_hsm_is_known_to_have_the_set(string second, bool isOneAway, bool opens)
    {
        AddHsm("shares", "new");
        AddHsm("shares", second);
        if (isOneAway)
        {
            _hsms.AddRemote();
        }

        // These HSMs refuse each part, so an opened job stays open.
        var failure = await Record.ExceptionAsync(ReplaceAsync);

        Assert.Equal((opens, opens), (failure is RefusalException, Run.FindOpen(JobNames.Shares) is not null));
        Assert.Equal(!opens, _hsms.Printed.Contains("every HSM already has set new", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Recovery_shares_of_a_passphrase_are_not_replaced()
    {
        AddHsm("shares", "old");
        var unfit = AddHsm("passphrase", "old");

        var refusal = await Assert.ThrowsAsync<RefusalException>(ReplaceAsync);

        Assert.StartsWith($"The root of trust of {unfit} is passphrase, ", refusal.Message);
    }

    [Theory]
    [InlineData("old", true)]
    [InlineData("new", false)]
    public async Task Hsm_with_a_passphrase_on_another_machine_must_get_the_set_before_the_job(string set, bool isRefused)
    {
        await using var remote = new ScriptedServingHsm();
        await AddHsmWithRemoteAsync(remote, new("", 0, set), "tpm2+passphrase");

        var refusal = await Record.ExceptionAsync(ReplaceAsync) as RefusalException;

        Assert.Equal(isRefused, refusal?.Remedy?.EndsWith($"--hsm {remote.Hsm.Name} --share-set share-set.json", StringComparison.Ordinal) == true);
        Assert.Null(Run.FindOpen(JobNames.Shares));
    }

    [Theory]
    [InlineData("old", true)]
    [InlineData("new", false)]
    public async Task Part_of_an_hsm_with_a_passphrase_is_done_once_it_has_the_set(string set, bool isRefused)
    {
        var name = AddHsm("tpm2+passphrase", set);
        var job = new Job(JobNames.Shares, "id", name, """{"share_set":"{\"id\":\"new\"}"}""");
        var step = Assert.Single(
            SharesJob.ListReplaceSteps(new(_hsms.Layout, _hsms.Cluster, Run.Records.OwnHsms[0], job, new RecordedHsmCommands(), _hsms.Folder))
        );

        var refusal = await Record.ExceptionAsync(() => step.Run(Cancel));

        Assert.Equal(isRefused ? $"The root of trust of {name} is tpm2+passphrase, so only its own machine can change it." : null, refusal?.Message);
    }

    [Theory]
    [InlineData("", "new", false)]
    [InlineData("", "", false)]
    [InlineData("", "old", true)]
    [InlineData("its key does not work", "", true)]
    public async Task Job_is_opened_when_another_machine_may_have_other_shares(string failure, string set, bool opens)
    {
        await using var remote = new ScriptedServingHsm();
        await AddHsmWithRemoteAsync(remote, new(failure, 0, set));

        var refusal = await Record.ExceptionAsync(ReplaceAsync);

        Assert.Equal((opens, opens), (refusal is RefusalException, Run.FindOpen(JobNames.Shares) is not null));
    }

    [Theory]
    [InlineData("new", "every HSM")]
    [InlineData("", "every other HSM")]
    public async Task Open_job_is_finished_and_names_the_hsms_without_shares(string set, string subject)
    {
        await using var remote = new ScriptedServingHsm();
        var own = await AddHsmWithRemoteAsync(remote, new("", 0, set));
        var file = await WriteSetAsync();
        var (next, _) = RootOfTrustFiles.ReadSet(file);
        var progress = new FailingBackup(Problem.BackupNotStored);
        var run = new JobRun(_hsms.Layout, _hsms.Cluster, new RecordedHsmCommands(), progress);
        var arguments = new JsonObject { ["share_set"] = next };
        var job = run.Records.Open(new(JobNames.Shares, "id", own, arguments.ToJsonString()));
        var done = new JobPart(job.Name, remote.Hsm.Name, job.Id) { State = PartState.Finished };
        _hsms.Store(_hsms.Stored.With(JobPart.Kind, done));

        await SharesJob.RunAsync(run, file, Cancel);

        Assert.Null(run.FindOpen(JobNames.Shares));
        Assert.Contains($"Done: {subject} of {MachineFolder.ClusterName} has set new,", progress.Printed);
        Assert.Equal(set is "", progress.Printed.Contains($"{remote.Hsm.Name} has no", StringComparison.Ordinal));
        Assert.Contains("Warning: No backup has this change yet", progress.Printed);
    }

    [Fact]
    public async Task Part_fails_when_the_hsm_cannot_replace_the_cluster_key()
    {
        var hsm = _hsms.Add("shares");
        hsm.Enter(HsmState.Failed);
        var job = new Job(JobNames.Shares, "id", hsm.Name, """{"share_set":"{}"}""");
        var commands = new RecordedHsmCommands();
        var steps = SharesJob.ListReplaceSteps(new(_hsms.Layout, _hsms.Cluster, hsm.Deployed, job, commands, _hsms.Folder));

        var refusal = await new Procedure("", steps).ReadRefusalAsync("wait for the new cluster key");

        Assert.StartsWith($"{hsm.Name} has its new root of trust, but the earlier secret opens the store", refusal);
    }

    // This machine's HSM has the new set. Returns its name.
    private async Task<string> AddHsmWithRemoteAsync(ScriptedServingHsm remote, ProbeReply probe, string root = "file")
    {
        var info = new GetClusterInfoReply(_hsms.Cluster.Cluster, remote.Hsm.Name, 0, "FIPS", false, root, "1.0.0");
        remote.Hsm.On((GetClusterInfoRequest _) => info);
        remote.Hsm.On((ProbeRequest _) => probe);
        await using var control = new ControlClient(remote.Hsm.Link);
        var certificates = await control.GetCertificatesAsync(Cancel);
        var own = _hsms.Add("shares");
        own.On<GetCertificatesRequest, GetCertificatesReply>(_ => certificates);
        var state = _hsms.Layout.Hsm(own.Deployed.Id);
        await File.WriteAllTextAsync(Path.Combine(state, "root.json"), """{"shares":{"set":{"id":"new"}}}""", Cancel);
        HsmPlace.Keep(state, [new(remote.Hsm.Name, $"{remote.EndPoint.Address}", remote.EndPoint.Port, "b")]);
        return own.Name;
    }

    private string AddHsm(string root, string set)
    {
        var hsm = _hsms.Add(root);
        var file = Path.Combine(_hsms.Layout.Hsm(hsm.Deployed.Id), "root.json");
        File.WriteAllText(file, $$"""{"shares":{"set":{"id":"{{set}}"} } }""");
        return hsm.Name;
    }

    private async Task ReplaceAsync() => await SharesJob.RunAsync(Run, await WriteSetAsync(), Cancel);

    private async Task<string> WriteSetAsync()
    {
        var file = _hsms.Folder.PathOf("share-set.json");
        await File.WriteAllTextAsync(file, """{"id":"new","publicKey":"key","holders":[]}""", Cancel);
        return file;
    }
}
