using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Removing;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Metrics;
using Strongroom.Wire;

namespace Strongroom.Deployment.Backups.Restore;

/// <summary>
/// Withdraws the KMS servers that a restored backup lists for other machines. If that fails, the restore still
/// succeeds: it prints the commands, and <c>status</c> reports each server. Applications keep their temporary
/// credentials, because a restore is not evidence of a theft.
/// </summary>
internal sealed class LostKmsServers(Layout layout, DeployedCluster cluster, IProgress<ProgressReport> progress, TimeProvider time)
{
    private readonly LostKmsServersFile _file = new(layout, cluster.Id);

    /// <summary>Whether a restore has left servers that were neither withdrawn nor printed yet.</summary>
    public bool ArePending => _file.Exists;

    /// <summary>Records the backup's servers. Call it right after an acceptance, before others can enrol.</summary>
    public async Task RecordAsync(CancellationToken cancel)
    {
        if (ArePending && _file.Read() is [])
        {
            var serverNames = (await ReadReportAsync(cancel)).KmsLagSeconds.Keys;
            _file.Write(serverNames);
        }
    }

    /// <summary>Withdraws the servers, or prints the commands that do so. The deployment's KMS must serve.</summary>
    /// <param name="askAdmins">Returns the admins' passwords. Null if the command must not ask for them.</param>
    public async Task WithdrawAsync(Func<WireAdminWord[]>? askAdmins, CancellationToken cancel)
    {
        var report = await ReadReportAsync(cancel);
        var kms = new KmsFiles(layout).Require();
        var otherServers = report.KmsLagSeconds.Keys.Where(server => server != kms.Server && !IsOnKnownMachine(server));

        // Without the backup's list of servers, a lost server can't be told from a new one. A person must then decide.
        var serversInBackup = _file.Read();
        var areNamesRecorded = serversInBackup.Length > 0;
        var lost = areNamesRecorded ? otherServers.Intersect(serversInBackup) : otherServers;
        var remaining = new Queue<string>(lost.Order(StringComparer.Ordinal));

        // With an etcd that Strongroom does not run, servers on other machines may have survived the HSMs.
        var mayHaveSurvived = kms.IsShared && cluster.Member is null;
        if (askAdmins is not null && areNamesRecorded && !mayHaveSurvived && !report.Approvals.RefusesPasswords)
        {
            await WithdrawEachAsync(remaining, askAdmins, cancel); // Takes the withdrawn servers out of the queue.
        }

        if (remaining.Count > 0)
        {
            progress.Line("These KMS servers can still use all KMS keys. Withdraw each one that is lost:");
        }

        foreach (var server in remaining)
        {
            progress.Command(OwnCommand.In(layout, "kms server delete", "--cluster", cluster.Cluster, server));
        }

        progress.Line("This KMS server has the identity from the backup. If the old machine was stolen, replace it:");
        progress.Command(OwnCommand.In(layout, "kms rotate"));
        _file.Delete();
    }

    private bool IsOnKnownMachine(string server) =>
        cluster.Member is not null && new MachineList(layout, cluster).Known.Any(known => known.KmsServer == server);

    private async Task<ModuleReport> ReadReportAsync(CancellationToken cancel)
    {
        var clusters = new ClusterControl(layout);
        var hsm = await clusters.ServingHsmAsync(cluster, except: null, cancel);
        return (await clusters.ReportAsync(hsm, cancel)).Module;
    }

    // Stops at the first failure, which leaves the other servers in the queue.
    private async Task WithdrawEachAsync(Queue<string> servers, Func<WireAdminWord[]> ask, CancellationToken cancel)
    {
        var keyChange = new KmsKeyChange(layout, cluster, progress, time);
        try
        {
            while (servers.Count > 0)
            {
                // A second factor has signed only the store's acceptance. Here it would count as a wrong password.
                var passwords = Array.ConvertAll(ask(), credential => credential with { Signature = null });
                var server = servers.Peek();
                await keyChange.WithdrawAsync([server], passwords, cancel);
                servers.Dequeue();
                progress.Done($"the lost KMS server {server} may no longer use keys");
            }
        }
        catch (Exception failed) when (failed is HsmRefusedException or HsmUnreachableException or RefusalException)
        {
            progress.Warning($"The lost KMS server {servers.Peek()} was not withdrawn: {failed.Message}");
        }
    }
}
