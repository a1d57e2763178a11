using System.Net;
using Strongroom.Client;

namespace Strongroom.Deployment.Clients.Bundles;

/// <summary>Keeps a copy of an earlier bundle from bringing back a key, a CA or an address that this client has left.</summary>
internal static class ClientHistory
{
    /// <summary>Replaces the outdated values of <paramref name="given"/> with those of this client.</summary>
    public static Bundle Apply(Bundle given, Bundle? installed, ClusterFacts? facts)
    {
        var updated = WithLearned(given, installed, facts);
        if (given.Endpoint is null || installed?.Endpoint is null)
        {
            return updated;
        }

        var isFormerEndpoint = (installed.FormerEndpoints ?? []).Contains(given.Endpoint);
        var isFormerCa = (installed.FormerEndpointCas ?? []).Any(former =>
            former == given.EndpointCa || TrustedCas.HasRetired(given.EndpointCa, former, installed.EndpointCa)
        );
        return updated with
        {
            Endpoint = isFormerEndpoint ? installed.Endpoint : given.Endpoint,
            EndpointCa = isFormerCa ? installed.EndpointCa : given.EndpointCa,
        };
    }

    /// <summary>Returns the present bundle. Its Former lists get the values that are no longer in use.</summary>
    public static Bundle WithFormerValues(Bundle present, Bundle given, Bundle? installed, bool mayBeDrill)
    {
        return present with
        {
            FormerClusterKeys = ListFormer(installed?.FormerClusterKeys, bundle => bundle.ClusterKey),
            FormerEndpoints = ListFormer(installed?.FormerEndpoints, bundle => bundle.Endpoint),
            FormerEndpointCas = ListFormer(installed?.FormerEndpointCas, bundle => bundle.EndpointCa),
            FormerHsms = mayBeDrill ? null : [.. given.Hsms.Union(ListKnownHsms(given, installed)).Except(present.Hsms)],
        };

        string[] ListFormer(IReadOnlyList<string>? earlier, Func<Bundle, string?> valueOf)
        {
            string?[] everUsed = [.. earlier ?? [], valueOf(installed ?? given), valueOf(given)];
            return [.. everUsed.OfType<string>().Distinct().Where(used => used != valueOf(present))];
        }
    }

    // Updates a bundle with the TLS keys and addresses that the client has learned from the cluster (facts).
    // An old bundle then keeps working, and can't bring back a key that may be stolen.
    // Returns the bundle unchanged if this client has never trusted its key.
    private static Bundle WithLearned(Bundle given, Bundle? installed, ClusterFacts? facts)
    {
        var trustedKeys = (installed?.FormerClusterKeys ?? []).Append(installed?.ClusterKey);
        if (installed is null || facts is null || !trustedKeys.Contains(given.ClusterKey, StringComparer.OrdinalIgnoreCase))
        {
            return given;
        }

        var isOfSameKey = given.ClusterKey.Equals(facts.Key, StringComparison.OrdinalIgnoreCase);
        var givenNextKey = isOfSameKey ? given.NextClusterKey : null;
        var withKeys = given with { ClusterKey = facts.Key, NextClusterKey = facts.NextKey ?? givenNextKey };

        if (ListKnownHsms(given, installed) is [])
        {
            return withKeys;
        }

        var learned = facts.Hsms.Select(hsm => IPAddress.TryParse(hsm.Host, out var address) ? new IPEndPoint(address, hsm.Port).ToString() : null);
        return withKeys with { Hsms = [.. learned.OfType<string>().Union(given.Hsms)] };
    }

    // Returns all HSM addresses that this client uses or has used. Returns none if the given bundle has none of them,
    // because the client may then be set up for a drill's copy of the cluster.
    private static string[] ListKnownHsms(Bundle given, Bundle? installed)
    {
        string[] all = installed is null ? [] : [.. installed.Hsms, .. installed.FormerHsms ?? []];
        return all.Intersect(given.Hsms).Any() ? all : [];
    }
}
