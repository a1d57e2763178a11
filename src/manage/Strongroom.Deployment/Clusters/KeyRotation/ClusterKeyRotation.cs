using System.Globalization;
using Strongroom.Client;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Wire;
using static Strongroom.Deployment.Procedures.ProcedureStep;

namespace Strongroom.Deployment.Clusters.KeyRotation;

/// <summary>
/// The procedure of <c>strongroom cluster key rotate</c>: replaces the key under which a cluster encrypts its records. The HSMs finish an interrupted rotation
/// by themselves. A repeated command begins another one, because the newest key may have leaked since.
/// </summary>
/// <param name="approve">Runs a change with the approvals that the cluster's quorum requires.</param>
public sealed class ClusterKeyRotation(
    Layout layout,
    string cluster,
    HsmClient admin,
    Func<ApprovedChange, Func<Task>, Task> approve,
    IProgress<ProgressReport> progress,
    TimeProvider time
)
{
    private static readonly TimeSpan MaxStandstill = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan HsmsConfirmWithin = TimeSpan.FromSeconds(5);

    public bool EndsLogins { get; init; }

    internal Procedure Procedure =>
        new(
            "cluster key rotate",
            [
                Change("begin a new epoch, with the admins' approvals", BeginAsync),
                Ensure("wait until all records have the new key", AwaitRecordsAsync),
                Ensure("wait until all HSMs have confirmed it", AwaitHsmsAsync),
            ]
        )
        {
            TakesLock = false,
        };

    /// <summary>Begins a rotation, and waits until all records are encrypted under the new key.</summary>
    /// <exception cref="RefusalException">The rotation makes no progress. It continues by itself when the cause is gone.</exception>
    public async Task RunAsync(CancellationToken cancel)
    {
        await new ProcedureRunner(layout, progress, time).RunAsync(Procedure, cancel);
        progress.Line(
            EndsLogins
                ? "All logins have ended. Restart programs that don't log in again by themselves."
                : "Login tickets of the old key end within 16 minutes. Programs that are in use renew theirs, and so can a thief who has forged one.\nIf the old key has leaked, repeat the command with --end-logins, and change all passwords."
        );
        progress.Note("Earlier backups still contain the keys of their time. After a theft, continue with docs/operate/incidents.md.");
    }

    /// <summary>Begins a new epoch. The HSMs do the rest in the background.</summary>
    public async Task BeginAsync(CancellationToken cancel)
    {
        var operation = EndsLogins ? ApprovedOperation.EndLogins : ApprovedOperation.RotateClusterKey;
        await approve(new ApprovedChange(operation, cluster), async () =>
        {
            var epoch = EndsLogins
                ? (await admin.CallAsync<EndLoginsRequest, EndLoginsReply>(new(), cancel)).Epoch
                : (await admin.CallAsync<RotateClusterKeyRequest, RotateClusterKeyReply>(new(), cancel)).Epoch;
            progress.Done($"epoch {epoch} has begun");
        });
    }

    /// <summary>Lets the HSMs rotate the key at an interval, without further approvals.</summary>
    /// <param name="days">The interval; null: never.</param>
    public async Task ScheduleAsync(int? days, CancellationToken cancel)
    {
        var interval = days ?? 0; // The protocol uses 0 for "never".
        await approve(new(ApprovedOperation.ScheduleClusterRotation, interval.ToString(CultureInfo.InvariantCulture)), () =>
            admin.CallAsync<ScheduleClusterRotationRequest, ScheduleClusterRotationReply>(new((ulong)interval), cancel)
        );
        var schedule = $"the HSMs replace the key of {cluster} every {Plural.Of(interval, "day")}";
        progress.Done(days is null ? $"{cluster} has no schedule for rotations" : schedule);
        ClusterKeyStatus.ReportNextRotation(cluster, (await ReadAsync(cancel)).Next, progress);
    }

    /// <summary>Reads the progress from one HSM.</summary>
    public Task<GetClusterRotationReply> ReadAsync(CancellationToken cancel) =>
        admin.CallAsync<GetClusterRotationRequest, GetClusterRotationReply>(new(), cancel);

    // Waits until the rotation is finished. Any progress restarts the timer, so only a standstill ends the wait early.
    private async Task AwaitRecordsAsync(CancellationToken cancel)
    {
        var shown = "";
        var poll = new PollTimer(MaxStandstill, time);
        while (true)
        {
            var status = await ReadAsync(cancel);
            if (status is { RecordsLeft: 0, WaitsForTokenEpoch: false })
            {
                return;
            }

            var recordsLeft = $"{Plural.Of(status.RecordsLeft, "record is", "records are")} left to encrypt";
            var remaining = status.RecordsLeft > 0 ? recordsLeft : "the KMS's new domain key has not reached every HSM";
            if (remaining != shown)
            {
                progress.Working(remaining);
                poll = new PollTimer(MaxStandstill, time);
                shown = remaining;
            }
            else if (poll.IsOver)
            {
                throw new RefusalException(
                    $"The rotation is not finished: {remaining}. It continues by itself when all HSMs serve and their disks have room. To check this, run:",
                    OwnCommand.In(layout, "status")
                );
            }

            await poll.PauseAsync(cancel);
        }
    }

    // Waits a limited time until the HSMs have confirmed the new key. KeptUntil is 0 until then.
    private async Task AwaitHsmsAsync(CancellationToken cancel)
    {
        var status = await ReadAsync(cancel);
        var poll = new PollTimer(HsmsConfirmWithin, time);
        while (status.KeptUntil == 0 && !poll.IsOver)
        {
            await poll.PauseAsync(cancel);
            status = await ReadAsync(cancel);
        }

        progress.Done($"all records of {cluster} are encrypted under the new cluster key");
        ClusterKeyStatus.ReportOldKeys(cluster, status.Lacking, status.KeptUntil, progress);
    }
}
