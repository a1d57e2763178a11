using System.Text.Json.Nodes;
using Strongroom.Aws.Records;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>The steps of the machines in one kind of job.</summary>
/// <param name="Command">The command that opens it.</param>
/// <param name="Rounds">The steps of a member in each round. All members try a change in one round before any makes it in the next.</param>
internal sealed record JobKind(string Name, string Command, params Func<JobTurn, ProcedureStep[]>[] Rounds)
{
    public static JobKind[] All { get; } =
    [
        new(JobNames.Restart, "upgrade", RestartJob.ListRestartSteps),
        new(JobNames.Shares, "shares rotate", SharesJob.ListReplaceSteps)
        {
            UntilDone = "Keep the old shares until every HSM has changed.",
            CloseAsync = (run, _, cancel) => SharesJob.CloseAsync(run, cancel),
        },
        new(JobNames.Certificates, "certificate renew", CertificateJob.ListInstallSteps) { CloseAsync = (run, job, _) => CertificateJob.CloseAsync(run, job) },
        new(JobNames.Repository, "backup repository move", RepositoryJob.ListProbeSteps, RepositoryJob.ListMoveSteps)
        {
            UntilDone = "Once one machine uses the new repository, all follow it. Keep the former one until every machine has copied its backups.",
            CloseAsync = RepositoryJob.CloseAsync,
            ToUndo = arguments => ("backup repository move", ["FORMER-LOCATION", "--region", (string)arguments["region"]!]),
        },
        new(JobNames.Receiver, "audit receiver create", ReceiverJob.ListProbeSteps, ReceiverJob.ListAddSteps)
        {
            UntilDone = "An HSM sends nothing to the receiver before its part or its next start.",
            RequireCancellable = ReceiverJob.RequireCancellable,
        },
    ];

    /// <summary>A sentence for people who see the job unfinished; or empty.</summary>
    public string UntilDone { get; private init; } = "";

    /// <summary>The command that reverses the job. Only for a job that must be cancelled before that command can run.</summary>
    public Func<JsonNode, (string Command, string[] Words)>? ToUndo { get; private init; }

    /// <summary>Throws if the job's change would go on after a cancellation. It runs in the cancellation's transaction.</summary>
    public Action<JobRun, Job, RecordSet> RequireCancellable { get; private init; } = (_, _, _) => { };

    /// <summary>The last steps of the command that has waited for the job's end.</summary>
    public Func<JobRun, Job, CancellationToken, Task> CloseAsync { get; private init; } = (_, _, _) => Task.CompletedTask;

    /// <returns>Null for the job of a later release.</returns>
    public static JobKind? Find(string name) => Array.Find(All, kind => kind.Name == name);
}
