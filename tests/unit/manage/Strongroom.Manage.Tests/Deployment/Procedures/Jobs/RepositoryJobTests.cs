using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Procedures.Jobs;

public sealed class RepositoryJobTests : IAsyncDisposable
{
    private const string SameFolder = "check that all machines have the same folder";

    private readonly ScriptedHsms _hsms = new();
    private readonly ScriptedHsmSocket _hsm;
    private readonly RegionRecord _next;

    public RepositoryJobTests()
    {
        _hsm = _hsms.Add();
        _next = new(RegionRecord.CurrentFormat, Directory.CreateDirectory(_hsms.Folder.PathOf("next")).FullName);
    }

    public ValueTask DisposeAsync() => _hsms.DisposeAsync();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Folder_needs_the_sign_of_the_first_machine_in_each_round_but_a_bucket_needs_none(bool isProbe)
    {
        Assert.StartsWith($"{_next.Store} is not the same folder here", await StepsOf(_next, "other").ReadRefusalAsync(SameFolder), StringComparison.Ordinal);

        await StepsOf(_next with { Store = "s3://bucket" }, "other").RunStepAsync(SameFolder);
        await StepsOf(_next, _hsm.Name).RunStepAsync(SameFolder);
        await StepsOf(_next, "other").RunStepAsync(SameFolder);

        Procedure StepsOf(RegionRecord repository, string first)
        {
            var turn = TurnOf(repository, first);
            return new("", isProbe ? RepositoryJob.ListProbeSteps(turn) : RepositoryJob.ListMoveSteps(turn));
        }
    }

    [Theory]
    [InlineData(true, "mark the folder, ")]
    [InlineData(false, "")]
    public async Task Move_marks_the_folder_only_if_asked_and_copies_without_the_lock(bool isMarked, string mark)
    {
        const string Copies = "copy the backups, wait until the servers have copied the logs";
        var move = new Procedure("", RepositoryJob.ListMoveSteps(TurnOf(_next with { IsMarked = isMarked }, _hsm.Name)));

        Assert.Equal($"{SameFolder}, {mark}{Copies}", await move.ListPendingAsync());
        Assert.Equal(Copies, move.ListWithoutLock());
    }

    [Fact]
    public async Task Former_folder_is_the_new_one_when_it_has_the_sign_of_the_job()
    {
        var run = new JobRun(_hsms.Layout, _hsms.Cluster, new RecordedHsmCommands(), _hsms.Folder);
        var link = Directory.CreateSymbolicLink(_hsms.Folder.PathOf("link"), _next.Store).FullName;
        var former = _next with { Store = link };
        var turn = TurnOf(_next, _hsm.Name);
        run.Records.Open(turn.Job);
        Assert.False(RepositoryJob.IsSameFolder(run, former));

        await new Procedure("", RepositoryJob.ListProbeSteps(turn)).RunStepAsync(SameFolder);

        Assert.True(RepositoryJob.IsSameFolder(run, former));
    }

    [Theory]
    [InlineData(null, "s3://bucket")]
    [InlineData("https://s3.test", "s3://bucket --s3-endpoint https://s3.test")]
    public void Place_of_a_bucket_includes_its_server(string? endpoint, string expected) =>
        Assert.Equal(expected, RepositoryJob.FormatLocation(_next with { Store = "s3://bucket", S3Endpoint = endpoint }));

    [Fact]
    public async Task Repository_that_does_not_work_gets_no_job()
    {
        var besideDeployment = _next with { Store = _hsms.Layout.Root + "-missing" };

        var refusal = await RefuseMoveAsync(besideDeployment);

        Assert.StartsWith("The backup repository can't be used", refusal.Message, StringComparison.Ordinal);
        Assert.Null(_hsms.Stored.Find(Job.Kind, JobNames.Repository));
    }

    [Fact]
    public async Task Job_keeps_the_spelling_of_the_same_place_and_has_the_access_key_instead_of_its_file()
    {
        const string Credentials = "[default]\naws_access_key_id = id\naws_secret_access_key = secret\n";
        var file = _hsms.Folder.PathOf("credentials");
        await File.WriteAllTextAsync(file, Credentials, TestContext.Current.CancellationToken);

        await RefuseMoveAsync(_next with { Store = _next.Store + "/", Credentials = file });

        var arguments = _hsms.Stored.Find(Job.Kind, JobNames.Repository)!.ParseArguments();
        var expected = _next with { Format = RegionRecord.FormatWithKey, S3AccessKey = "id", S3Secret = "secret" };
        Assert.Equal(expected, arguments["store"].Deserialize(RegionJson.Default.RegionRecord));
        Assert.Equal("xx-west-1", (string?)arguments["region"]);
    }

    [Fact]
    public async Task Each_machine_tries_the_new_repository_without_marking_it()
    {
        const string Try = "try the new repository";
        var former = _next with { Store = Directory.CreateDirectory(_hsms.Folder.PathOf("former")).FullName };
        new RegionFiles(_hsms.Layout).Replace("xx-west-1", former, new string('a', 64), hasLogs: true);
        var probe = new Procedure("", RepositoryJob.ListProbeSteps(TurnOf(_next with { IsMarked = true }, _hsm.Name)));

        await probe.RunStepAsync(Try);
        Assert.False(Directory.Exists(Path.Combine(_next.Store, ".strongroom-store")));

        Directory.Delete(_next.Store, recursive: true);
        Assert.StartsWith("The backup repository can't be used", await probe.ReadRefusalAsync(Try), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Move_without_a_shared_setting_needs_a_job_unless_this_machine_and_the_last_job_have_the_repository()
    {
        var cancel = TestContext.Current.CancellationToken;
        var other = _next with { Store = Directory.CreateDirectory(_hsms.Folder.PathOf("other")).FullName };
        new RegionFiles(_hsms.Layout).Replace("xx-west-1", _next, new string('a', 64), hasLogs: true);

        // The steps are skipped, so this machine keeps its repository.
        Assert.True(await OpensJobAsync(_next));
        Assert.False(await OpensJobAsync(_next));
        Assert.True(await OpensJobAsync(other));
        Assert.True(await OpensJobAsync(other));

        async Task<bool> OpensJobAsync(RegionRecord repository)
        {
            var last = _hsms.Stored.Find(Job.Kind, JobNames.Repository)?.Id;
            var progress = new FailingBackup(Problem.BackupNotStored);
            var run = new JobRun(_hsms.Layout, _hsms.Cluster, new RecordedHsmCommands(), progress);

            var move = RepositoryJob.RunAsync(run, "xx-west-1", repository, cancel);

            Assert.Equal(FailingBackup.Cause, (await Assert.ThrowsAsync<RefusalException>(() => move)).Message);
            return _hsms.Stored.Find(Job.Kind, JobNames.Repository)?.Id != last;
        }
    }

    // The HSM refuses each part, so an opened job stays open.
    private async Task<RefusalException> RefuseMoveAsync(RegionRecord repository)
    {
        new RegionFiles(_hsms.Layout).Replace("xx-west-1", _next, new string('a', 64), hasLogs: true);
        var run = new JobRun(_hsms.Layout, _hsms.Cluster, new RecordedHsmCommands(), _hsms.Folder);
        return await Assert.ThrowsAsync<RefusalException>(() => RepositoryJob.RunAsync(run, "xx-west-1", repository, TestContext.Current.CancellationToken));
    }

    private JobTurn TurnOf(RegionRecord repository, string first)
    {
        var arguments = new JsonObject { ["region"] = "xx-west-1", ["store"] = JsonSerializer.SerializeToNode(repository, RegionJson.Default.RegionRecord) };
        var job = new Job(JobNames.Repository, "id", first, arguments.ToJsonString());
        return new(_hsms.Layout, _hsms.Cluster, _hsm.Deployed, job, new RecordedHsmCommands(), _hsms.Folder);
    }
}
