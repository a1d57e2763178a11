namespace Strongroom.CloudHsmApi;

/// <summary>Converts the names of availability zones. In AWS, the name is the region and a letter, for example eu-west-1a. HSMs use only the letter.</summary>
internal static class ZoneName
{
    /// <summary>Returns eu-west-1a for a. If a command gave the zone another kind of name, that name is returned unchanged.</summary>
    public static string InRegion(string region, string zone) => zone.Length == 1 ? region + zone : zone;

    /// <summary>The zone as HSMs name it; null if it is in another region.</summary>
    public static string? ToHsmZone(string region, string name) =>
        name.Length == region.Length + 1 && name.StartsWith(region, StringComparison.Ordinal) ? name[^1..] : null;
}
