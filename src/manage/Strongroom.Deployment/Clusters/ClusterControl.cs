using System.Net;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Hsms;
using Strongroom.Metrics;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters;

/// <summary>
/// Creates, initializes, describes and backs up clusters. Every client of the control plane uses this class. It sends requests to HSMs over their control
/// sockets, on which keys can't be used. For a cluster's users, it connects to the same port as any application.
/// </summary>
public sealed class ClusterControl(Layout layout)
{
    private static readonly TimeSpan LocalHsmTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan FirstHsmHeadStart = TimeSpan.FromMilliseconds(500);

    /// <summary>If set, queries for an HSM's state wait for a busy HSM. Otherwise an HSM counts as unreachable when it misses one query.</summary>
    internal HsmLiveness? Liveness { get; init; }

    /// <summary>Finds the cluster with this <paramref name="id"/>, or the only cluster if there is no id.</summary>
    public DeployedCluster Find(string? id)
    {
        var clusters = DeploymentFile.Read(layout).Clusters;
        var named = id is null ? clusters : [.. clusters.Where(cluster => cluster.Cluster == ClusterId.Parse(id).Value)];
        return named switch
        {
            [var only] => only,
            [] when id is null => throw new RefusalException($"There is no cluster in {layout.Root}.", Problem.NoCluster),
            [] => throw new RefusalException($"There is no cluster {id} in {layout.Root}; it has: {ListIds()}."),
            _ => throw new RefusalException($"There are several clusters in {layout.Root}: {ListIds()}.", Problem.SeveralClusters),
        };

        string ListIds() => string.Join(", ", clusters.Select(cluster => cluster.Cluster));
    }

    public HsmRecord[] Hsms(DeployedCluster cluster) => [.. DeploymentFile.Read(layout).Hsms.Where(hsm => hsm.Cluster == cluster.Cluster)];

    /// <summary>Returns the default root of trust for a new HSM: the first one in the cluster that is not a file.</summary>
    /// <remarks>A file is used only if all HSMs use one. Otherwise it would undo the other HSMs' protection.</remarks>
    /// <returns>One of <see cref="RootsOfTrust.All"/>.</returns>
    public string RootOfTrust(DeployedCluster cluster) =>
        Hsms(cluster).Select(hsm => hsm.RootOfTrust).FirstOrDefault(root => root != RootsOfTrust.InFile) ?? RootsOfTrust.InFile;

    /// <summary>Returns a new cluster. strongroom.json lists it only after its first HSM was created.</summary>
    public static DeployedCluster New(string mode, TimeProvider time) => new(ClusterId.New().Value, mode, time.GetUtcNow());

    /// <summary>Creates the cluster on its first HSM, which must be running, blank and certified. This HSM generates the cluster's keys.</summary>
    /// <returns>The cluster with its activation code. Nobody can get this code again.</returns>
    public async Task<CreatedCluster> CreateClusterAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        var hsm = FirstHsm(cluster);
        await using var control = CreateControlClient(hsm);
        return new CreatedCluster(cluster.Cluster, hsm.Hsm, await control.CreateClusterAsync(cluster.Cluster, cluster.Mode, cancel));
    }

    /// <summary>Returns a new record for a restored cluster, or the one that an interrupted restore has left.</summary>
    public DeployedCluster Adopt(string id, string mode, TimeProvider time) =>
        DeploymentFile.Read(layout).Clusters.FirstOrDefault(cluster => cluster.Cluster == id) ?? new DeployedCluster(id, mode, time.GetUtcNow());

    /// <summary>Tells an HSM that refuses its store that the admins have decided to use this store anyway.</summary>
    public async Task<AcceptStoreReply> AcceptStoreAsync(HsmRecord hsm, WireAdminWord[] credentials, CancellationToken cancel, bool waivesFipsProvider = false)
    {
        await using var control = CreateControlClient(hsm);
        return await (waivesFipsProvider ? control.AcceptStoreAndWaiveAsync(credentials, cancel) : control.AcceptStoreAsync(credentials, cancel));
    }

    /// <summary>Has a serving HSM check the admins' approval of a KMS repair. Returns the proof for the KMS.</summary>
    public async Task<ReadOnlyMemory<byte>> ApproveRepairAsync(DeployedCluster cluster, string statement, WireAdminWord[] credentials, CancellationToken cancel)
    {
        await using var control = CreateControlClient(await ServingHsmAsync(cluster, except: null, cancel));
        return await control.ApproveRepairAsync(statement, credentials, cancel);
    }

    /// <summary>Returns the state and the position. For all other facts, use <see cref="ReportAsync"/>.</summary>
    public async Task<DescribeHsmReply> DescribeHsmAsync(HsmRecord hsm, CancellationToken cancel)
    {
        await using var control = CreateControlClient(hsm);
        return await (Liveness?.AskAsync(control.DescribeAsync, cancel) ?? control.DescribeAsync(cancel));
    }

    public async Task<HsmReport> ReportAsync(HsmRecord hsm, CancellationToken cancel)
    {
        await using var control = CreateControlClient(hsm);
        return await (Liveness?.AskAsync(limit => ReadReportAsync(control, limit), cancel) ?? ReadReportAsync(control, cancel));
    }

    /// <exception cref="HsmRefusedException">The HSM is too old, or so new that its report has another format.</exception>
    internal static async Task<HsmReport> ReadReportAsync(ControlClient control, CancellationToken cancel)
    {
        GetHsmReportReply reply;
        try
        {
            reply = await control.GetReportAsync(cancel);
        }
        catch (HsmRefusedException refused) when (refused.Rv == Ckr.FunctionNotSupported)
        {
            throw new HsmRefusedException(nameof(Function.GetHsmReport), refused.Rv, OldestVersion.Cause);
        }

        if (reply.Format != HsmReport.Format)
        {
            throw new HsmRefusedException(nameof(Function.GetHsmReport), Ckr.FunctionFailed, "it runs a later version. Use that version's programs");
        }

        return HsmReport.Parse(reply.Report.Span);
    }

    public async Task<GetCertificatesReply> GetCertificatesAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        await using var control = CreateControlClient(await ServingHsmAsync(cluster, except: null, cancel));
        return await control.GetCertificatesAsync(cancel);
    }

    /// <summary>Initializes the cluster. If the HSM accepts both certificates, the CA is stored for clients.</summary>
    /// <param name="cluster">An UNINITIALIZED cluster.</param>
    /// <param name="signedCert">The cluster's certificate in PEM, signed by the customer's CA.</param>
    /// <param name="trustAnchor">The certificates of this CA in PEM, at most 4. The issuing CA is the first.</param>
    public async Task InitializeAsync(DeployedCluster cluster, string signedCert, string trustAnchor, CancellationToken cancel)
    {
        await using var control = CreateControlClient(FirstHsm(cluster));
        await control.InitializeAsync(signedCert, trustAnchor, cancel);
        SaveTrustAnchor(cluster, trustAnchor);
    }

    public async Task ActivateAsync(DeployedCluster cluster, ReadOnlyMemory<byte> code, ReadOnlyMemory<byte> password, CancellationToken cancel)
    {
        await using var client = await ConnectAsync(cluster, cancel);
        await client.ActivateAsync(code, password, cancel);
    }

    public async Task<ClusterDescription> DescribeAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        var states = new List<HsmState>();
        var hsms = new List<HsmDescription>();
        foreach (var (hsm, query) in BeginStateQueries(Hsms(cluster), cancel))
        {
            var (state, cause) = await query;
            states.Add(state);
            hsms.Add(new HsmDescription(hsm.Hsm, ToApiState(state), cause, hsm.Address, hsm.Zone));
        }

        var isCutOff = IsCutOff(cluster, [.. states.Zip(hsms.Select(hsm => hsm.Cause))]);
        if (!isCutOff && states.Any(state => state is HsmState.Active) && new ClusterStore(layout, cluster).IsEtcd)
        {
            var remote = new RemoteHsms(await ClientOptionsAsync(cluster, cancel));
            var localIds = hsms.Select(hsm => hsm.Hsm).ToHashSet();
            hsms.AddRange(await remote.DescribeAsync(localIds, cancel));
        }

        return new ClusterDescription(cluster.Cluster, ToApiState(states), cluster.Mode, cluster.Created, [.. hsms]) { IsCutOff = isCutOff };
    }

    /// <inheritdoc cref="ClusterDescription.IsCutOff"/>
    public async Task<bool> IsCutOffAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        var answers = await Task.WhenAll(BeginStateQueries(Hsms(cluster), cancel).Select(query => query.Asked));
        return IsCutOff(cluster, answers);
    }

    /// <summary>Refuses if this machine's HSMs have lost their store, and no other HSM serves. A client would wait for half a minute.</summary>
    public async Task RequireStoreAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        var own = await Task.WhenAll(BeginStateQueries(Hsms(cluster), cancel).Select(query => query.Asked));
        if (own is [] || !Array.TrueForAll(own, LacksStore))
        {
            return;
        }

        var others = await DescribeRemoteHsmsAsync(cluster, cancel);
        if (others is not [] && !others.Any(hsm => hsm.State == CloudHsmState.Active))
        {
            throw new RefusalException(
                $"No HSM of {cluster.Cluster} that this machine reaches can read the cluster's store: {own[0].Cause.TrimEnd('.')}.",
                "The store needs a majority of the machines. Run `strongroom status`."
            );
        }
    }

    /// <summary>Returns a client for the cluster that is not connected yet. It accepts no other server than the cluster itself.</summary>
    public async Task<HsmClient> ConnectAsync(DeployedCluster cluster, CancellationToken cancel) => new(await ClientOptionsAsync(cluster, cancel));

    public string TrustAnchorFile(DeployedCluster cluster) => new ClusterFolder(layout, cluster.Id).TrustAnchorFile;

    /// <summary>The path of the HSM's control socket, which is for the administrator of the host.</summary>
    public string ControlSocket(HsmRecord hsm) => layout.ControlSocket(hsm.Id);

    /// <summary>Stores the customer's CA for the deployment's own clients.</summary>
    public void SaveTrustAnchor(DeployedCluster cluster, string trustAnchor) => new ClusterFolder(layout, cluster.Id).WriteTrustAnchor(trustAnchor);

    /// <summary>Returns one of the cluster's HSMs that is active or initialized.</summary>
    /// <remarks>If there is none, returns the first HSM, so that the caller's request fails with that HSM's error.</remarks>
    public async Task<HsmRecord> ServingHsmAsync(DeployedCluster cluster, string? except, CancellationToken cancel)
    {
        HsmRecord[] hsms = [.. Hsms(cluster).Where(hsm => hsm.Hsm != except)];

        // Only a ClusterControl with Liveness waits for busy HSMs. So first ask with one that has none.
        ClusterControl[] rounds = Liveness is null ? [this] : [new ClusterControl(layout), this];
        var hasSeveralHsms = hsms.Length > 1;
        foreach (var round in hasSeveralHsms ? rounds : [])
        {
            var hsmByQuery = round.BeginStateQueries(hsms, cancel).ToDictionary(query => query.Asked, query => query.Hsm);

            // The first HSM is preferred, unless it hangs.
            await Task.WhenAny(hsmByQuery.Keys.First(), Task.Delay(FirstHsmHeadStart, cancel));
            await foreach (var answer in Task.WhenEach(hsmByQuery.Keys))
            {
                if ((await answer).State is HsmState.Active or HsmState.Initialized)
                {
                    return hsmByQuery[answer];
                }
            }
        }

        if (hsms is [var first, ..])
        {
            return first;
        }

        var cause = except is null ? $"{cluster.Cluster} has no HSM." : $"{except} is the only HSM of {cluster.Cluster}.";
        throw new RefusalException(cause, Problem.NoHsm, cluster.Cluster);
    }

    /// <summary>Describes the cluster's HSMs on other machines, as far as the HSMs of this machine know them.</summary>
    public async Task<HsmDescription[]> DescribeRemoteHsmsAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        var remoteHsms = KnownCluster.FindRemoteHsms(layout, Hsms(cluster));
        try
        {
            return remoteHsms.Length == 0 ? [] : await new RemoteHsms(await ClientOptionsAsync(cluster, cancel)).DescribeAsync(remoteHsms, cancel);
        }
        catch (Exception failure) when (failure is RefusalException or HsmRefusedException or HsmUnreachableException)
        {
            return [.. remoteHsms.Select(place => new HsmDescription(place.Hsm, CloudHsmState.Degraded, failure.Message, place.Address, place.Zone))];
        }
    }

    /// <summary>Returns options to reach this machine's HSMs, or other machines' if none here answers.</summary>
    /// <remarks>They trust the CA that the HSMs report now, because admins may have changed it.</remarks>
    public async Task<HsmClientOptions> ClientOptionsAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        var (endPoints, key) = await RefreshTrustAsync(cluster, cancel);
        return new HsmClientOptions
        {
            ClusterId = cluster.Cluster,
            Hsms = endPoints,
            Trust = ClusterTrust.FromFile(TrustAnchorFile(cluster), key),
            ClientCertificate = ClientConfiguration.CertificateFor(layout, cluster.Cluster),
            ReadClientCertificate = () => ClientConfiguration.CertificateFor(layout, cluster.Cluster),
            Application = "strongroom",
        };
    }

    /// <summary>Updates the <see cref="TrustAnchorFile"/>. Returns the HSMs' addresses and the hash of the cluster's TLS key.</summary>
    internal async Task<(IPEndPoint[] Hsms, string KeySha256)> RefreshTrustAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        var (certificates, endPoints) = await DiscoverAsync(cluster, cancel);
        var folder = new ClusterFolder(layout, cluster.Id);
        var hasAnchorFile = folder.HasTrustAnchor; // false after an interrupted initialization
        var reportsAnchor = certificates.TrustAnchor.Length > 0;
        var hasCertificate = certificates.ClusterCertificate.Length > 0;
        if (!hasCertificate && hasAnchorFile)
        {
            throw new RefusalException($"This machine's HSMs don't serve {cluster.Cluster}. `strongroom status` says why.", Problem.Unavailable);
        }

        var knowsAnchor = reportsAnchor || hasAnchorFile;
        if (!hasCertificate || !knowsAnchor)
        {
            throw new RefusalException($"{cluster.Cluster} is not initialised yet: it has no certificate of yours.", Problem.NotInitialized, cluster.Cluster);
        }

        if (reportsAnchor && (!hasAnchorFile || folder.ReadTrustAnchor() != certificates.TrustAnchor))
        {
            SaveTrustAnchor(cluster, certificates.TrustAnchor);
        }

        using var parsed = X509Certificate2.CreateFromPem(certificates.ClusterCertificate);
        return (endPoints, ClusterTrust.KeySha256(parsed));
    }

    /// <summary>Returns the certificates. With several machines, this works even if no local HSM answers.</summary>
    public async Task<GetCertificatesReply> FindCertificatesAsync(DeployedCluster cluster, CancellationToken cancel) =>
        (await DiscoverAsync(cluster, cancel)).Certificates;

    // Returns the cluster's certificates and the addresses of its HSMs. Normally, the local HSMs are asked.
    // If they are slow or fail, their files provide the certificates and the addresses of the remote HSMs.
    private async Task<(GetCertificatesReply Certificates, IPEndPoint[] Hsms)> DiscoverAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        var localHsms = Hsms(cluster);
        IPEndPoint[] localEndPoints = [.. localHsms.Select(hsm => new IPEndPoint(IPAddress.Parse(hsm.Address), HsmAddress.Port))];
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        try
        {
            // An HSM that hangs must not hold up callers that other machines can serve.
            var localAnswer = GetCertificatesAsync(cluster, deadline.Token);
            var isLate = await Task.WhenAny(localAnswer, Task.Delay(LocalHsmTimeout, deadline.Token)) != localAnswer;
            if (isLate && KnownCluster.Find(layout, localHsms) is { } remote)
            {
                return (remote.Certificates, [.. remote.EndPoints.Union(localEndPoints)]);
            }

            return (await localAnswer, localEndPoints);
        }
        catch (Exception failure) when ((failure is HsmRefusedException or HsmUnreachableException) && KnownCluster.Find(layout, localHsms) is { } stored)
        {
            return (stored.Certificates, [.. stored.EndPoints]);
        }
        finally
        {
            await deadline.CancelAsync();
        }
    }

    private ControlClient CreateControlClient(HsmRecord hsm) => new(ControlSocket(hsm));

    private HsmRecord FirstHsm(DeployedCluster cluster) =>
        Hsms(cluster) is [var first, ..] ? first : throw new RefusalException($"{cluster.Cluster} has no HSM.", Problem.NoHsm, cluster.Cluster);

    private bool IsCutOff(DeployedCluster cluster, (HsmState State, string Cause)[] own) =>
        own is not []
        && Array.TrueForAll(own, hsm => hsm.State is HsmState.Sealed or HsmState.Failed or HsmState.Unaccepted || LacksStore(hsm))
        && new ClusterStore(layout, cluster).IsEtcd;

    private static bool LacksStore((HsmState State, string Cause) hsm) => hsm is (HsmState.Active, not "");

    // All HSMs are asked at the same time, because each one that hangs takes several seconds.
    private (HsmRecord Hsm, Task<(HsmState State, string Cause)> Asked)[] BeginStateQueries(HsmRecord[] hsms, CancellationToken cancel) =>
        [.. hsms.Select(hsm => (hsm, QueryStateAsync(hsm, cancel)))];

    private async Task<(HsmState State, string Cause)> QueryStateAsync(HsmRecord hsm, CancellationToken cancel)
    {
        try
        {
            var described = await DescribeHsmAsync(hsm, cancel);
            return ((HsmState)described.State, described.Cause);
        }
        catch (HsmUnreachableException unreachable)
        {
            return (HsmState.Failed, unreachable.Message);
        }
    }

    private static CloudHsmState ToApiState(IReadOnlyList<HsmState> states) =>
        states switch
        {
            [] => CloudHsmState.Uninitialized,
            _ when states.All(state => state == HsmState.Active) => CloudHsmState.Active,
            _ when states.Any(state => state is HsmState.Failed or HsmState.Sealed or HsmState.Unaccepted) => CloudHsmState.Degraded,
            _ when states.Any(state => state == HsmState.Initialized) => CloudHsmState.Initialized,
            _ when states.Any(state => state == HsmState.Uninitialized) => CloudHsmState.Uninitialized,
            _ => CloudHsmState.CreateInProgress,
        };

    private static CloudHsmState ToApiState(HsmState state) =>
        state switch
        {
            HsmState.Uninitialized or HsmState.Initialized or HsmState.Active => CloudHsmState.Active,
            HsmState.Blank => CloudHsmState.CreateInProgress,
            _ => CloudHsmState.Degraded,
        };
}
