using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;

namespace Strongroom.AdminCli.Status;

/// <summary>
/// One HSM in <c>strongroom status --json</c>. It has the values of <see cref="HsmStatus"/>, and two more: <paramref name="Remedy"/> is the command that helps
/// if the HSM does not serve. <paramref name="CommitsBehind"/> comes from <see cref="DeploymentStatus.CountCommitsBehind"/>.
/// </summary>
internal sealed record PrintedHsm(
    string Hsm,
    string Cluster,
    string State,
    string Cause,
    string Remedy,
    string RootOfTrust,
    string Address,
    int Pid,
    int Starts,
    ulong? Epoch,
    ulong? Sequence,
    ulong? CommitsBehind,
    ulong? UptimeSeconds,
    IReadOnlyDictionary<string, ulong> Counters,
    bool IsServing,
    string? Version
)
{
    public static PrintedHsm Of(DeploymentStatus status, HsmStatus hsm) =>
        new(
            hsm.Hsm,
            hsm.Cluster,
            hsm.State.ToText(),
            hsm.Cause,
            NextCommand.For(status.Directory, hsm),
            hsm.RootOfTrust,
            hsm.Address,
            hsm.Pid,
            hsm.Starts,
            IfAnswered(hsm, hsm.Epoch),
            IfAnswered(hsm, hsm.Sequence),
            status.CountCommitsBehind(hsm),
            IfAnswered(hsm, hsm.UptimeSeconds),
            hsm.Report.Counters,
            hsm.IsServing,
            hsm.Report.Version
        );

    private static ulong? IfAnswered(HsmStatus hsm, ulong value) => hsm.Report.Version is null ? null : value;
}
