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

    private static readonly (string Name, string Title)[] Subjects =
    [
        (Subject.OverTls, "Strongroom, TLS"),
        (TlsLimit, "the limit, TLS"),
        (Ours, "Strongroom, local socket"),
        (LocalLimit, "the limit, local socket"),
    ];

    public static readonly string[] Columns = ["work", "threads", "speed of", "relative to", "median", "lowest round", "highest round"];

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

    /// <summary>Returns the cells for <see cref="Columns"/>, with one row for each pair that was measured.</summary>
    public static IEnumerable<string[]> Rows(Results results)
    {
        foreach (var (work, peer) in All)
        {
            var theirs = peer == Soft ? results.Rounds(Soft, work).Select(round => round.PerSecond) : results.Rounds(Ours, work).Select(round => round.OpenSsl);
            foreach (var (subject, title) in Subjects)
            {
                var ratios = results.Rounds(subject, work).Zip(theirs, (round, speed) => round.PerSecond / speed).ToArray();
                if (ratios.Length > 0)
                {
                    yield return [work.Title, $"{work.Threads}", title, peer, $"{Results.Median(ratios):F2}", $"{ratios.Min():F2}", $"{ratios.Max():F2}"];
                }
            }
        }
    }
}
