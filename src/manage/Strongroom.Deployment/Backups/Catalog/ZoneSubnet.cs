namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>The subnet of a cluster in an availability zone.</summary>
/// <param name="Zone">The zone as HSMs name it, for example a for eu-west-1a.</param>
public sealed record ZoneSubnet(string Zone, string Subnet)
{
    /// <summary>The subnet in a zone, for clusters that commands created.</summary>
    public static ZoneSubnet Of(string account, string region, string zone) => new(zone, Arns.NetworkId("subnet", $"{account} {region} {zone}"));
}
