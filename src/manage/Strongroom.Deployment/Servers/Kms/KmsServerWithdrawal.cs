using Strongroom.Client;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Wire;

namespace Strongroom.Deployment.Servers.Kms;

/// <summary>
/// The work of <c>strongroom kms server delete</c>. It does not wait for the new metadata key, because that needs all
/// HSMs, and the withdrawn server's machine may be down.
/// </summary>
/// <param name="admin">A client that is logged in as an admin of the KMS's cluster.</param>
/// <param name="approve">Runs a change with the approvals that the cluster's quorum requires.</param>
public sealed class KmsServerWithdrawal(Layout layout, HsmClient admin, Func<ApprovedChange, Func<Task>, Task> approve, IProgress<ProgressReport> progress)
{
    public async Task RunAsync(string server, CancellationToken cancel)
    {
        var epochBefore = 0UL;
        await approve(new(ApprovedOperation.WithdrawKmsServer, server), async () =>
        {
            epochBefore = await ReadWantedEpochAsync(cancel);
            await admin.WithdrawKmsServerAsync(server, cancel);
        });
        progress.Done($"{server} may no longer use keys");
        if (new KmsFiles(layout).Read() is { } localKms && localKms.Server == server)
        {
            progress.Line("This is the server of this machine. To enrol it again with a new identity:");
            progress.Command(OwnCommand.In(layout, "kms enable", "--cluster", localKms.Cluster));
        }

        if (await ReadWantedEpochAsync(cancel) > epochBefore)
        {
            progress.Line("The other servers replace the key of the KMS's records as soon as all HSMs serve.");
            return;
        }

        progress.Line("The withdrawn server still knows the key of the KMS's records. To replace that key, run this on a machine with an enrolled server:");
        progress.Command(OwnCommand.In(layout, "kms rotate"));
    }

    // Returns the epoch of the newest metadata key that the HSMs have requested.
    private async Task<ulong> ReadWantedEpochAsync(CancellationToken cancel) =>
        (await admin.CallAsync<GetKmsRotationRequest, GetKmsRotationReply>(new(), cancel)).Wanted;
}
