using System.Globalization;
using System.Text.Json;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.AdminCli.Status;

/// <summary><c>strongroom usage</c> shows what each cluster used in each month, for bills within a company.</summary>
internal static class UsageCommand
{
    private static readonly string[] Headings = ["month", "cluster", "account", "HSM-hours", "operations", "backup GiB-hours"];
    private static readonly Option<string?> Month = new("--month") { Description = "only this one, UTC", HelpName = "YYYY-MM" };
    private static readonly Option<string?> Prices = new("--prices")
    {
        Description = "a price list (JSON) that adds a cost column; docs/operate/usage.md has an example (default: the list from `strongroom apply`, if any)",
        HelpName = "FILE",
    };
    private static readonly Option<bool> Csv = new("--csv") { Description = "print comma-separated values" };

    /// <summary>One row, as <c>--json</c> prints it.</summary>
    public sealed record PrintedUsage(
        string Month,
        string Cluster,
        string Account,
        double HsmHours,
        ulong Operations,
        double BackupGibHours,
        decimal? Cost,
        string? Currency
    );

    public static Command Create() =>
        CommandLineOptions.Command(
            "usage",
            "Show what each cluster used in each month: HSM-hours, operations, backups. Times when the supervisor did not run are added afterwards.",
            "strongroom usage --month 2026-12 --prices prices.json",
            Run,
            CommandLineOptions.Directory,
            Month,
            Prices,
            Csv,
            CommandLineOptions.Json
        );

    private static Task<int> Run(ParseResult parsed, CancellationToken cancel)
    {
        if (parsed.GetValue(Month) is { } wanted && !DateOnly.TryParseExact(wanted, "yyyy-MM", CultureInfo.InvariantCulture, DateTimeStyles.None, out _))
        {
            throw new RefusalException($"'{wanted}' is not a month. Write it like 2026-12.");
        }

        var layout = parsed.Layout();
        var prices = parsed.GetValue(Prices) is { } file ? PriceList.Read(file) : PriceList.ReadOwn(layout);
        PrintedUsage[] rows =
        [
            .. UsageFile
                .Read(layout)
                .Months.Where(one => parsed.GetValue(Month) is not { } month || one.Month == month)
                .Select(one => new PrintedUsage(
                    one.Month,
                    one.Cluster,
                    one.Account,
                    Math.Round(one.HsmHours, 2),
                    one.Operations,
                    Math.Round(one.BackupGibHours, 3),
                    prices?.CostOf(one),
                    prices?.Currency
                )),
        ];
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Screen.Line(JsonSerializer.Serialize(rows, PrintedJson.Default.PrintedUsageArray));
            return Task.FromResult(0);
        }

        string[] headings = prices is null ? Headings : [.. Headings, prices.Currency];
        string[][] lines = [.. rows.Select(row => Line(row))];
        if (parsed.GetValue(Csv))
        {
            Screen.Line(string.Join('\n', lines.Prepend(headings).Select(line => string.Join(',', line))));
        }
        else
        {
            Screen.Table(headings, [.. lines.Select(line => line.Select(text => new Cell(text)).ToArray())]);
        }

        return Task.FromResult(0);
    }

    private static string[] Line(PrintedUsage row)
    {
        string[] line = [row.Month, row.Cluster, row.Account, Number(row.HsmHours, "0.00"), Number(row.Operations, "0"), Number(row.BackupGibHours, "0.000")];
        return row.Cost is { } cost ? [.. line, cost.ToString("0.00", CultureInfo.InvariantCulture)] : line;
    }

    private static string Number(double value, string format) => value.ToString(format, CultureInfo.InvariantCulture);
}
