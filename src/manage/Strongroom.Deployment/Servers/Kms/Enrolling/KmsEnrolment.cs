using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.Endpoint.Certifying;

namespace Strongroom.Deployment.Servers.Kms.Enrolling;

/// <summary>Enrols this deployment's KMS server in a cluster.</summary>
/// <param name="login">Logs in as an admin of the cluster. It is called after the checks that need no password.</param>
/// <param name="approve">Runs the enrolment of the named server, with the approvals that the cluster's quorum requires.</param>
public sealed class KmsEnrolment(
    Layout layout,
    Func<Task<HsmClient>> login,
    Func<HsmClient, ApprovedChange, Func<Task>, Task> approve,
    IProgress<ProgressReport> progress,
    TimeProvider time
)
{
    private static readonly TimeSpan JoinWithin = TimeSpan.FromSeconds(30);

    private readonly KmsFiles _files = new(layout);

    /// <summary>Creates the KMS. If it exists and its server was withdrawn, enrols the server with a new identity.</summary>
    public async Task RunAsync(string? clusterId, CancellationToken cancel)
    {
        if (_files.Read() is { } existing)
        {
            await ReplaceIdentityAsync(clusterId, existing, cancel);

            // Wait without the KMS's lock, because the server needs it if a scheduled rotation is due.
            await KmsReturn.AwaitAsync(layout, approve: null, progress, time, cancel);
            return;
        }

        if (!new EndpointFiles(layout).Exist)
        {
            throw EndpointFiles.NoEndpointRefusal(layout);
        }

        var cluster = new ClusterControl(layout).Find(clusterId);
        await using var admin = await login();
        var name = await _files.ChooseServerNameAsync(cluster, admin, cancel);
        if (new ClusterStore(layout, cluster).IsEtcd)
        {
            new EndpointSetup(layout, time).MarkAwaitsCertificate();
        }

        await approve(admin, _files.EnrolmentAs(name), () => _files.CreateAsync(cluster, admin, cancel));
        var created = _files.Read()!;
        await new SupervisorControl(layout, time).StartAsync(cancel);
        progress.Done($"the KMS makes its keys in {created.Cluster}, whose admins know it as {created.Server}");
        if (created.IsShared)
        {
            await AwaitSharedRecordsAsync(cancel);
        }

        progress.Line("Next:");
        progress.Command($". {ShellWord.Quote(layout.EnvironmentFile)}");
        progress.Command("aws kms create-key");
    }

    private async Task ReplaceIdentityAsync(string? clusterId, KmsRecord kms, CancellationToken cancel)
    {
        var cluster = new ClusterControl(layout).Find(clusterId ?? kms.Cluster);
        if (cluster.Cluster != kms.Cluster)
        {
            throw new RefusalException(DescribeExistingKms(kms));
        }

        await using var admin = await login();
        ApprovedChange enrolment;
        using (_files.TakeLock())
        {
            await RequireWithdrawnAsync(admin, kms, cancel);
            enrolment = _files.EnrolmentAs(await _files.ChooseServerNameAsync(cluster, admin, cancel));
        }

        await approve(admin, enrolment, async () =>
        {
            using var heldLock = _files.TakeLock();
            await RequireWithdrawnAsync(admin, kms, cancel);
            await _files.ReplaceIdentityAsync(cluster, admin, cancel);
        });
        progress.Line($"The admins of {kms.Cluster} now know this server as {enrolment.Target}.");
        var enrolled = await admin.ListKmsServersAsync(cancel);
        var others = enrolled.Select(server => server.Name).Except([enrolment.Target]).ToArray();
        if (others is not [])
        {
            progress.Line($"Also enrolled: {string.Join(", ", others)}. If one of these is an earlier identity of this server, withdraw it.");
        }
    }

    private async Task RequireWithdrawnAsync(HsmClient admin, KmsRecord kms, CancellationToken cancel)
    {
        var enrolled = await admin.ListKmsServersAsync(cancel);
        if (_files.IsServerEnrolledIn(enrolled))
        {
            throw new RefusalException($"{DescribeExistingKms(kms)} To give its server a new identity, run:", OwnCommand.In(layout, "kms rotate"));
        }

        if (enrolled.Count == 0 && (await admin.ListTokenEpochsAsync(cancel)).Count == 0)
        {
            throw new RefusalException(
                $"The store of {kms.Cluster} is from before this KMS was created. It lacks the secret that opens the KMS's records.",
                $"Put a newer store back, or restore a newer backup. To give up all KMS keys instead, move {_files.Folder} away and repeat this command."
            );
        }
    }

    private string DescribeExistingKms(KmsRecord kms) => $"{layout.Root} already has a KMS; its keys are made in {kms.Cluster}.";

    // Waits until this server has received the accounts and the CA of the other servers, because DIR/env and the endpoint's certificate change then.
    private async Task AwaitSharedRecordsAsync(CancellationToken cancel)
    {
        var poll = new PollTimer(JoinWithin, time);
        if (!await poll.WaitUntilAsync(() => new EndpointFiles(layout).Read() is not { AwaitsCertificate: true }, cancel))
        {
            progress.Warning("The KMS does not serve yet. Before you use it, wait until `strongroom status` shows that it does.");
            return;
        }

        new EndpointSetup(layout, time).SyncWithRecords();
        await new SupervisorControl(layout, time).StartAsync(cancel);
        progress.Line("Accounts, users, services and the endpoints' CA and names are those of all servers of this KMS.");
    }
}
