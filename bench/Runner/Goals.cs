using System.Diagnostics;
using System.Globalization;

namespace Strongroom.Bench;

/// <summary>The goals beside SoftHSM2 and `openssl speed`, each with the limit that bench/load/limit measures.</summary>
internal static class Goals
{
    private const string LocalLimit = "local",
        TlsLimit = "tls",
        Ours = "Strongroom",
        Soft = "SoftHSM2",
        OpenSsl = "openssl speed";

    private static readonly (Work Work, string Peer, double Least)[] All =
    [
        (new("p256-sign", 1), Soft, 1.0),
        (new("p256-sign", 4), Soft, 1.4),
        (new("p256-sign", 16), OpenSsl, 0.58),
        (new("p256-sign", 64), OpenSsl, 0.66),
        (new("aes-gcm", 16, 1024), Soft, 1.2),
        (new("aes-gcm", 16, 16384), Soft, 1.0),
    ];

    public static bool Include(Work work) => All.Any(goal => goal.Work == work);

    public static void MeasureLimits(string root, Work work, Results results)
    {
        foreach (var limit in new[] { LocalLimit, TlsLimit })
        {
            var start = new ProcessStartInfo(Path.Combine(root, "bench/load/limit"), [work.Name, $"{work.Threads}", $"{work.Size}", limit])
            {
                RedirectStandardOutput = true,
            };
            using var process = Process.Start(start)!;
            results.Add(new(limit, work, double.Parse(process.StandardOutput.ReadToEnd(), CultureInfo.InvariantCulture), 0, 0, 0, 0, 0, 0));
        }
    }

    public static string Table(Results results)
    {
        var table =
            "| work | threads | compared with | goal | measured | range of the rounds | limit | with TLS | limit with TLS | |\n|---|---|---|---|---|---|---|---|---|---|\n";
        foreach (var (work, peer, least) in All)
        {
            var theirs = peer == Soft ? results.Rounds(Soft, work).Select(round => round.PerSecond) : results.Rounds(Ours, work).Select(round => round.OpenSsl);
            if (Ratios(Ours) is { Length: > 0 } rounds)
            {
                var (name, ours) = (work.Size > 0 ? $"{work.Name} {work.Size >> 10} KiB" : work.Name, Results.Median(rounds));
                var others = string.Join(" | ", new[] { LocalLimit, Subject.OverTls, TlsLimit }.Select(other => $"{Results.Median(Ratios(other)):F2}"));
                table +=
                    $"| {name} | {work.Threads} | {peer} | {least:F2} | {ours:F2} | {Results.Range(rounds)} | {others} | {(ours >= least ? "met" : "**missed**")} |\n";
            }

            double[] Ratios(string subject) => [.. results.Rounds(subject, work).Zip(theirs, (round, speed) => round.PerSecond / speed)];
        }

        return table
            + "\nEach ratio is the median of the rounds' ratios. "
            + "Client and HSM use a [local socket](../docs/use/programs.md#hsms-on-the-same-machine), except in the columns for TLS. "
            + "A limit is the speed of a C program with only the callers' threads, the socket, the cryptography and a write to a log (`bench/load/limit.c`).\n";
    }
}
