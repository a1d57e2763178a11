using System.Diagnostics;
using System.Globalization;
using System.Text.Json;

namespace Strongroom.Bench;

/// <summary>
/// `bench/run cluster`: the speed with several HSMs, the effect of a failed HSM on a program, and how soon an HSM sees the changes of
/// another one.
/// </summary>
/// <param name="root">The repository.</param>
/// <param name="directory">DIR of a running cluster with one HSM.</param>
/// <param name="load">The load generator.</param>
internal sealed class ClusterRun(string root, string directory, LoadGenerator load)
{
    private const int Hsms = 3;
    private const int Threads = 4;

    // Each program has session keys, so it works only with its home, which it chooses at random.
    private const int Programs = 6;
    private const int Losses = 10;
    private static readonly Plan Speed = Plan.Full with { Rounds = 5 };
    private static readonly Plan Loss = Plan.Full with { Seconds = 5 };
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(20);
    private static readonly Work Signing = new("p256-sign", Threads);
    private static readonly Work Creating = new("create-key", 64);

    // The key must survive the loss of its HSM. The pause leaves processor time for an HSM that starts.
    private static readonly Work SigningOn = new("p256-sign-token", Threads, Pause: TimeSpan.FromMilliseconds(1));
    private readonly Subject _subject = Subject.Strongroom() with { HsmProcess = null };

    /// <summary>Runs all measurements.</summary>
    /// <returns>The page with the results.</returns>
    public string Measure()
    {
        var alone = SoftHsmSignatures();
        var created = load.Measure(_subject, Creating, Speed).PerSecond;
        var signed = new List<double> { SignaturesPerSecond("1 HSM", [_subject]) };
        while (List().Count < Hsms)
        {
            _ = Strongroom(
                "hsm",
                "create",
                "--zone",
                $"zone-{List().Count + 1}",
                "--as",
                "admin",
                "--as-password-file",
                Path.Combine(directory, "customer/admin.password")
            );
            signed.Add(SignaturesPerSecond($"{List().Count} HSMs", [_subject]));
        }

        var idlePercent = IdleShares().Max().ToString("P2", CultureInfo.InvariantCulture);
        var members = List();
        Progress.Say("changes seen at another HSM");
        var (appeared, vanished) = Visibility.MeasureAsync(Variable("STRONGROOM_PKCS11_CONFIG"), _subject.Pin, members[0], members[1]).Result;
        var nothing = Losing("nothing happens", _ => { }, _ => { });
        var killed = Losing("the HSM is killed", hsm => Signal("KILL", hsm.Process()), _ => { });
        var stopped = Losing("the HSM is stopped", hsm => Signal("STOP", hsm.Process()), hsm => Signal("CONT", hsm.Process()));
        return $"""
            # A cluster of several HSMs

            Written by `./bench/run cluster`. Programs and HSMs share {System.Environment.ProcessorCount} cores and one SQLite store, so more HSMs do not sign faster here. HSMs on separate cores were not measured. The load comes from several programs, so do not compare the figures with those of one program, which `./bench/run` measures.

            | signer | P-256 signatures a second |
            |---|---|
            | SoftHSM2, in the programs themselves | {alone} |
            | 1 HSM | {Text(signed[0])} |
            | 2 HSMs | {Text(signed[1])} |
            | 3 HSMs | {Text(signed[2])} |

            {Programs} programs of {Threads} threads each; median of {Speed.Rounds} rounds of {Speed.Seconds} s.

            | while a program signs | longest call of a round: median, ms | maximum, ms | failed calls |
            |---|---|---|---|
            | nothing happens | {Row(nothing)} |
            | its HSM is killed (`kill -KILL`) | {Row(killed)} |
            | its HSM is stopped (`kill -STOP`) | {Row(stopped)} |

            One program of {Threads} threads. Each thread signs, waits for a millisecond and signs again; {Losses} times {Loss.Seconds} s. The HSM is lost after the first second.

            | time from the acknowledgement until a program at another HSM sees | median, ms | maximum, ms |
            |---|---|---|
            | a new object | {Delay(appeared)} |
            | its deletion | {Delay(vanished)} |

            | store | keys created a second, {Creating.Threads} threads, one round |
            |---|---|
            | SQLite | {Text(created)} |
            | etcd, three members on this machine | {Text(CreatedOverEtcd())} |

            In one run of {Idle.TotalSeconds} s, each of {Hsms} idle HSMs used at most {idlePercent} of a core.

            """;
    }

    // Returns how much of a core each HSM uses while there are no requests.
    private List<double> IdleShares()
    {
        Progress.Say("idle");
        Thread.Sleep(TimeSpan.FromSeconds(5)); // until work that the previous programs caused has ended
        var members = List();
        var before = members.ConvertAll(hsm => hsm.CpuSeconds());
        Thread.Sleep(Idle);
        return [.. members.Select((hsm, index) => (hsm.CpuSeconds() - before[index]) / Idle.TotalSeconds)];
    }

    private double CreatedOverEtcd()
    {
        Progress.Say("a cluster over etcd");
        var deployment = Deployment.Start(Path.Combine(root, "artifacts/strongroom"), Path.Combine(Path.GetTempPath(), "over-etcd"), "--store", "etcd");
        var subject = deployment.Subject("Strongroom over etcd");
        _ = load.Measure(subject, Creating, LoadGenerator.WarmUp(Speed));
        var perSecond = load.Measure(subject, Creating, Speed).PerSecond;
        deployment.Do("stop");
        return perSecond;
    }

    // Programs that share a SoftHSM2 token slow each other down, so each program has its own.
    private string SoftHsmSignatures()
    {
        SoftHsm?[] tokens = [.. Enumerable.Range(0, Programs).Select(program => SoftHsm.Prepare(Path.Combine(Path.GetTempPath(), $"softhsm-{program}")))];
        var text = tokens.Contains(null) ? "not installed" : Text(SignaturesPerSecond("SoftHSM2", [.. tokens.Select(token => token!.Subject)]));
        Array.ForEach(tokens, token => token?.Dispose());
        return text;
    }

    private double SignaturesPerSecond(string what, Subject[] subjects)
    {
        Progress.Say(what);
        _ = Together(subjects, LoadGenerator.WarmUp(Speed));
        return Results.Median(Enumerable.Range(0, Speed.Rounds).Select(_ => Together(subjects, Speed)).ToList());
    }

    private double Together(Subject[] subjects, Plan plan) =>
        Task.WhenAll(
                Enumerable.Range(0, Programs).Select(program => Task.Run(() => load.Measure(subjects[program % subjects.Length], Signing, plan).PerSecond))
            )
            .Result.Sum();

    private List<Measurement> Losing(string what, Action<MemberHsm> lose, Action<MemberHsm> restore)
    {
        Progress.Say(what);
        return [.. Enumerable.Range(0, Losses).Select(_ => LoseOne(lose, restore))];
    }

    private Measurement LoseOne(Action<MemberHsm> lose, Action<MemberHsm> restore)
    {
        var hsms = List();
        var before = hsms.ToDictionary(hsm => hsm, hsm => hsm.Signatures());
        var program = Task.Run(() => load.Measure(_subject, SigningOn, Loss));
        Thread.Sleep(TimeSpan.FromSeconds(1 + (Loss.Seconds / 10)));
        var home = hsms.MaxBy(hsm => hsm.Signatures() - before[hsm])!;
        lose(home);
        var measured = program.Result;
        restore(home);
        while (!home.IsServing())
        {
            Thread.Sleep(100);
        }

        return measured;
    }

    private List<MemberHsm> List()
    {
        using var json = JsonDocument.Parse(Strongroom("hsm", "list", "--json"));
        return
        [
            .. json.RootElement.EnumerateArray().Select(hsm => new MemberHsm(hsm.GetProperty("hsm").GetString()!, hsm.GetProperty("address").GetString()!)),
        ];
    }

    private string Strongroom(params string[] arguments) => Run(Path.Combine(root, "artifacts/strongroom/strongroom"), [.. arguments, "--dir", directory]);

    private static void Signal(string signal, int process) => _ = Run("kill", [$"-{signal}", process.ToString(CultureInfo.InvariantCulture)]);

    private static string Run(string program, IEnumerable<string> arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0
            ? output
            : throw new InvalidOperationException($"{program} {string.Join(' ', arguments)} failed ({process.ExitCode}): {output}");
    }

    private static string Row(List<Measurement> measured) =>
        $"{Text(Results.Median(measured.Select(m => m.Max)) / 1000)} | {Text(measured.Max(m => m.Max) / 1000)} | {measured.Sum(m => m.Failures)}";

    private static string Delay(List<double> milliseconds) => $"{Results.Median(milliseconds):N1} | {milliseconds.Max():N1}";

    private static string Variable(string name) => System.Environment.GetEnvironmentVariable(name)!;

    private static string Text(double value) => value.ToString("N0", CultureInfo.InvariantCulture);
}
