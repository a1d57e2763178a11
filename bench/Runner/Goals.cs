using System.Diagnostics;
using System.Globalization;

namespace Strongroom.Bench;

/// <summary>The goals beside SoftHSM2 and `openssl speed`, each with the limit that bench/load/limit measures.</summary>
internal static class Goals
{
    private const string Limit = "limit",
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

    public static void MeasureLimit(string root, Work work, Results results)
    {
        if (All.Any(goal => goal.Work == work))
        {
            var start = new ProcessStartInfo(Path.Combine(root, "bench/load/limit"), [work.Name, $"{work.Threads}", $"{work.Size}"])
            {
                RedirectStandardOutput = true,
            };
            using var process = Process.Start(start)!;
            results.Add(new(Limit, work, double.Parse(process.StandardOutput.ReadToEnd(), CultureInfo.InvariantCulture), 0, 0, 0, 0, 0, 0));
        }
    }

    public static string Table(Results results)
    {
        var table = "| work | threads | compared with | goal | measured | limit | |\n|---|---|---|---|---|---|---|\n";
        foreach (var (work, peer, least) in All)
        {
            var theirs = peer == Soft ? results.Of(Soft, work)?.PerSecond : results.BesideOpenSsl(work, round => round.OpenSsl);
            var ratio = results.BesideOpenSsl(work, round => round.PerSecond / round.OpenSsl);
            if ((peer == Soft ? results.Of("Strongroom", work)?.PerSecond / theirs : ratio) is { } ours)
            {
                var name = work.Size > 0 ? $"{work.Name} {work.Size >> 10} KiB" : work.Name;
                var limit = results.Of(Limit, work)?.PerSecond / theirs;
                table += $"| {name} | {work.Threads} | {peer} | {least:F2} | {ours:F2} | {limit:F2} | {(ours >= least ? "met" : "**missed**")} |\n";
            }
        }

        return table + "\nThe limit is that of a C program with only TLS, the cryptography and a write to a log (`bench/load/limit.c`).\n";
    }
}
