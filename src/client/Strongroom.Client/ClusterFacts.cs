using System.ComponentModel;
using System.Net;
using System.Text.Json.Nodes;

namespace Strongroom.Client;

/// <summary>The parts of a client's configuration that a planned change of the cluster can make stale.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ClusterFacts
{
    private const string KeyMember = "cluster_key_sha256";
    private const string NextKeyMember = "next_cluster_key_sha256";

    /// <exception cref="FormatException">A value is not valid.</exception>
    internal ClusterFacts(string? key, string? nextKey, IReadOnlyList<DnsEndPoint> hsms)
    {
        Key = ParseKey(key);
        NextKey = string.IsNullOrEmpty(nextKey) ? null : ParseKey(nextKey);
        Hsms = hsms.Count > 0 ? hsms : throw new FormatException("a cluster has no HSM");
    }

    /// <summary>The SHA-256 of the cluster's TLS key, in lower-case hex.</summary>
    public string Key { get; }

    /// <summary>The same for the key that will replace it. Null if none is announced.</summary>
    public string? NextKey { get; }

    /// <summary>The addresses of the HSMs.</summary>
    public IReadOnlyList<DnsEndPoint> Hsms { get; }

    internal static ClusterFacts Read(JsonNode cluster) =>
        new((string?)cluster[KeyMember], (string?)cluster[NextKeyMember], ClusterConfigurationFile.ReadAddresses(cluster["hsms"]!, "address"));

    internal JsonObject ToJson() =>
        new()
        {
            [KeyMember] = Key,
            [NextKeyMember] = NextKey,
            ["hsms"] = new JsonArray([.. Hsms.Select(hsm => new JsonObject { ["address"] = hsm.Host, ["port"] = hsm.Port })]),
        };

    internal bool Trusts(string key) => key == Key || key == NextKey;

    internal bool IsSame(ClusterFacts other) => Key == other.Key && NextKey == other.NextKey && Hsms.SequenceEqual(other.Hsms);

    /// <summary>Applies learned facts to these configured ones. Values that were configured later win.</summary>
    /// <param name="basis">The configuration when the facts were learned. Other values are newer.</param>
    internal ClusterFacts MergeLearned(ClusterFacts basis, ClusterFacts learned)
    {
        if (Key != basis.Key)
        {
            return this; // The former key may be stolen, so nothing that was learned under it counts.
        }

        var nextKey = NextKey == basis.NextKey ? learned.NextKey : NextKey;
        var hsms = Hsms.SequenceEqual(basis.Hsms) ? learned.Hsms : Hsms;
        return new(learned.Key, nextKey, hsms);
    }

    /// <summary>Takes keys and addresses from an HSM's reply. With host names or NAT, the old addresses stay.</summary>
    internal ClusterFacts UpdateFrom(GetClusterTrustReply reply, IPEndPoint asked)
    {
        var listed = Array.ConvertAll(reply.Hsms, hsm => new DnsEndPoint(hsm.Address, (int)hsm.Port));
        var isBehindNat = !listed.Contains(new DnsEndPoint(asked.Address.ToString(), asked.Port));
        var hasHostNames = Hsms.Any(hsm => !IPAddress.TryParse(hsm.Host, out _));
        return new(reply.Key, reply.NextKey, isBehindNat || hasHostNames ? Hsms : listed);
    }

    private static string ParseKey(string? text) =>
        text is { Length: 2 * SHA256.HashSizeInBytes }
            ? Convert.ToHexStringLower(Convert.FromHexString(text))
            : throw new FormatException("a cluster's key is not 64 hexadecimal digits");
}
