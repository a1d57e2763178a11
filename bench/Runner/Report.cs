using System.Globalization;
using System.Text;
using Spectre.Console;

namespace Strongroom.Bench;

/// <summary>Writes the table for the terminal and the page for the repository.</summary>
internal static class Report
{
    // With fewer keys, their memory is too small compared with the rest of the process.
    private const int EnoughForMemory = 100_000;

    private static readonly string[] Columns =
    [
        "work",
        "threads",
        "bytes",
        "keys",
        "a second",
        "p50 µs",
        "p99 µs",
        "max µs",
        "CPU µs client",
        "CPU µs HSM",
        "of the cores",
        "of openssl",
        "of PKCS#11",
        "SoftHSM2",
        "failures",
    ];

    public static void Print(Results results)
    {
        // This table fits into 80 columns. RESULTS.md has all columns.
        var table = new Table().Border(TableBorder.Simple).AddColumns("work", "threads", "a second", "p50 / p99 / max µs", "CPU µs app / HSM", "of openssl");
        foreach (var row in Rows(results))
        {
            var work =
                row[2].Length > 0 ? $"{row[0]} {row[2]} B"
                : row[3].Length > 0 ? $"{row[0]} of {row[3]}"
                : row[0];
            table.AddRow(new[] { work, row[1], row[4], $"{row[5]} / {row[6]} / {row[7]}", $"{row[8]} / {row[9]}", row[11] }.Select(Markup.Escape).ToArray());
        }

        AnsiConsole.Write(table);
        var derived = new Table().Border(TableBorder.Simple).AddColumns("figure", "measured");
        foreach (var (name, measured) in DerivedFigures(results))
        {
            derived.AddRow(Markup.Escape(name), measured);
        }

        AnsiConsole.Write(derived);
        Console.WriteLine(Comparisons.Table(results));
        if (results.AuditCost is { } cost)
        {
            AnsiConsole.MarkupLineInterpolated($"{DurableLine(cost)}");
        }
    }

    /// <summary>bench/RESULTS.md.</summary>
    public static string Markdown(Results results)
    {
        var text = new StringBuilder();
        void Line(string line) => text.Append(line).Append('\n');
        Line("# What was measured");
        Line("");
        Line(
            $"Written by `./bench/run`. Client, HSM and load generator share {Environment.ProcessorCount} cores. The figures are medians of {results.Plan.Rounds} rounds of {results.Plan.Seconds} s each. The maximum is that of all rounds."
        );
        Line(
            $"`openssl speed -multi 2` made {results.OpenSslOf("p256-sign"):N0} P-256 and {results.OpenSslOf("rsa2048-sign"):N0} RSA-2048 signatures a second. Other programs share the machine, so it ran before each measurement of signatures. Each comparison with it is the median of these pairs. [NOTES.md](NOTES.md) explains where the time is spent."
        );
        Line("");
        Line(Comparisons.Table(results));
        Line("| figure | measured |");
        Line("|---|---|");
        foreach (var (name, measured) in DerivedFigures(results))
        {
            Line($"| {name} | {measured} |");
        }

        if (results.AuditCost is { } cost)
        {
            Line("");
            Line(DurableLine(cost));
        }

        Line("");
        Line($"| {string.Join(" | ", Columns)} |");
        Line($"|{string.Concat(Enumerable.Repeat("---|", Columns.Length))}");
        foreach (var row in Rows(results))
        {
            Line($"| {string.Join(" | ", row)} |");
        }

        if (results.Populations.Count > 0)
        {
            Line("");
            Line(
                "Searches by label, one at a time, for a user who sees 1 % of the keys. The last three columns were measured after a start with that many keys."
            );
            Line("");
            Line("| keys | a second | p50 µs | p99 µs | 99 % within, in the HSM | within 50 µs, in the HSM | ready | bytes a key | SoftHSM2, all its own |");
            Line("|---|---|---|---|---|---|---|---|---|");
            foreach (var p in results.Populations)
            {
                Line(
                    $"| {Text(p.Keys)} | {Text(p.Find.PerSecond)} | {Text(p.Find.P50)} | {Text(p.Find.P99)} | {Text(p.P99Class)} µs | {p.Within50:P2} | {p.Ready.ToString("F1", CultureInfo.InvariantCulture)} s | {(p.Keys < EnoughForMemory ? "" : Text(p.BytesAKey))} | {(p.SoftHsmPerSecond is { } soft ? Text(soft) : "")} |"
                );
            }
        }

        return text.ToString();
    }

    private static IEnumerable<string[]> Rows(Results results)
    {
        foreach (var work in results.Plan.Works)
        {
            if (results.Of("Strongroom", work) is not { } ours)
            {
                continue;
            }

            yield return
            [
                work.Name,
                Text(work.Threads),
                Blank(work.Size),
                Blank(work.Keys),
                Text(ours.PerSecond),
                Text(ours.P50),
                Text(ours.P99),
                Text(ours.Max),
                ours.ClientCpu.ToString("F1", CultureInfo.InvariantCulture),
                ours.HsmCpu.ToString("F1", CultureInfo.InvariantCulture),
                Ratio(ours.PerSecond * (ours.ClientCpu + ours.HsmCpu) / 1e6 / Environment.ProcessorCount),
                results.BesideOpenSsl(work, ShareOfOpenSsl) is { } share ? Ratio(share) : "",
                work.Direct is { } direct && results.Of("Strongroom", direct) is { } alone ? Ratio(ours.PerSecond / alone.PerSecond) : "",
                results.Of("SoftHSM2", work) is { } soft ? Text(soft.PerSecond) : "",
                Text(ours.Failures),
            ];
        }
    }

    private static IEnumerable<(string Name, string Measured)> DerivedFigures(Results results)
    {
        if (results.BesideOpenSsl(new Work("rsa2048-sign", 16), ShareOfOpenSsl) is { } share)
        {
            yield return ("rsa2048-sign, 16 threads: speed relative to openssl speed", Ratio(share));
        }

        foreach (var threads in (int[])[16, 64])
        {
            if (results.BesideOpenSsl(new Work("p256-sign", threads), m => m.HsmCpu / MicrosecondsOfOpenSsl(m)) is { } ratio)
            {
                yield return ($"p256-sign, {threads} threads: the HSM's CPU time relative to libcrypto's own", Ratio(ratio));
            }
        }

        if (results.BesideOpenSsl(new Work("p256-sign", 1), m => m.P50 - MicrosecondsOfOpenSsl(m)) is { } overhead)
        {
            yield return ("p256-sign, 1 thread: time on top of the signature", $"{overhead:F0} µs");
        }

        if (
            results.Of("Strongroom", new Work("echo", 16, 16384, OnSoftHsm: false)) is { } echo
            && results.Of("Strongroom", new Work("aes-gcm", 16, 16384)) is { } gcm
        )
        {
            yield return ("aes-gcm 16 KiB: speed relative to an echo of the same frames", Ratio(gcm.PerSecond / echo.PerSecond));
        }

        if (results.AuditCost is { } cost)
        {
            yield return ("p256-sign, 16 threads: speed relative to the same without the audit log", Ratio(cost.With / cost.Without));
        }
    }

    private static string DurableLine(AuditCost cost) =>
        $"With `durable`, each reply waiting for an fsync: {Text(cost.Durable)} p256-sign a second at 16 threads, {Ratio(cost.Durable / cost.With)} of the default; {Text(cost.Events)} events and {Text(cost.Syncs)} fsyncs a second.";

    private static double ShareOfOpenSsl(Measurement round) => round.PerSecond / round.OpenSsl;

    // Each of openssl's two processes makes half of the signatures.
    private static double MicrosecondsOfOpenSsl(Measurement round) => 2e6 / round.OpenSsl;

    private static string Text(double value) => value.ToString("N0", CultureInfo.InvariantCulture);

    private static string Blank(int value) => value == 0 ? "" : Text(value);

    private static string Ratio(double value) => value.ToString("F2", CultureInfo.InvariantCulture);
}
