using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Hsm.Cluster;
using Strongroom.HsmHost.Clusters;
using Strongroom.HsmHost.Identity;
using Strongroom.HsmHost.RootsOfTrust;
using Strongroom.HsmHost.State;
using Strongroom.Store.Trust;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>The files and keys of a certified HSM, without a process or a listener.</summary>
internal sealed class BlankHsm : IDisposable
{
    private readonly TestFolder _folder = new();
    private readonly HardwareIdentity _hardware;

    public BlankHsm()
    {
        State = StateDirectory.Create(_folder.File("h"), new HsmFile(TestHsm.Hsm, "127.1.1.1", RootOfTrustKind.File, _folder.File("store.db")));
        _hardware = HardwareIdentity.Create(State, Root);
        using var owner = new TestAuthority("owner root");
        using var manufacturer = new TestAuthority("manufacturer root");
        _hardware.Install(owner.Sign(_hardware.Request, authority: true), manufacturer.Sign(_hardware.Request, authority: true), DateTimeOffset.UtcNow);
    }

    public StateDirectory State { get; }

    public RootKey Root { get; } = RootKey.Generate(TestHsm.Hsm);

    public ClusterOpener Opener => new(State, Root, _hardware, TimeProvider.System, NullLogger.Instance);

    /// <summary>Creates a cluster, but leaves out the last step, <see cref="ClusterIdentity.WriteCreationItem"/>.</summary>
    public async Task<OpenCluster> BeginClusterAsync()
    {
        ClusterIdentity.Discard(State);
        var identity = ClusterIdentity.Generate(State, Root, _hardware, TestHsm.Cluster, "FIPS", DateTimeOffset.UtcNow);
        return (await Opener.CreateAsync(identity, ClusterMode.Fips, TestContext.Current.CancellationToken)).Cluster;
    }

    public void Dispose()
    {
        _hardware.Dispose();
        Root.Dispose();
        State.Dispose();
        _folder.Dispose();
    }
}
