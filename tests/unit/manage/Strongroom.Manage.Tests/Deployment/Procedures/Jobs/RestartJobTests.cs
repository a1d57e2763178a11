using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Procedures.Jobs;

public sealed class RestartJobTests
{
    private static readonly Layout Folder = new("/srv/strongroom");

    [Fact]
    public void Upgrade_is_done_when_all_run_one_version() =>
        Assert.Equal(new Version(1, 2, 0), RestartJob.RequireOneVersion(Folder, MembersWith("1.2.0", "1.2.0")));

    [Theory]
    [InlineData("1.2.0", "unknown", "b has done its part, but does not answer now.")]
    [InlineData("1.2.0", "1.10.0", "a still runs 1.2.0, because 1.10.0 is not installed there.")]
    [InlineData("1.2.1", "1.2.0", "b still runs 1.2.0, because 1.2.1 is not installed there.")]
    public void Upgrade_names_a_machine_that_is_silent_or_behind(string a, string b, string message) =>
        Assert.Equal(message, Assert.Throws<RefusalException>(() => RestartJob.RequireOneVersion(Folder, MembersWith(a, b))).Message);

    [Theory]
    [InlineData(true, "id")]
    [InlineData(false, null)]
    public async Task Resumed_upgrade_repeats_the_parts_that_were_done_before(bool isOneDone, string? follows)
    {
        await using var site = new ScriptedHsms();
        var first = site.Add();
        site.Add();
        var progress = new ChosenSteps();
        var run = new JobRun(site.Layout, site.Cluster, new RecordedHsmCommands(), progress);
        var job = run.Records.Open(new(JobNames.Restart, "id", first.Name, "{}"));
        var state = isOneDone ? PartState.Finished : PartState.Waiting;
        Assert.True(run.Records.TryWrite(job, new(job.Name, first.Name, job.Id) { State = state }));

        await run.ContinueAsync(null, TestContext.Current.CancellationToken);

        var last = site.Stored.Find(Job.Kind, JobNames.Restart)!;
        Assert.True(last.IsDone);
        Assert.Equal(follows, last.Follows);
        Assert.Contains($"every machine of {site.Cluster.Cluster} runs {InstalledPrograms.Version},", progress.Printed);
        Assert.DoesNotContain(progress.Whole.Steps, step => step.Name == "check the approvals");
    }

    [Fact]
    public async Task Upgrade_fails_when_an_hsm_still_runs_an_older_version_after_its_part()
    {
        await using var site = new ScriptedHsms();
        var (first, older) = (site.Add(), site.Add());
        older.Report = older.Report with { Version = "0.11.0" };
        var run = new JobRun(site.Layout, site.Cluster, new RecordedHsmCommands(), new ChosenSteps());
        run.Records.Open(new(JobNames.Restart, "id", first.Name, "{}"));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => RestartJob.RunAsync(run, TestContext.Current.CancellationToken));

        Assert.StartsWith($"{older.Name} still runs 0.11.0,", refusal.Message);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public async Task Upgrade_backs_up_first_and_tolerates_only_a_failing_repository(bool isOpen, bool isRepository)
    {
        await using var site = new ScriptedHsms();
        var hsm = site.Add();
        var progress = new FailingBackup(isRepository ? Problem.BackupNotStored : Problem.Unavailable);
        var run = new JobRun(site.Layout, site.Cluster, new RecordedHsmCommands(), progress);
        if (isOpen)
        {
            hsm.Report = hsm.Report with { Version = "0.11.0" };
            run.Records.Open(new(JobNames.Restart, "id", hsm.Name, "{}"));
        }

        var cancel = TestContext.Current.CancellationToken;
        var failure = await Record.ExceptionAsync(() => RestartJob.RunAsync(run, cancel));

        Assert.Equal(isRepository ? null : FailingBackup.Cause, failure?.Message);
        Assert.Equal(isRepository, progress.Printed.Split('\n')[0] == $"Warning: {FailingBackup.Cause}");
        Assert.Equal(isRepository, site.Stored.Find(Job.Kind, JobNames.Restart) is { IsDone: true });
    }

    [Fact]
    public void Version_is_new_only_while_all_machines_serve_with_an_earlier_one()
    {
        var earlier = MembersWith("0.11.0", "0.11.0");

        Assert.True(RestartJob.DoAllServeOlderVersion(earlier));
        Assert.False(RestartJob.DoAllServeOlderVersion([earlier[0], earlier[1] with { Serves = false }]));
        Assert.False(RestartJob.DoAllServeOlderVersion(MembersWith("0.11.0", InstalledPrograms.Version)));
    }

    private static JobMember[] MembersWith(string a, string b) => [MemberWith("a", a), MemberWith("b", b)];

    private static JobMember MemberWith(string name, string version) =>
        new(name, name, false, new("", name, "id")) { Version = Version.TryParse(version, out var parsed) ? parsed : null };
}
