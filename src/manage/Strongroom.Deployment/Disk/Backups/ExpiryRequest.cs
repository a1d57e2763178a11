using System.Globalization;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>
/// DIR/regions/REGION/backups/BACKUP.expiring: a person's decision to delete a backup of a lost deployment. The file has one line:
/// <c>1 ASKED DUE last|replaced</c>, with Unix seconds. The decision is valid only while the repository has a notice, which is an empty file of the same name.
/// </summary>
/// <param name="IncludesLast">Whether the backup is deleted even if no other backup can restore its cluster.</param>
internal sealed record ExpiryRequest(string Backup, DateTimeOffset Asked, DateTimeOffset Due, bool IncludesLast)
{
    public const string Ending = ".expiring";

    public static string FileOf(Layout layout, string region, string backup) => Path.Combine(layout.RegionBackups(region), backup + Ending);

    /// <summary>Returns a region's requests by backup id. A damaged file requests nothing.</summary>
    public static Dictionary<string, ExpiryRequest> ReadAll(Layout layout, string region) =>
        IfPresent.ListFiles(layout.RegionBackups(region), "*" + Ending).Select(Read).OfType<ExpiryRequest>().ToDictionary(request => request.Backup);

    public void Write(Layout layout, string region) =>
        PrivateFile.Write(
            FileOf(layout, region, Backup),
            string.Create(CultureInfo.InvariantCulture, $"1 {Asked.ToUnixTimeSeconds()} {Due.ToUnixTimeSeconds()} {(IncludesLast ? "last" : "replaced")}\n")
        );

    public static void Delete(Layout layout, string region, string backup)
    {
        File.Delete(FileOf(layout, region, backup));
        DiskSync.Directory(layout.RegionBackups(region));
    }

    // Parses "1 ASKED DUE SCOPE": the format version, two Unix times, and "last" or "replaced".
    // Returns null if the file is gone or damaged.
    private static ExpiryRequest? Read(string file)
    {
        try
        {
            return File.ReadAllText(file).Trim().Split(' ') is ["1", var asked, var due, var scope]
                ? new(Path.GetFileNameWithoutExtension(file), ParseTime(asked), ParseTime(due), scope == "last")
                : null;
        }
        catch (Exception unusable) when (unusable is FileNotFoundException or FormatException or OverflowException or ArgumentOutOfRangeException)
        {
            return null;
        }

        static DateTimeOffset ParseTime(string seconds) => DateTimeOffset.FromUnixTimeSeconds(long.Parse(seconds, CultureInfo.InvariantCulture));
    }
}
