using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Wire;

namespace Strongroom.Deployment.Machines.Removing;

/// <summary>Withdraws the KMS servers of machines that are gone, and replaces the keys that these servers knew.</summary>
internal sealed class KmsKeyChange(Layout layout, DeployedCluster cluster, IProgress<ProgressReport> progress, TimeProvider time)
{
    private static readonly TimeSpan MaxStandstill = TimeSpan.FromMinutes(2);

    /// <summary>Withdraws these KMS servers, except this machine's.</summary>
    /// <returns>The epoch of the new metadata key. Null if no server was withdrawn.</returns>
    public async Task<ulong?> WithdrawAsync(IEnumerable<string?> servers, WireAdminWord[] credentials, CancellationToken cancel)
    {
        var clusters = new ClusterControl(layout);
        ulong? epoch = null;
        await using var control = new ControlClient(clusters.ControlSocket(await clusters.ServingHsmAsync(cluster, except: null, cancel)));
        var ownServer = new KmsFiles(layout).Read()?.Server ?? "";
        foreach (var server in servers.OfType<string>().Except([ownServer]))
        {
            epoch = await control.ChangeKmsServerAsync(server, publicKey: default, credentials, cancel);
        }

        return epoch;
    }

    /// <summary>Withdraws the servers, waits for the KMS's new metadata key, and ends all sessions.</summary>
    /// <remarks>The last two steps run only if a server was withdrawn and this machine has a KMS server.</remarks>
    public async Task RunAsync(IEnumerable<string?> servers, WireAdminWord[] credentials, CancellationToken cancel)
    {
        if (await WithdrawAsync(servers, credentials, cancel) is not { } epoch)
        {
            return;
        }

        if (new KmsFiles(layout).Read() is null)
        {
            progress.Warning("The KMS replaces its metadata key by itself. After that, run `strongroom iam session revoke` on a machine with a KMS server.");
            return;
        }

        var kms = new KmsMaintenance(layout, time);
        var stallTimer = new PollTimer(MaxStandstill, time);
        int? leftBefore = null;
        var rotation = (await kms.ReadAsync(cancel)).Rotation;
        while (rotation.Epoch < epoch || rotation.Left > 0)
        {
            if (rotation.Left != leftBefore)
            {
                leftBefore = rotation.Left;
                stallTimer = new(MaxStandstill, time);
            }

            if (stallTimer.IsOver)
            {
                throw new RefusalException(
                    "The KMS has not replaced its metadata key yet. All HSMs must serve for that. Repeat the command when this shows that they do:",
                    OwnCommand.In(layout, "status")
                );
            }

            await stallTimer.PauseAsync(cancel);
            rotation = (await kms.ReadAsync(cancel)).Rotation;
        }

        // End the sessions last. This stores a new session key, which the old metadata key must not be able to decrypt.
        new EndpointFiles(layout).Identities.EndSessions();
        progress.Done("the KMS has a new metadata key and a new key for temporary credentials");
    }
}
