namespace Strongroom.CloudHsmApi;

/// <summary>Converts the names of availability zones. In AWS, the name is the region and a letter, for example eu-west-1a. HSMs use only the letter.</summary>
internal static class ZoneName
{
    /// <summary>Adds the region to a one-letter zone: "a" becomes "eu-west-1a". Other names stay.</summary>
    public static string InRegion(string region, string zone) => zone.Length == 1 ? region + zone : zone;

    /// <summary>The zone as HSMs name it; null if it is in another region.</summary>
    public static string? ToHsmZone(string region, string name) =>
        name.Length == region.Length + 1 && name.StartsWith(region, StringComparison.Ordinal) ? name[^1..] : null;
}
