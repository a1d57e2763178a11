using System.Net;
using Strongroom.Client;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Deployment.Hsms;

/// <summary>The HSMs that a cluster has on other machines. They are asked over the network without a login, as any application could ask them.</summary>
/// <param name="cluster">How applications on this machine connect to the cluster.</param>
internal sealed class RemoteHsms(HsmClientOptions cluster)
{
    private static readonly TimeSpan ListWithin = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan MetricsWithin = TimeSpan.FromSeconds(1);
    private const string NoTrouble = "";
    private const int MaxMetricsLength = 1 << 20;

    /// <summary>Describes the cluster's HSMs, except those with an id in <paramref name="local"/>.</summary>
    /// <exception cref="RefusalException">No HSM of the cluster reports which other HSMs exist.</exception>
    public async Task<HsmDescription[]> DescribeAsync(IReadOnlySet<string> local, CancellationToken cancel)
    {
        WireHsmPlace[] places = [];
        var trouble = await FindTroubleAsync(
            cluster,
            async (client, within) => places = (await client.CallAsync<ListHsmsRequest, ListHsmsReply>(new(), within)).Hsms,
            ListWithin,
            cancel
        );
        if (trouble is not NoTrouble)
        {
            throw new RefusalException($"{cluster.ClusterId} does not say which HSMs it has on other machines: {trouble}. Repeat the command.");
        }

        var remote = places.Where(place => !local.Contains(place.Hsm));
        return await DescribeAsync([.. remote.Select(place => new HsmPlace(place.Hsm, place.Address, (int)place.Port, place.Zone))], cancel);
    }

    public Task<HsmDescription[]> DescribeAsync(HsmPlace[] places, CancellationToken cancel) =>
        Task.WhenAll(places.Select(place => DescribeAsync(place, cancel)));

    /// <summary>Whether an HSM answers. A refusal of this machine's client certificate is an answer too.</summary>
    public async Task<bool> AnswersAsync(HsmPlace place, CancellationToken cancel)
    {
        var hsm = new IPEndPoint(IPAddress.Parse(place.Address), place.Port);
        return await FindTroubleAtAsync(hsm, async (client, within) => await client.GetClusterInfoAsync(within), cancel) is NoTrouble;
    }

    /// <summary>Uses a key at one HSM. Returns null if that can't be tried, because this machine has no client certificate.</summary>
    public async Task<HsmProbe?> ProbeAsync(IPEndPoint hsm, CancellationToken cancel)
    {
        HsmProbe? probe = null;
        async Task RunProbeAsync(HsmClient client, CancellationToken within) => probe = await HsmProbe.RunAsync(client, cluster.ClusterId!, within);
        var trouble = await FindTroubleAtAsync(hsm, RunProbeAsync, cancel);
        return trouble is NoTrouble ? probe : new(cluster.ClusterId!, trouble);
    }

    // Runs a request at one HSM. Returns why the HSM did not answer, or NoTrouble.
    private Task<string> FindTroubleAtAsync(IPEndPoint hsm, Func<HsmClient, CancellationToken, Task> ask, CancellationToken cancel)
    {
        var options = cluster with { Hsms = [hsm], FollowCluster = false, StopsWhenCertificateIsRefused = true };
        return FindTroubleAsync(options, TryAsync, AnswerWithin, cancel);

        async Task<bool> TryAsync(HsmClient client, CancellationToken deadline)
        {
            try
            {
                await ask(client, deadline);
                return true;
            }
            catch (HsmUnreachableException refused) when (refused.IsCertificateRefused)
            {
                return false; // The HSM has answered, so this counts as NoTrouble. The result is not used.
            }
        }
    }

    private async Task<HsmDescription> DescribeAsync(HsmPlace place, CancellationToken cancel)
    {
        var options = cluster with { Hsms = [new IPEndPoint(IPAddress.Parse(place.Address), place.Port)], FollowCluster = false };
        GetClusterInfoReply? info = null;
        HsmProbe? probe = null;
        var refusesProtocol = false;
        var trouble = await FindTroubleAsync(options, AskVersionAndProbeAsync, AnswerWithin, cancel);
        if (trouble is NoTrouble)
        {
            return new(place.Hsm, CloudHsmState.Active, Cause: "", place.Address, place.Zone)
            {
                Version = info?.Version,
                IsTooOld = OldestVersion.IsAfter(info?.Version),
                RootOfTrust = info?.RootOfTrust,
                Probe = probe,
            };
        }

        if (refusesProtocol)
        {
            return new(place.Hsm, CloudHsmState.Degraded, OldestVersion.Cause, place.Address, place.Zone) { IsTooOld = true };
        }

        var isSealed = await IsSealedAsync(place, cancel);
        return new(place.Hsm, CloudHsmState.Degraded, isSealed ? HsmDescription.Sealed : trouble, place.Address, place.Zone) { IsSealed = isSealed };

        async Task<HsmProbe?> AskVersionAndProbeAsync(HsmClient client, CancellationToken within)
        {
            try
            {
                info = await client.GetClusterInfoAsync(within);
            }
            catch (HsmRefusedException refused) when (refused.Rv == Ckr.FunctionNotSupported)
            {
                refusesProtocol = true;
                throw;
            }

            probe = await HsmProbe.RunAsync(client, cluster.ClusterId!, within);
            return probe;
        }
    }

    // A sealed HSM does not serve applications, but it serves its metrics. If a firewall blocks the metrics port, nobody can know whether the HSM is sealed.
    private static async Task<bool> IsSealedAsync(HsmPlace place, CancellationToken cancel)
    {
        using var handler = new Outgoing().CreateHandler();
        using var http = new HttpClient(handler) { Timeout = MetricsWithin, MaxResponseContentBufferSize = MaxMetricsLength };
        try
        {
            var metrics = new UriBuilder(Uri.UriSchemeHttp, place.Address, HsmAddress.MetricsPort, "metrics").Uri;
            return (await http.GetStringAsync(metrics, cancel)).Contains("\nstrongroom_sealed 1\n", StringComparison.Ordinal);
        }
        catch (Exception silent) when (silent is HttpRequestException || (silent is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            return false;
        }
    }

    // Returns why there was no answer; NoTrouble if there was one.
    private static async Task<string> FindTroubleAsync<T>(
        HsmClientOptions options,
        Func<HsmClient, CancellationToken, Task<T>> ask,
        TimeSpan within,
        CancellationToken cancel
    )
    {
        using var deadline = new AnswerDeadline(within, cancel);
        await using var client = new HsmClient(options with { ReachWithin = within });
        try
        {
            await deadline.AskAsync<T, HsmUnreachableException>(limit => ask(client, limit));
            return NoTrouble;
        }
        catch (Exception failed) when (failed is HsmUnreachableException or HsmNotTrustedException or HsmRefusedException)
        {
            return failed.Message;
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return $"no answer within {within.TotalSeconds:0} s";
        }
    }
}
