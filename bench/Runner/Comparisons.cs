using System.Diagnostics;
using System.Globalization;

namespace Strongroom.Bench;

/// <summary>The comparisons with SoftHSM2 and `openssl speed`, each with the limit that bench/load/limit measures.</summary>
internal static class Comparisons
{
    private const string LocalLimit = "local",
        TlsLimit = "tls",
        Ours = "Strongroom",
        Soft = "SoftHSM2",
        OpenSsl = "openssl speed";

    /// <summary>Like the workers of nginx.</summary>
    public static readonly Work SeveralPrograms = new("p256-sign", 1, Programs: 4);

    private static readonly (Work Work, string Peer)[] All =
    [
        (new("p256-sign", 1), Soft),
        (new("p256-sign", 4), Soft),
        (SeveralPrograms, Soft),
        (new("p256-sign", 16), OpenSsl),
        (new("p256-sign", 64), OpenSsl),
        (new("aes-gcm", 16, 1024), Soft),
        (new("aes-gcm", 16, 16384), Soft),
    ];

    public static bool Include(Work work) => All.Any(comparison => comparison.Work == work);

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
            "| work | threads | compared with | with TLS | limit with TLS | local socket | range of its rounds | limit with a local socket |\n|---|---|---|---|---|---|---|---|\n";
        foreach (var (work, peer) in All)
        {
            var theirs = peer == Soft ? results.Rounds(Soft, work).Select(round => round.PerSecond) : results.Rounds(Ours, work).Select(round => round.OpenSsl);
            if (Ratios(Ours) is { Length: > 0 } rounds)
            {
                var name =
                    work.Size > 0 ? $"{work.Name} {work.Size >> 10} KiB"
                    : work.Programs > 1 ? $"{work.Name}, {work.Programs} programs"
                    : work.Name;
                table +=
                    $"| {name} | {work.Threads} | {peer} | {Median(Subject.OverTls)} | {Median(TlsLimit)} | {Median(Ours)} | {Results.Range(rounds)} | {Median(LocalLimit)} |\n";
            }

            string Median(string subject) => Ratios(subject) is { Length: > 0 } ratios ? $"{Results.Median(ratios):F2}" : "";

            double[] Ratios(string subject) => [.. results.Rounds(subject, work).Zip(theirs, (round, speed) => round.PerSecond / speed)];
        }

        return table
            + "\nEach ratio is the median of the rounds' ratios. "
            + "All figures on this page are for a [local socket](../docs/use/programs.md#hsms-on-the-same-machine), except in the columns for TLS. "
            + "A limit is the speed of a C program with only the callers' threads, the socket, the cryptography and a write to a log (`bench/load/limit.c`).\n";
    }
}
