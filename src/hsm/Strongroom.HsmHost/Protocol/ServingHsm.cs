using Strongroom.Hsm;
using Strongroom.Hsm.Sessions;
using Strongroom.HsmHost.Connections;
using Strongroom.HsmHost.Membership;
using Strongroom.HsmHost.Metrics;
using Strongroom.HsmHost.RootsOfTrust.Tpm;

namespace Strongroom.HsmHost.Protocol;

/// <summary>An HSM that serves applications. All connections of its listener share this object.</summary>
/// <param name="Cluster">The cluster's id, cluster-….</param>
/// <param name="Hsm">The HSM's id, hsm-….</param>
/// <param name="RootOfTrust">Returns the type of the root of trust, which can change while the HSM runs.</param>
/// <param name="Vouching">Signs attestations and manages the certificates of the HSM and its cluster.</param>
/// <param name="Heads">Compares with other HSMs what they have read from the store.</param>
/// <param name="Recovery">Adds the notice of a recovery to tickets, and checks the notices that clients bring.</param>
/// <param name="Uptime">Returns how long the HSM has been running.</param>
/// <param name="Fail">Stops the HSM permanently. The argument is the reason.</param>
/// <param name="Zeroize">Zeroizes the HSM for a permitted admin, unless it is the last HSM with the cluster's keys.</param>
internal sealed record ServingHsm(
    Module Module,
    string Cluster,
    string Hsm,
    Func<string> RootOfTrust,
    ListenerCounters Counters,
    Vouching Vouching,
    HeadComparison Heads,
    RecoveryNotice Recovery,
    Disks Disks,
    Func<TimeSpan> Uptime,
    Action<Exception> Fail,
    Func<CallingInstance, Mandate, CancellationToken, Task<Outcome<ZeroizeAsAdminReply>>> Zeroize
)
{
    /// <summary>The number of the FIPS module's certificate, as the operator states it.</summary>
    public int? FipsCertificate { get; init; }

    /// <summary>Returns the id of the set of shares that opens this HSM, or null.</summary>
    public Func<string?> ShareSet { get; init; } = () => null;

    /// <summary>Returns the HSM's entries in its TPM. Returns null if its present root of trust has no TPM.</summary>
    public Func<TpmSlot?> Tpm { get; init; } = () => null;

    public ConnectionLimits Limits { get; } = new();

    public required Redirection Redirection { get; init; }

    public required PeerProviders PeerProviders { get; init; }

    public FrameMemoryQuota FrameMemoryQuota => field ??= new FrameMemoryQuota(Limits);
}
