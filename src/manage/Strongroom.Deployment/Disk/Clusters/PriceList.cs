using System.Text.Json;
using Strongroom.Deployment.Clusters.Usage;

namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>The prices for <c>strongroom usage show</c>. Anything without a price is free.</summary>
/// <param name="Currency">For example USD.</param>
/// <param name="MillionOperations">The price of a million operations with keys.</param>
/// <param name="BackupGibMonth">The price of one GiB of backups for 730 hours.</param>
public sealed record PriceList(string Currency, decimal HsmHour, decimal MillionOperations, decimal BackupGibMonth)
{
    private const decimal HoursOfMonth = 730;
    private const decimal Million = 1_000_000;

    /// <summary>The deployment's own price list, which <c>strongroom apply</c> writes.</summary>
    public static string FileOf(Layout layout) => Path.Combine(layout.Root, "prices.json");

    /// <exception cref="RefusalException">The file is not a valid price list.</exception>
    public static PriceList Read(string path)
    {
        try
        {
            var prices = SavedJson.Read(path, PriceJson.Default.PriceList);
            if (prices is not { Currency.Length: > 0, HsmHour: >= 0, MillionOperations: >= 0, BackupGibMonth: >= 0 })
            {
                throw new RefusalException(
                    $"{path} is not a price list: it needs \"currency\", and prices that are not negative.",
                    """{"currency": "EUR", "hsm_hour": 1.50}"""
                );
            }

            return prices;
        }
        catch (JsonException error)
        {
            throw new RefusalException($"{path} is not a price list: {error.Message}");
        }
    }

    public static PriceList? ReadOwn(Layout layout) => File.Exists(FileOf(layout)) ? Read(FileOf(layout)) : null;

    internal void Write(Layout layout) => PrivateFile.WriteJson(FileOf(layout), this, PriceJson.Default.PriceList);

    public decimal CostOf(UsageMonth used)
    {
        var hsmCost = (decimal)used.HsmHours * HsmHour;
        var operationCost = used.Operations / Million * MillionOperations;
        var backupCost = (decimal)used.BackupGibHours / HoursOfMonth * BackupGibMonth;
        return decimal.Round(hsmCost + operationCost + backupCost, 2);
    }
}
