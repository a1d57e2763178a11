using System.Globalization;
using Strongroom.Deployment.Clusters.Usage.Metering;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.AdminCli.Status;

/// <summary><c>strongroom usage show</c> shows what each cluster used in each month, for bills within a company.</summary>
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
        ExampleHelp.Group(
            "usage",
            "Show what the clusters have used.",
            DeploymentCommand.Create(
                "show",
                "Show what each cluster used in each month, on all machines: HSM-hours, operations, backups. Times when the supervisor did not run are added afterwards.",
                "strongroom usage show --month 2026-12 --prices prices.json",
                RunAsync,
                Month,
                Prices,
                Csv,
                CommandLineOptions.Json
            )
        );

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var month = parsed.GetValue(Month);
        if (month is not null && !DateOnly.TryParseExact(month, "yyyy-MM", CultureInfo.InvariantCulture, DateTimeStyles.None, out _))
        {
            throw new RefusalException($"'{month}' is not a month. Write it like 2026-12.");
        }

        var layout = parsed.Layout();
        var prices = parsed.GetValue(Prices) is { } file ? PriceList.Read(file) : PriceList.ReadOwn(layout);
        var total = await UsageOfMachines.ReadAsync(layout, month, cancel);
        Array.ForEach(total.Lacks, Answer.Lacks);
        PrintedUsage[] rows =
        [
            .. total.Months.Select(usage => new PrintedUsage(
                usage.Month,
                usage.Cluster,
                usage.Account,
                Math.Round(usage.HsmHours, 2),
                usage.Operations,
                Math.Round(usage.BackupGibHours, 3),
                prices?.CostOf(usage),
                prices?.Currency
            )),
        ];
        if (parsed.WantsJson())
        {
            Results.Print(rows, PrintedJson.Default.PrintedUsageArray);
            return;
        }

        string[] headings = prices is null ? Headings : [.. Headings, prices.Currency];
        string[][] lines = [.. rows.Select(FormatRow)];
        if (parsed.GetValue(Csv))
        {
            Array.ForEach([headings, .. lines], line => Screen.Line(string.Join(',', line)));
        }
        else
        {
            Screen.Table(headings, lines, line => [.. line.Select(text => new Cell(text))]);
        }
    }

    private static string[] FormatRow(PrintedUsage row)
    {
        string[] line =
        [
            row.Month,
            row.Cluster,
            row.Account,
            FormatNumber(row.HsmHours, "0.00"),
            FormatNumber(row.Operations, "0"),
            FormatNumber(row.BackupGibHours, "0.000"),
        ];
        return row.Cost is { } cost ? [.. line, cost.ToString("0.00", CultureInfo.InvariantCulture)] : line;
    }

    private static string FormatNumber(double value, string format) => value.ToString(format, CultureInfo.InvariantCulture);
}
