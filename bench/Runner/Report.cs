using System.Globalization;
using Spectre.Console;

namespace Strongroom.Bench;

/// <summary>Writes the table for the terminal and the page for the repository.</summary>
internal static class Report
{
    // With fewer keys, their memory is too small compared with the rest of the process.
    private const int EnoughForMemory = 100_000;

    // This many columns fit into 80 characters.
    private const int TerminalColumns = 5;

    private static readonly string[] Columns =
    [
        "work",
        "threads",
        "calls a second",
        "median, µs",
        "99th percentile, µs",
        "longest, µs",
        "client's CPU time, µs",
        "HSM's CPU time, µs",
        "share of the cores",
        "failed",
    ];

    private static readonly string[] SearchColumns =
    [
        "keys",
        "searches a second",
        "median, µs",
        "99th percentile, µs",
        "99 % in the HSM within, µs",
        "within 50 µs in the HSM, %",
        "start of the HSM, s",
    ];

    public static void Print(Results results)
    {
        var table = new Table().Border(TableBorder.Simple).AddColumns(Columns[..TerminalColumns]);
        foreach (var row in Rows(results))
        {
            table.AddRow(row.Take(TerminalColumns).Select(Markup.Escape).ToArray());
        }

        AnsiConsole.Write(table);
        Console.WriteLine("bench/RESULTS.md has all figures.");
    }

    /// <summary>bench/RESULTS.md.</summary>
    public static string Markdown(Results results) =>
        string.Join("\n\n", Introduction(results).Concat(Ratios(results)).Concat(Calls(results)).Concat(Searches(results))) + "\n";

    private static IEnumerable<string> Introduction(Results results)
    {
        var plan = results.Plan;
        yield return "# One program and one HSM";
        yield return plan.Rounds == 1
            ? $"Written by `./bench/run --quick`. The figures are from one round of {plan.Seconds} s, so they are too rough for ratios."
            : $"Written by `./bench/run`. The figures are medians of {plan.Rounds} rounds of {plan.Seconds} s. The longest time is that of all rounds.";
        yield return $"Client, HSM and load generator share {Environment.ProcessorCount} cores. "
            + "The client uses a [local socket](../docs/use/programs.md#hsms-on-the-same-machine), unless a row names TLS. "
            + "[NOTES.md](NOTES.md) explains where the time is spent.";
    }

    private static IEnumerable<string> Ratios(Results results)
    {
        if (results.Plan.Rounds == 1)
        {
            yield break;
        }

        yield return "## Ratios";
        yield return "Other programs share the machine, so each round measures Strongroom and its peers in turn. "
            + "The limit is a C program with only the callers' threads, the socket, the cryptography and a write to a log (`bench/load/limit.c`).";
        yield return TableOf(Comparisons.Columns, Comparisons.Rows(results));
        yield return TableOf(["work", "threads", "comparison", "ratio"], OtherRatios(results));
        if (results.BesideOpenSsl(new Work("p256-sign", 1), m => m.P50 - MicrosecondsOfOpenSsl(m)) is { } overhead)
        {
            yield return $"With 1 thread, a call of p256-sign takes {overhead:F0} µs longer than the signature itself.";
        }
    }

    private static IEnumerable<string> Calls(Results results)
    {
        yield return "## Calls";
        yield return TableOf(Columns, Rows(results));
        if (results.AuditCost is { } cost)
        {
            yield return "With the audit log's setting `durable`, each reply waits for an fsync. "
                + $"16 threads then made {Text(cost.Durable)} P-256 signatures a second, with {Text(cost.Events)} events and {Text(cost.Syncs)} fsyncs.";
        }

        var (p256, rsa) = (results.OpenSslOf("p256-sign"), results.OpenSslOf("rsa2048-sign"));
        yield return "## Peers";
        yield return $"`openssl speed -multi 2` made {Text(p256)} P-256 and {Text(rsa)} RSA-2048 signatures a second.";
        if (RowsWithSoftHsm(results).ToArray() is { Length: > 0 } rows)
        {
            yield return TableOf(["work", "threads", "Strongroom, calls a second", "SoftHSM2, calls a second"], rows);
        }
    }

    private static IEnumerable<string> Searches(Results results)
    {
        yield return "## Searches";
        yield return "A user who sees 1 % of the keys searches by label, with one thread. The start of the HSM is measured once.";
        yield return TableOf(SearchColumns, results.Populations.Select(SearchRow));
        foreach (var population in results.Populations)
        {
            if (population.SoftHsmPerSecond is { } soft)
            {
                yield return $"In one round, SoftHSM2 made {Text(soft)} searches a second for a user who sees all {Text(population.Keys)} keys.";
            }

            if (population.Keys >= EnoughForMemory)
            {
                yield return $"After a start with {Text(population.Keys)} keys, the HSM used {Text(population.BytesAKey)} bytes of memory for each key.";
            }
        }
    }

    private static string[] SearchRow(Population p) =>
        [Text(p.Keys), Text(p.Find.PerSecond), Text(p.Find.P50), Text(p.Find.P99), Text(p.P99Class), $"{100 * p.Within50:F2}", $"{p.Ready:F1}"];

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
                work.Title,
                Text(work.Threads),
                Text(ours.PerSecond),
                Text(ours.P50),
                Text(ours.P99),
                Text(ours.Max),
                ours.ClientCpu.ToString("F1", CultureInfo.InvariantCulture),
                ours.HsmCpu.ToString("F1", CultureInfo.InvariantCulture),
                Ratio(ours.PerSecond * (ours.ClientCpu + ours.HsmCpu) / 1e6 / Environment.ProcessorCount),
                Text(ours.Failures),
            ];
        }
    }

    private static IEnumerable<string[]> RowsWithSoftHsm(Results results)
    {
        foreach (var work in results.Plan.Works)
        {
            if (results.Of("Strongroom", work) is { } ours && results.Of("SoftHSM2", work) is { } soft)
            {
                yield return [work.Title, Text(work.Threads), Text(ours.PerSecond), Text(soft.PerSecond)];
            }
        }
    }

    private static IEnumerable<string[]> OtherRatios(Results results)
    {
        foreach (var work in results.Plan.Works)
        {
            if (results.BesideOpenSsl(work, ShareOfOpenSsl) is { } share)
            {
                yield return RatioRow(work, "speed relative to openssl speed", share);
            }

            if (work.Direct is { } direct && results.Of("Strongroom", work) is { } ours && results.Of("Strongroom", direct) is { } alone)
            {
                yield return RatioRow(work, "speed relative to PKCS#11", ours.PerSecond / alone.PerSecond);
            }
        }

        var signing = new Work("p256-sign", 16);
        foreach (var work in new[] { signing, signing with { Threads = 64 } })
        {
            if (results.BesideOpenSsl(work, m => m.HsmCpu / MicrosecondsOfOpenSsl(m)) is { } ratio)
            {
                yield return RatioRow(work, "the HSM's CPU time relative to libcrypto's own", ratio);
            }
        }

        if (
            results.Of("Strongroom", new Work("echo", 16, 16384, OnSoftHsm: false)) is { } echo
            && results.Of("Strongroom", new Work("aes-gcm", 16, 16384)) is { } gcm
        )
        {
            yield return RatioRow(gcm.Work, "speed relative to an echo of the same frames", gcm.PerSecond / echo.PerSecond);
        }

        if (results.AuditCost is { } cost)
        {
            yield return RatioRow(signing, "speed relative to the same without the audit log", cost.With / cost.Without);
            yield return RatioRow(signing, "speed with `durable` relative to the default", cost.Durable / cost.With);
        }
    }

    private static string[] RatioRow(Work work, string comparison, double ratio) => [work.Title, Text(work.Threads), comparison, Ratio(ratio)];

    private static string TableOf(string[] columns, IEnumerable<string[]> rows) =>
        string.Join('\n', rows.Select(Line).Prepend("|" + string.Concat(columns.Select(_ => "---|"))).Prepend(Line(columns)));

    private static string Line(string[] cells) => $"| {string.Join(" | ", cells)} |";

    private static double ShareOfOpenSsl(Measurement round) => round.PerSecond / round.OpenSsl;

    // Each of openssl's two processes makes half of the signatures.
    private static double MicrosecondsOfOpenSsl(Measurement round) => 2e6 / round.OpenSsl;

    private static string Text(double value) => value.ToString("N0", CultureInfo.InvariantCulture);

    private static string Ratio(double value) => value.ToString("F2", CultureInfo.InvariantCulture);
}
