using System.Collections.Concurrent;
using System.Security.Cryptography;
using Strongroom.WebConsole.Logins;
using Strongroom.Wire;

namespace Strongroom.WebConsole.Clusters;

/// <summary>The changes that wait for approvals. A quorum token is valid only in its requester's login, so a change ends with that login.</summary>
internal sealed class WaitingChanges(TimeProvider time)
{
    private readonly ConcurrentDictionary<string, Entry> _all = new();

    public Entry[] ListFor(string cluster) => [.. _all.Values.Where(entry => entry.Cluster == cluster && IsAlive(entry)).OrderBy(entry => entry.Expires)];

    public void Add(Entry entry) => _all[entry.Id] = entry;

    /// <summary>Removes a change. Returns false if another request has already removed it.</summary>
    public bool TryRemove(Entry entry) => _all.TryRemove(entry.Id, out _);

    public void ForgetExpired()
    {
        foreach (var entry in _all.Values)
        {
            if (!IsAlive(entry) && TryRemove(entry))
            {
                CryptographicOperations.ZeroMemory(entry.Change.Secret);
            }
        }
    }

    private bool IsAlive(Entry entry) => time.GetUtcNow() < entry.Expires && entry.Session.Clusters.GetValueOrDefault(entry.Cluster) == entry.Login;

    internal sealed record Entry(string Cluster, BrowserSession Session, ClusterLogin Login, ClusterChange Change, byte[] ApprovalData, DateTimeOffset Expires)
    {
        public required QuorumService Service { get; init; }

        public string Id { get; } = RandomNumberGenerator.GetHexString(16, lowercase: true);

        /// <summary>The signatures that were uploaded, by user. The HSM checks them when there are enough.</summary>
        public ConcurrentDictionary<string, WireApproval> Approvals { get; } = new();
    }
}
