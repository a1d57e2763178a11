using System.Collections.Concurrent;
using Strongroom.Kms.CustomKeyStores;

namespace Strongroom.Kms.Tests;

/// <summary>The clusters that custom key stores of tests can use, by their ids. Tests of several classes add theirs while the KMS looks for others.</summary>
internal sealed class TestClusters : ConcurrentDictionary<string, CustomerCluster>, ICustomerClusters
{
    public Task<CustomerCluster?> FindAsync(string id, CancellationToken cancel) => Task.FromResult(this.GetValueOrDefault(id));
}
