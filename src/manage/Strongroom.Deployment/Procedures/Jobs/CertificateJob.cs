using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Clients.Approving;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Setup.Ceremony;
using static Strongroom.Deployment.Procedures.ProcedureStep;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>The job of <c>strongroom certificate renew</c>: new certificates for the HSMs, the cluster and the endpoints.</summary>
public sealed class CertificateJob(JobRun run, bool withCluster)
{
    private const string TheCluster = "the cluster";

    // The group of HSMs whose turn it is. RunAsync sets it before it asks for approvals.
    private RenewalRequest _request = new([], withCluster);

    /// <summary>Issues the certificates on this machine, for admins who approve with passwords or a file.</summary>
    public async Task<string> AnswerAsync(CeremonyRoots roots, CustomerAuthority customer, byte[] passphrase, CancellationToken cancel)
    {
        var question = await ReadQuestionAsync(cancel);
        var (_, key) = await new ClusterControl(run.Layout).RefreshTrustAsync(run.Cluster, cancel);
        return _request.Answer(question, key, roots, customer, passphrase, DateTimeOffset.UtcNow);
    }

    // Builds the question of the approval request from the certificates that must be renewed.
    private async Task<string> ReadQuestionAsync(CancellationToken cancel)
    {
        var records = run.Records.Read();
        string[] clusterCertificate = withCluster ? [(await new ClusterControl(run.Layout).GetCertificatesAsync(run.Cluster, cancel)).ClusterCertificate] : [];
        return RenewalRequest.BuildQuestion([.. _request.Hsms.Select(CertificateOf), .. clusterCertificate]);

        string CertificateOf(string hsm) =>
            FindCertificate(hsm, records)
            ?? throw new RefusalException($"{hsm} has not published its certificate yet.", "Start and unseal its machine, and repeat the command.");
    }

    private string? FindCertificate(string hsm, RecordSet records) =>
        Array.Find(run.Records.OwnHsms, record => record.Hsm == hsm) is { } ownHsm
            ? new HsmClusterFiles(run.Layout, ownHsm.Id).ReadIdentity()
            : JobRecords.Find(records, HsmIdentity.Kind, hsm)?.Certificate;

    /// <exception cref="RefusalException">Admins must still approve it.</exception>
    public async Task RunAsync(CancellationToken cancel)
    {
        List<string> unchanged = [];
        foreach (var group in await ListRemainingGroupsAsync(cancel))
        {
            _request = group;
            var job = await run.RunAsync(JobNames.Certificates, () => ReadApprovedAsync(cancel), open => _request.IsFor(open.ParseArguments()), cancel);
            unchanged.AddRange(await ListUnchangedAsync(job.ParseArguments(), cancel));
        }

        foreach (var owner in unchanged.Distinct())
        {
            run.Progress.Warning($"The certificate of {owner} was not replaced, because it ends later than the new one.");
        }

        var hsms = unchanged.TrueForAll(owner => owner == TheCluster) ? "the HSMs" : "any other HSMs";
        var andCluster = withCluster && !unchanged.Contains(TheCluster) ? $", {TheCluster}" : "";
        var renewed = $"{hsms} of {run.Cluster.Cluster}{andCluster}";
        run.Progress.Done($"{renewed} and the endpoints with the built-in CA have new certificates");
        if (new EndpointFiles(run.Layout) is { Exist: true, HasInstalledCertificate: true })
        {
            var install = OwnCommand.In(run.Layout, "endpoint certificate install");
            run.Progress.Warning($"Your own CA has signed the endpoint's certificate, so it is not renewed. Renew it on each machine: {install}");
        }

        run.Progress.Line("Clients without a bundle need the CAs' new certificates before the old ones expire: docs/operate/certificates.md");
    }

    // Returns the HSMs, and perhaps the cluster, whose certificates were not replaced.
    // An HSM keeps its present certificate if that expires later than the offered one.
    private async Task<List<string>> ListUnchangedAsync(JsonNode arguments, CancellationToken cancel)
    {
        var records = run.Records.Read();
        string? OfferedTo(string hsm) => (string?)arguments["identities"]?[hsm]?[0];
        bool IsKept(string hsm) => OfferedTo(hsm) is { } offered && EndsLater(FindCertificate(hsm, records), offered);
        List<string> unchanged = [.. _request.Hsms.Where(IsKept)];
        if ((string?)arguments["cluster"] is { } offeredToCluster)
        {
            var present = await new ClusterControl(run.Layout).GetCertificatesAsync(run.Cluster, cancel);
            if (EndsLater(present.ClusterCertificate, offeredToCluster))
            {
                unchanged.Add(TheCluster);
            }
        }

        return unchanged;
    }

    private static bool EndsLater(string? presentPem, string offeredPem)
    {
        using var present = presentPem is null ? null : X509Certificate2.CreateFromPem(presentPem);
        using var offered = X509Certificate2.CreateFromPem(offeredPem);
        return present?.NotAfter > offered.NotAfter;
    }

    // Certificates are renewed in groups, one after the other. A repeated command continues with the group that has an
    // open job or approval request. If no group has one, the command begins with the first, which does no harm.
    private async Task<RenewalRequest[]> ListRemainingGroupsAsync(CancellationToken cancel)
    {
        var openJob = run.FindOpen(JobNames.Certificates)?.ParseArguments();
        var groups = RenewalRequest.ForGroups(run.Records.ListMembers().Select(member => member.Hsm), withCluster);
        var requests = new PendingRequests(run.Layout, run.Cluster);
        for (var index = 1; index < groups.Length; index++)
        {
            var hasBegun = openJob is null ? await requests.FindAsync(groups[index].OperationText, cancel) is not null : groups[index].IsFor(openJob);
            if (hasBegun)
            {
                return groups[index..];
            }
        }

        return groups;
    }

    private async Task<JsonNode> ReadApprovedAsync(CancellationToken cancel)
    {
        var requests = new PendingRequests(run.Layout, run.Cluster);
        var question = await ReadQuestionAsync(cancel);
        var approved = await requests.AwaitAsync(_request.OperationText, waits: false, run.Progress, TimeProvider.System, cancel, question);
        return _request.ToArguments(question, approved.Answer);
    }

    /// <summary>Warns if later groups remain, because <c>job resume</c> finishes only the open group.</summary>
    internal static Task CloseAsync(JobRun resumed, Job job)
    {
        var arguments = job.ParseArguments();
        var hsms = resumed.Records.ListMembers().Select(member => member.Hsm);
        var groups = RenewalRequest.ForGroups(hsms, (bool?)arguments["with_cluster"] == true);
        if (groups.Length > 1 && !groups[^1].IsFor(arguments))
        {
            var renew = OwnCommand.In(resumed.Layout, "certificate renew");
            resumed.Progress.Warning($"This job has renewed only one group of HSMs. For the others, repeat with the same options: {renew}");
        }

        return Task.CompletedTask;
    }

    internal static ProcedureStep[] ListInstallSteps(JobTurn turn) =>
        [
            Change("install the HSM's certificates", turn.RunInHsmAsync),
            Ensure("give this machine's clients the CA", cancel => SaveAuthoritiesAsync(turn, turn.Job.ParseArguments(), cancel)),
            Ensure("renew the endpoint's certificate", cancel => RenewEndpointAsync(turn.Layout, cancel)),
        ];

    private static async Task SaveAuthoritiesAsync(JobTurn turn, JsonNode arguments, CancellationToken cancel)
    {
        // Save the root certificates only if the HSM has checked them. It has if the job renews both its certificates.
        var isInJob = arguments["hsms"]!.AsArray().Any(named => (string?)named == turn.Hsm.Hsm);
        if (isInJob && arguments["identities"]?[turn.Hsm.Hsm] is JsonArray { Count: 2 })
        {
            string Pem(RootKind kind) => (string)arguments[kind == RootKind.Owner ? "owner_root" : "manufacturer_root"]!;
            CeremonyRoots.WriteCertificates(turn.Layout.Hsm(turn.Hsm.Id), Pem);
        }

        await ClientFiles.FollowAuthorityAsync(turn.Layout, turn.Cluster, cancel);
    }

    // Skips a certificate from another CA, because the operator renews that.
    private static async Task RenewEndpointAsync(Layout layout, CancellationToken cancel)
    {
        if (new EndpointFiles(layout) is { Exist: true, HasInstalledCertificate: false })
        {
            new EndpointSetup(layout, TimeProvider.System).Certify(names: null);
            await new SupervisorControl(layout).ReloadAsync(cancel);
        }
    }
}
