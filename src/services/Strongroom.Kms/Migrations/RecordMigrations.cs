using Strongroom.Kms.Machines;

namespace Strongroom.Kms.Migrations;

/// <summary>
/// Moves the KMS's records to their current form, each time that a server opens them. A step can be interrupted, repeated, and run by two servers at once.
/// It finds out from the records in memory whether it has work.
/// </summary>
internal static class RecordMigrations
{
    public static Step[] Steps { get; } = [new(1, "split the identities of release 0.1 into records", SharedIdentities.SplitAsync)];

    public sealed record Step(int Number, string Summary, Func<RecordStore, EnrolledServers, CancellationToken, Task> RunAsync)
    {
        /// <summary>The first release that reads what the step writes. Null if <see cref="ServerVersion.Oldest"/> does.</summary>
        public Version? ReadSince { get; init; }
    }

    /// <summary>Runs the steps in order, and stops at the first one whose result an enrolled server could not read.</summary>
    public static async Task RunAsync(Step[] steps, RecordStore store, EnrolledServers servers, CancellationToken cancel)
    {
        foreach (var step in steps.TakeWhile(step => step.ReadSince is null || servers.AllRun(step.ReadSince)))
        {
            await step.RunAsync(store, servers, cancel);
        }
    }
}
