using Strongroom.HsmHost.Membership;

namespace Strongroom.HsmHost.Consistency;

/// <summary>A cluster of three HSMs for all tests of several classes, which run one after the other. Each test leaves the HSMs running.</summary>
[CollectionDefinition]
public sealed class ThreeHsms : ICollectionFixture<ThreeHsms>, IAsyncLifetime
{
    private TestCluster? _cluster;

    internal TestCluster Cluster => _cluster!;

    public async ValueTask InitializeAsync() => _cluster = await TestCluster.StartAsync(3);

    public ValueTask DisposeAsync() => _cluster?.DisposeAsync() ?? default;
}
