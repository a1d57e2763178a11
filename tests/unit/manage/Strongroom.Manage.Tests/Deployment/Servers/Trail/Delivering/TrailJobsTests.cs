using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Servers.Trail.Delivering;
using Strongroom.Manage.Tests.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Delivering;

public sealed class TrailJobsTests
{
    private readonly TrailJobs _jobs = new(NullLogger.Instance);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Failure_is_reported_until_the_same_job_succeeds()
    {
        await _jobs.TryAsync("b", _ => throw new IOException("full"), Cancel);
        await _jobs.TryAsync("a", _ => throw new InvalidDataException("damaged"), Cancel);
        Assert.Equal(["a fails: damaged", "b fails: full"], _jobs.Failures.Select(failure => failure.Text));

        await _jobs.TryAsync("a", _ => Task.CompletedTask, Cancel);

        Assert.Equal((false, true), (_jobs.IsFailing("a"), _jobs.IsFailing("b")));
    }

    [Theory]
    [InlineData("a:full a:full", "a:full")]
    [InlineData("a:full a:damaged a:damaged a:full", "a:full a:damaged a:full")]
    [InlineData("a:full b:full a:full", "a:full b:full")]
    [InlineData("a:full a:ok a:full", "a:full a:full")]
    public async Task Failure_is_logged_unless_it_repeats_the_last_result_of_its_job(string results, string logged)
    {
        var log = new LoggedLines();
        var jobs = new TrailJobs(log);

        foreach (var result in results.Split(' ').Select(word => word.Split(':')))
        {
            var (job, cause) = (result[0], result[1]);
            await jobs.TryAsync(job, _ => cause == "ok" ? Task.CompletedTask : throw new IOException(cause), Cancel);
        }

        Assert.Equal(logged.Split(' '), log.Lines.Select(line => line.Replace(" fails, and is tried again: ", ":", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Stop_is_not_a_failure_but_a_defect_is_thrown()
    {
        await _jobs.TryAsync("a", Task.FromCanceled, new CancellationToken(canceled: true));

        Assert.Empty(_jobs.Failures);
        await Assert.ThrowsAsync<KeyNotFoundException>(() => _jobs.TryAsync("a", _ => throw new KeyNotFoundException(), Cancel));
    }

    [Theory]
    [InlineData(typeof(UnauthorizedAccessException))]
    [InlineData(typeof(System.Text.Json.JsonException))]
    [InlineData(typeof(InvalidOperationException))]
    [InlineData(typeof(ArgumentException))]
    [InlineData(typeof(FormatException))]
    public async Task Newest_failure_of_a_job_is_its_finding(Type type)
    {
        var failure = (Exception)Activator.CreateInstance(type)!;
        await _jobs.TryAsync("a", _ => throw new RefusalException("earlier"), Cancel);

        await _jobs.TryAsync("a", _ => throw failure, Cancel);

        Assert.Equal(new ReportedFinding(FindingKind.TrailJobFailing.Code, "a", $"a fails: {failure.Message}"), Assert.Single(_jobs.Failures));
    }

    [Fact]
    public async Task Timeout_of_a_step_is_not_taken_for_a_stop() =>
        await Assert.ThrowsAsync<OperationCanceledException>(() => _jobs.TryAsync("a", _ => throw new OperationCanceledException(), Cancel));
}
