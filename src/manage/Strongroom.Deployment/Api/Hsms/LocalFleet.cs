using System.Collections.Concurrent;
using System.Net;
using Strongroom.Client;
using Strongroom.Deployment.Api.Records;
using Strongroom.Deployment.Ceremony;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Supervision;
using Strongroom.Wire;

namespace Strongroom.Deployment.Api.Hsms;

/// <summary>The HSMs of this machine, which DIR's supervisor runs. Their root of trust is a file, because nobody is there to type a passphrase.</summary>
internal sealed partial class LocalFleet(Layout layout) : IHsmFleet
{
    private const string RootOfTrust = "file";
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(3);

    private readonly ClusterControl _clusters = new(layout);
    private readonly HsmMembership _membership = new(layout);

    // The certificates that were last read. While an HSM writes a backup, it does not answer requests for certificates.
    private readonly ConcurrentDictionary<string, GetCertificatesReply> _certificates = new(StringComparer.Ordinal);

    public DeploymentRecord Read() => DeploymentFile.Read(layout);

    public async Task<ClusterSight> LookAsync(string cluster, CancellationToken cancel) =>
        new([.. await Task.WhenAll(Hsms(cluster).Select(hsm => LookAsync(hsm, cancel))), .. await LookElsewhereAsync(cluster, cancel)]);

    public async Task<GetCertificatesReply?> ReadCertificatesAsync(string cluster, ClusterSight sight, CancellationToken cancel)
    {
        if (sight.Hsms.FirstOrDefault(hsm => !hsm.IsForeign && hsm.State is HsmState.Uninitialized or HsmState.Initialized or HsmState.Active) is { } telling)
        {
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            deadline.CancelAfter(AnswerWithin);
            try
            {
                await using var control = Control(telling.Hsm);
                return _certificates[cluster] = await control.GetCertificatesAsync(deadline.Token);
            }
            catch (Exception busy)
                when (busy is HsmUnreachableException or HsmRefusedException || (busy is OperationCanceledException && !cancel.IsCancellationRequested)) { }
        }

        return sight.Hsms.Length > 0 && _certificates.TryGetValue(cluster, out var last) ? last : null;
    }

    public async Task CheckNewAsync(ClusterEntry cluster, string zone, IPAddress? address, CancellationToken cancel)
    {
        var hsms = Hsms(cluster.Cluster);
        if (hsms.FirstOrDefault(hsm => hsm.RootOfTrust != RootOfTrust) is { } other)
        {
            throw new DeploymentException(
                $"{other.Hsm} is unsealed by a {other.RootOfTrust}, which the API can't ask for. Add HSMs to this cluster with the command: strongroom hsm add."
            );
        }

        var roots = new CeremonyRoots(Ceremony(hsms));
        if (!roots.Exist && Read().Hsms.Length > 0)
        {
            throw new DeploymentException(
                "The roots that certify HSMs are not on this machine. Create the HSM with the command strongroom, option --ceremony."
            );
        }

        if (roots.AreEncrypted)
        {
            throw new DeploymentException(
                "The roots that certify HSMs need a passphrase, which the API can't ask for. Create the HSM with the command strongroom."
            );
        }

        if (address is not null && IsInEtcd(cluster) && _pool.Choose("", cluster.Cluster, zone) is { } host)
        {
            throw new DeploymentException($"Zone {zone} has its HSM on {host.Address}; leave IpAddress out.");
        }

        if (address is not null)
        {
            HsmAddress.Check(address, Read().Hsms.Select(known => known.Address).ToHashSet());
        }

        if (hsms.Length > 0)
        {
            await RequireAutoJoinAsync(cluster, "strongroom hsm add --as admin", cancel);
        }
    }

    public Task CheckRemovalAsync(ClusterEntry cluster, string hsm, bool isLast, CancellationToken cancel)
    {
        if (IsInEtcd(cluster) && Hsms(cluster.Cluster).All(known => known.Hsm != hsm) && _pool.HostOf(hsm) is null)
        {
            throw new DeploymentException(
                $"{hsm} was created on another machine, not by this API. Remove it with the command strongroom hsm remove --hsm {hsm}."
            );
        }

        if (IsInEtcd(cluster) && Hsms(cluster.Cluster) is [var only] && only.Hsm == hsm)
        {
            // Removing the last HSM on this machine would delete the cluster, but HSMs on other machines use it.
            throw new DeploymentException(
                $"{hsm} is the only HSM that {cluster.Cluster} has on this machine, and its records are in etcd, where HSMs of other machines can use them. Manage it with the command strongroom hsm.",
                Problem.LastHsm,
                cluster.Cluster
            );
        }

        if (isLast && new KmsFiles(layout).Read()?.Cluster == cluster.Cluster)
        {
            throw new DeploymentException(
                $"The KMS makes its keys in {cluster.Cluster}: without it, nothing that is encrypted under a KMS key can be read. To delete it anyway, use the command strongroom cluster delete.",
                Problem.LastHsm,
                cluster.Cluster
            );
        }

        return isLast ? Task.CompletedTask : RequireAutoJoinAsync(cluster, "strongroom hsm remove", cancel);
    }

    public async Task InitializeAsync(ClusterEntry cluster, string signedCert, string trustAnchor, CancellationToken cancel)
    {
        await _clusters.InitializeAsync(Deployed(cluster), signedCert, trustAnchor, cancel);
        await ClientFiles.WriteMissingAsync(layout, Deployed(cluster), cancel);
    }

    public async Task RemoveAsync(ClusterEntry cluster, string hsm, bool mayBeLast, CancellationToken cancel)
    {
        using var turn = await ChangeTurn.TakeAsync(layout, cancel);
        if (cluster.Stage != ClusterStage.New && Hsms(cluster.Cluster) is [var last] && last.Hsm == hsm)
        {
            // Since this deletion was requested, another HSM may have been removed, or a KMS may have been set up in this cluster.
            await CheckRemovalAsync(cluster, hsm, isLast: true, cancel);
            if (!mayBeLast)
            {
                throw new DeploymentException(
                    $"{hsm} is now the last HSM of {cluster.Cluster}, and was not deleted. To delete it anyway, call DeleteHsm again.",
                    Problem.LastHsm,
                    cluster.Cluster
                );
            }
        }

        await RemoveInTurnAsync(cluster, hsm, cancel);
    }

    public async Task DeleteAsync(ClusterEntry cluster, CancellationToken cancel)
    {
        using var turn = await ChangeTurn.TakeAsync(layout, cancel);
        if (Hsms(cluster.Cluster) is [var hsm, ..])
        {
            throw new DeploymentException(
                $"{cluster.Cluster} was not deleted, because it got the HSM {hsm.Hsm} after its deletion was requested.",
                Problem.LastHsm,
                cluster.Cluster
            );
        }

        await new ClusterDeletion(layout).RunAsync(Deployed(cluster), cancel);
    }

    private async Task RemoveInTurnAsync(ClusterEntry cluster, string hsm, CancellationToken cancel)
    {
        if (_pool.HostOf(hsm) is { } host)
        {
            await RemoveElsewhereAsync(host, cluster, hsm, cancel);
            return;
        }

        var hsms = Hsms(cluster.Cluster);
        var leaving = hsms.FirstOrDefault(known => known.Hsm == hsm);
        if (hsms.All(known => known.Hsm == hsm))
        {
            await EraseAsync(hsm, cancel);
            await _membership.ForgetAsync(Deployed(cluster), hsm, cancel);
            await new ClusterDeletion(layout).RunAsync(Deployed(cluster), cancel);
        }
        else if (leaving is null)
        {
            await _membership.ForgetAsync(Deployed(cluster), hsm, cancel); // after an interrupted removal, only its files are left
        }
        else
        {
            await _membership.RemoveAsync(Deployed(cluster), leaving, [], cancel);
        }
    }

    private DeployedCluster Deployed(ClusterEntry cluster) => Read().Clusters.FirstOrDefault(known => known.Cluster == cluster.Cluster) ?? cluster.ToDeployed();

    private bool IsInEtcd(ClusterEntry cluster) => new ClusterStore(layout, Deployed(cluster)).IsEtcd;

    private HsmRecord[] Hsms(string cluster) => [.. Read().Hsms.Where(hsm => hsm.Cluster == cluster)];

    private string Ceremony(HsmRecord[] hsms) => hsms.Select(hsm => hsm.Ceremony).FirstOrDefault(folder => folder is not null) ?? layout.Ceremony;

    private ControlClient Control(string hsm) => new(layout.ControlSocket(HsmId.Parse(hsm)));

    private async Task<HsmSight> LookAsync(HsmRecord hsm, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(AnswerWithin);
        try
        {
            var described = await _clusters.DescribeHsmAsync(hsm, deadline.Token);
            return new HsmSight(hsm.Hsm, hsm.Zone, hsm.Address, (HsmState)described.State, described.Cause);
        }
        catch (Exception silent) when (silent is HsmUnreachableException || (silent is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            return new HsmSight(hsm.Hsm, hsm.Zone, hsm.Address, null, "The HSM does not answer.");
        }
    }

    // The API has no admin's password, so it can't prove that an admin approves.
    private async Task RequireAutoJoinAsync(ClusterEntry cluster, string command, CancellationToken cancel)
    {
        await using var client = await _clusters.ConnectAsync(Deployed(cluster), cancel);
        if (!(await client.ListSettingsAsync(cancel)).Any(setting => setting is { Name: "auto-join", Value: "on" }))
        {
            throw new DeploymentException(
                $"The setting auto-join of {cluster.Cluster} is off, so an admin must approve changes of its HSMs. Use the command {command}, or switch the setting on: cloudhsm-cli cluster setting set --auto-join on."
            );
        }
    }

    private async Task EraseAsync(string hsm, CancellationToken cancel)
    {
        try
        {
            await using var control = Control(hsm);
            await control.EraseAsync(hsm, cancel);
        }
        catch (Exception gone) when (gone is HsmUnreachableException or HsmRefusedException)
        {
            // The HSM's files, which contain its keys, are deleted next.
        }
    }
}
