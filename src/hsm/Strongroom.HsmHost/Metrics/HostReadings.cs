using Strongroom.Metrics;

namespace Strongroom.HsmHost.Metrics;

/// <summary>Metrics for resources that can run out: certificates and disks.</summary>
internal static class HostReadings
{
    /// <summary>Returns when and how soon each certificate expires. For a chain, the first to expire counts.</summary>
    public static IEnumerable<Counter> ExpiryGauges(IEnumerable<CertificateExpiry> certificates, DateTimeOffset now)
    {
        foreach (var chain in certificates.GroupBy(expiry => expiry.Name))
        {
            var first = chain.MinBy(expiry => expiry.NotAfter)!;
            var label = $"{{certificate=\"{first.Name}\"}}";
            var notAfter = (ulong)Math.Max(0, first.NotAfter.ToUnixTimeSeconds());
            var warning = (ulong)TimeSpan.FromDays(first.GetWarningDays(now)).TotalSeconds;
            yield return new($"strongroom_certificate_expiry_timestamp_seconds{label}", notAfter, IsGauge: true);
            yield return new($"strongroom_certificate_expiry_warning_seconds{label}", warning, IsGauge: true);
        }
    }

    /// <summary>Returns the free space of the disks. A disk that can't be read has no line.</summary>
    public static IEnumerable<Counter> FreeSpaceGauges(Disks disks) =>
        from disk in disks.All
        let free = FindFreeBytes(disk.Path)
        where free is not null
        select new Counter($"strongroom_disk_free_bytes{{disk=\"{disk.Name}\"}}", free.Value, IsGauge: true);

    public static IEnumerable<Counter> DiskFullGauges(Disks disks, IReadOnlyList<string> full) =>
        disks.All.Select(disk => new Counter($"strongroom_disk_full{{disk=\"{disk.Name}\"}}", full.Contains(disk.Name) ? 1UL : 0UL, IsGauge: true));

    private static ulong? FindFreeBytes(string path)
    {
        try
        {
            return (ulong)new DriveInfo(path).AvailableFreeSpace;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }
}
