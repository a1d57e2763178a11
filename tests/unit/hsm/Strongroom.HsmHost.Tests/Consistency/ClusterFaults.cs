using Strongroom.Files;
using Strongroom.HsmHost.Membership;

namespace Strongroom.HsmHost.Consistency;

/// <summary>Faults that hit a cluster one after the other, chosen at random. When one is over, all HSMs serve.</summary>
internal sealed class ClusterFaults
{
    private const int MaxFault = 2500;
    private static readonly TimeSpan MaxStall = TimeSpan.FromMilliseconds(300);

    private readonly TestCluster _cluster;
    private readonly List<(string Name, Func<Chance, Task> Strike)> _kinds = [];
    private readonly SortedDictionary<string, int> _struck = new(StringComparer.Ordinal);

    /// <summary>HSMs are killed and started again, or stopped for a while.</summary>
    public ClusterFaults(TestCluster cluster)
    {
        _cluster = cluster;
        Add("HSM killed", random => RestartAsync(Draw(random)));
        Add("HSM stopped", SuspendAsync);
    }

    /// <summary>How often each kind of fault has struck.</summary>
    public string Summary => string.Join(", ", _struck.Select(kind => $"{kind.Key} {kind.Value}"));

    /// <summary>Adds a kind of fault. The given function must cause the fault and also restore normal operation.</summary>
    public void Add(string name, Func<Chance, Task> strike) => _kinds.Add((name, strike));

    /// <summary>Adds a fault that lasts for a while.</summary>
    public void Add(string name, Func<Chance, Task> begin, Func<Task> end) => Add(name, async random =>
        {
            await begin(random);
            await RealTime.PassAsync(random.Next(MaxFault));
            await end();
        });

    /// <summary>One of the cluster's HSMs.</summary>
    public TestCluster.Node Draw(Chance random) => _cluster.Nodes[random.Next(_cluster.Nodes.Count)];

    /// <summary>One fault at a random moment.</summary>
    public async Task StrikeAsync(Chance random)
    {
        await RealTime.PassAsync(random.Next(400));
        var (name, strike) = _kinds[random.Next(_kinds.Count)];
        _struck[name] = _struck.GetValueOrDefault(name) + 1;
        await strike(random);
    }

    private async Task SuspendAsync(Chance random)
    {
        var node = Draw(random);
        node.Process!.Signal("STOP");
        await RealTime.PassAsync(MaxStall);
        if (TurnHolder.Read(_cluster.Store + "-lock") is { StandsStill: true })
        {
            // The HSM was suspended while it had the write lock, which blocks all others. The supervisor ends such an HSM.
            await RestartAsync(node);
            return;
        }

        await RealTime.PassAsync(random.Next(MaxFault));
        node.Process!.Signal("CONT");
    }

    private async Task RestartAsync(TestCluster.Node node)
    {
        await _cluster.StopAsync(node);
        await _cluster.StartAsync(node);
    }
}
