using System.Diagnostics;
using System.Globalization;

namespace Strongroom.CloudHsmCli.Clusters;

/// <summary>The health of one HSM, as the HSM reports it.</summary>
/// <param name="Health">The state, position and certificates.</param>
/// <param name="IsStoreAway">Whether the HSM can't read the cluster's store.</param>
/// <param name="Unerased">HSMs that were removed from the cluster without a proof that they were erased.</param>
/// <param name="Settings">The settings that can be read without a login.</param>
/// <param name="ReadForm">The newest format of records that the HSM's program can read.</param>
/// <param name="WrittenForm">The newest format in which the cluster writes records.</param>
/// <param name="LostStoreMembers">The names of the etcd members that do not answer this HSM.</param>
/// <param name="EarlierGcm">How earlier releases used AES-GCM, from the HSM's audit log. Null if the HSM does not report it.</param>
internal sealed record HsmHealth(
    GetHealthReply Health,
    TimeSpan Latency,
    string[] FullDisks,
    bool IsStoreAway,
    WireRemovedHsm[] Unerased,
    WireSetting[] Settings,
    ulong ReadForm,
    ulong WrittenForm,
    string[] LostStoreMembers,
    GetEarlierGcmUseReply? EarlierGcm
)
{
    private const string ClusterCertificate = "cluster";

    public string? RootOfTrust { get; private init; }

    /// <summary>The time at which the certificate that the HSM presents to clients expires.</summary>
    public DateTimeOffset? CertificateEnds =>
        Health
            .Certificates.Where(life => life.Name == ClusterCertificate)
            .Select(life => (DateTimeOffset?)DateTimeOffset.FromUnixTimeSeconds((long)life.NotAfter))
            .Min();

    public static async Task<HsmHealth> AskAsync(HsmClient client, CancellationToken cancel)
    {
        // This request makes the HSM read the store. Send it first, so that GetHealth reports the newest position.
        var cluster = await client.CallAsync<GetClusterHealthRequest, GetClusterHealthReply>(new(), cancel);
        var began = Stopwatch.GetTimestamp();
        var health = await client.CallAsync<GetHealthRequest, GetHealthReply>(new(), cancel);
        var latency = Stopwatch.GetElapsedTime(began);
        var disks = await client.CallAsync<GetFullDisksRequest, GetFullDisksReply>(new(), cancel);
        var members = await TryCallAsync<GetStoreMembersRequest, GetStoreMembersReply>(client, new(), cancel);
        var gcm = await TryCallAsync<GetEarlierGcmUseRequest, GetEarlierGcmUseReply>(client, new(), cancel);
        var info = await TryCallAsync<GetClusterInfoRequest, GetClusterInfoReply>(client, new(), cancel);
        return new HsmHealth(
            health,
            latency,
            [.. disks.Disks.Select(disk => disk.Name)],
            cluster.StoreAway,
            cluster.Unerased,
            cluster.Settings,
            cluster.ReadForm,
            cluster.WrittenForm,
            [.. (members?.Members ?? []).Where(member => !member.Up).Select(member => member.Name)],
            gcm
        )
        {
            RootOfTrust = info?.RootOfTrust,
        };
    }

    /// <summary>Returns how many commits an HSM is behind the newest commit of any HSM. Null if the HSM did not answer.</summary>
    public static ulong? CountCommitsBehind(HsmHealth? hsm, IEnumerable<HsmHealth?> all) =>
        hsm is null ? null : all.OfType<HsmHealth>().Max(other => other.Health.Sequence) - hsm.Health.Sequence;

    public static string FormatTime(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    /// <summary>Returns null if the HSM refuses the request, for example because its store is unavailable.</summary>
    public static async Task<TReply?> TryCallAsync<TRequest, TReply>(HsmClient client, TRequest request, CancellationToken cancel)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : struct, IWireFields<TReply>
    {
        try
        {
            return await client.CallAsync<TRequest, TReply>(request, cancel);
        }
        catch (HsmRefusedException)
        {
            return null;
        }
    }
}
