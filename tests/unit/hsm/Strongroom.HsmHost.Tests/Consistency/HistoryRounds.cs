using Strongroom.HsmHost.Membership;

namespace Strongroom.HsmHost.Consistency;

/// <summary>Clients use a cluster while faults are injected, and the answers are checked. A seed repeats a round, though not the machine's timing.</summary>
internal static class HistoryRounds
{
    private const int Clients = 6;
    private const int Calls = 1000;
    private static readonly TimeSpan RevocationWithin = TimeSpan.FromSeconds(1);

    /// <summary>Runs rounds, with the given number of faults in each.</summary>
    public static async Task RunAsync(TestCluster cluster, ClusterFaults faults, int rounds, int faultsOfRound)
    {
        var seed = Chance.DrawSeed();
        for (var round = 0; round < rounds; round++)
        {
            await RunRoundAsync(cluster, faults, seed + round, faultsOfRound);
        }
    }

    private static async Task RunRoundAsync(TestCluster cluster, ClusterFaults faults, int seed, int count)
    {
        var clients = new KeyClients(cluster, seed);
        var random = new Chance(seed);
        using var enough = new CancellationTokenSource();
        var working = clients.RunAsync(Clients, enough.Token);
        for (var fault = 1; fault <= count; fault++)
        {
            await clients.MadeAsync(Calls * fault / (count + 1), working);
            await faults.StrikeAsync(random);
        }

        await clients.MadeAsync(Calls, working);
        await enough.CancelAsync();
        await working;

        var calls = clients.Calls;
        Console.WriteLine(
            $"seed {seed}: {calls.Count} calls, {calls.Count(call => call.Writes)} changes, {calls.Count(call => call.Ending == Ending.Unknown)} without an answer; faults until now: {faults.Summary}"
        );
        Assert.Null(HistoryChecker.Judge(calls, RevocationWithin));
    }
}
