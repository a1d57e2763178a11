using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>A job that is not done.</summary>
/// <param name="WaitsFor">The machines that have not done their parts.</param>
/// <param name="Failure">The machine at which the job has stopped, and the cause. Empty if no part has failed.</param>
public sealed record OpenJob(string Name, string[] WaitsFor, string Failure)
{
    /// <exception cref="RefusalException">The cluster's records can't be read.</exception>
    public static OpenJob[] ReadAll(Layout layout, DeployedCluster cluster)
    {
        var jobs = new JobRecords(layout, cluster);
        var records = jobs.Read();
        return [.. JobRecords.ListOpenIn(records).Select(job => Describe(jobs.ProgressOf(job, records)))];
    }

    private static OpenJob Describe(JobProgress state)
    {
        string[] waitsFor = [.. state.Unfinished.Select(member => member.Title).Distinct()];
        var failure = state.Failed is { } failed ? $"{failed.Title}: {failed.Part.Cause}" : "";
        return new(state.Job.Name, waitsFor, Printable.Text(failure.ReplaceLineEndings(" ")));
    }
}
