using System.Diagnostics;
using System.Globalization;
using System.Text.Json;

namespace Strongroom.Bench;

/// <summary>The result of one run of the load generator.</summary>
/// <param name="ClientCpu">Microseconds of CPU time per call in the client's process.</param>
/// <param name="HsmCpu">Microseconds of CPU time per call in the HSM's process. 0 if there is none.</param>
internal sealed record Measurement(
    string Subject,
    Work Work,
    double PerSecond,
    double P50,
    double P99,
    double Max,
    long Failures,
    double ClientCpu,
    double HsmCpu
)
{
    /// <summary>The signatures per second of `openssl speed` just before. 0 if it was not run.</summary>
    public double OpenSsl { get; init; }
}

/// <summary>Runs bench/load/load, which can use any PKCS#11 module, or bench/java/Load.java.</summary>
/// <param name="root">The repository's folder.</param>
internal sealed class LoadGenerator(string root)
{
    /// <summary>Runs the work in one process for each subject, all at once. The result has only their total speed.</summary>
    public Measurement MeasurePrograms(Subject[] subjects, Work work, Plan plan)
    {
        var runs = subjects.Select(subject =>
            Task.Factory.StartNew(() => Measure(subject, work, plan), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)
        );
        var results = Task.WhenAll(runs).Result;
        return new(subjects[0].Name, work, results.Sum(result => result.PerSecond), 0, 0, 0, results.Sum(result => result.Failures), 0, 0);
    }

    public Measurement Measure(Subject subject, Work work, Plan plan)
    {
        Progress.Say(
            $"  {subject.Name}: {work.Name} threads={work.Threads}{(work.Size > 0 ? $" size={work.Size}" : "")}{(work.Keys > 0 ? $" keys={work.Keys}" : "")}"
        );
        using var json = JsonDocument.Parse(
            Run(
                subject,
                work,
                "--threads",
                Text(work.Threads),
                "--seconds",
                Text(plan.Seconds),
                "--size",
                Text(work.Size),
                "--keys",
                Text(Math.Max(1, work.Keys)),
                "--hsm",
                Text(subject.HsmProcess ?? 0),
                "--pause",
                Text((int)work.Pause.TotalMicroseconds),
                "--makers",
                subject.HsmProcess is null ? "1" : "64"
            )
        ); // SoftHSM2 fails when many threads create keys
        var result = json.RootElement;
        return new Measurement(
            subject.Name,
            work,
            Number("per_second"),
            Number("p50_us"),
            Number("p99_us"),
            Number("max_us"),
            result.GetProperty("failures").GetInt64(),
            Number("cpu_us_per_call"),
            Number("hsm_cpu_us_per_call")
        );

        double Number(string name) => result.GetProperty(name).GetDouble();
    }

    /// <summary>The warm-up run. Its results are dropped, because a newly started HSM compiles its code in the first seconds.</summary>
    public static Plan WarmUp(Plan plan) => plan with { Seconds = Math.Min(plan.Seconds, 2) };

    /// <summary>Creates the missing keys with these labels.</summary>
    public void Fill(Subject subject, string prefix, int keys) =>
        Run(subject, new Work("find", 1), "--seconds", "0.01", "--keys", Text(keys), "--prefix", prefix);

    private string Run(Subject subject, Work work, params string[] more)
    {
        string[] command =
            work.Name == Work.ByJce
                ? ["java", "-cp", $"{root}/java/build/classes:{root}/java/build/native:{root}/artifacts/bench-java", "Load"]
                : [Path.Combine(root, "bench/load/load"), "--module", subject.Module, "--token", subject.Token, "--work", work.Name];
        var start = new ProcessStartInfo(command[0], [.. command[1..], "--pin", subject.Pin, .. more]) { RedirectStandardOutput = true };
        foreach (var (name, value) in subject.Environment)
        {
            start.Environment[name] = value;
        }

        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0
            ? output
            : throw new InvalidOperationException($"the load generator failed ({process.ExitCode}) at {subject.Name} {work.Name}: see its output above");
    }

    private static string Text(IFormattable value) => value.ToString(null, CultureInfo.InvariantCulture);
}
