using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;

namespace Strongroom.Bench;

/// <summary>
/// Results for a cluster with many keys: the time of a search by label for a user who sees 1 % of them, the time to start, and the memory.
/// </summary>
/// <param name="Keys">Number of token objects in the cluster.</param>
/// <param name="Find">Searches as the application sees them, with one thread.</param>
/// <param name="P99Class">Upper bound in µs, from the HSM's own histogram (strongroom_find_seconds), that 99 % of the searches do not
/// exceed. Infinite above the last bound.</param>
/// <param name="Within50">The share of searches that took at most 50 µs inside the HSM.</param>
/// <param name="Ready">Seconds from `strongroom up` until the HSM serves.</param>
/// <param name="BytesAKey">Memory of the HSM (VmRSS after that start) minus that of an HSM without keys, in bytes per key.</param>
/// <param name="SoftHsmPerSecond">The same searches with SoftHSM2. Null if it would take too long.</param>
internal sealed record Population(int Keys, Measurement Find, double P99Class, double Within50, double Ready, double BytesAKey, double? SoftHsmPerSecond)
{
    // With this many keys, a search already takes SoftHSM2 milliseconds, and creating the keys takes minutes.
    private const int MaxForSoftHsm = 1_000;
    private const string Filler = "filler";
    private const string FillerPassword = "fills-the-cluster-1";

    /// <summary>Adds keys to one cluster until it has each of these sizes, and measures at each size.</summary>
    public static IReadOnlyList<Population> Measure(string programs, string directory, LoadGenerator load, Plan plan, SoftHsm? softHsm)
    {
        using var deployment = Deployment.Create(programs, directory, []);
        deployment.Do("up");
        AddFiller(programs, deployment);
        var empty = Restart(deployment).Memory;
        var measured = plan.Populations.Select(keys => Measure(deployment, load, plan, keys, empty, softHsm)).ToList();
        deployment.Do("stop");
        return measured;
    }

    private static Population Measure(Deployment deployment, LoadGenerator load, Plan plan, int keys, long empty, SoftHsm? softHsm)
    {
        Progress.Say($"  filling a cluster to {keys:N0} keys, of which the user sees 1 %");
        var user = deployment.Subject($"{keys:N0} keys");
        load.Fill(user with { Pin = $"{Filler}:{FillerPassword}" }, "load-fill", keys - (keys / 100));
        var search = new Work("find", 1, Keys: keys / 100);
        load.Fill(user, "load-find", search.Keys);
        var (ready, memory) = Restart(deployment);
        user = deployment.Subject(user.Name);

        load.Measure(user, search, LoadGenerator.WarmUp(plan));
        var before = deployment.Classes("strongroom_find_seconds");
        var rounds = Enumerable.Range(0, plan.Rounds).Select(_ => load.Measure(user, search, plan)).ToList();
        var took = deployment.Classes("strongroom_find_seconds").Zip(before, (after, first) => (after.Bound, Count: after.Count - first.Count)).ToList();
        double all = took[^1].Count;
        var find = rounds[0] with
        {
            PerSecond = Results.Median(rounds.Select(r => r.PerSecond)),
            P50 = Results.Median(rounds.Select(r => r.P50)),
            P99 = Results.Median(rounds.Select(r => r.P99)),
            Max = rounds.Max(r => r.Max),
        };
        double? soft = softHsm is not null && keys <= MaxForSoftHsm ? load.Measure(softHsm.Subject, search with { Keys = keys }, plan).PerSecond : null;
        return new Population(
            keys,
            find,
            took.First(c => c.Count >= 0.99 * all).Bound * 1e6,
            took.First(c => c.Bound >= 50e-6).Count / all,
            ready,
            (double)(memory - empty) / keys,
            soft
        );
    }

    private static (double Ready, long Memory) Restart(Deployment deployment)
    {
        deployment.Do("stop");
        var clock = Stopwatch.StartNew();
        deployment.Do("up");
        var ready = clock.Elapsed.TotalSeconds;
        var line = File.ReadLines($"/proc/{deployment.HsmProcess()}/status").First(l => l.StartsWith("VmRSS:", StringComparison.Ordinal));
        return (ready, 1024 * long.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture));
    }

    private static void AddFiller(string programs, Deployment deployment)
    {
        var start = new ProcessStartInfo(
            Path.Combine(programs, "cloudhsm-cli"),
            ["user", "create", "--username", Filler, "--role", "crypto-user", "--password", FillerPassword]
        )
        {
            RedirectStandardOutput = true,
        };
        foreach (var (name, value) in deployment.Environment)
        {
            start.Environment[name] = value;
        }

        start.Environment["CLOUDHSM_ROLE"] = "admin";
        start.Environment["CLOUDHSM_PIN"] = $"admin:{File.ReadAllText(Path.Combine(deployment.Directory, "customer/admin.password")).Trim()}";
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        if (process.ExitCode != 0)
        {
            throw new InvalidOperationException($"the second user can't be created: {JsonNode.Parse(output)?["data"]}");
        }
    }
}
