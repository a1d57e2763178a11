namespace Strongroom.Deployment.Api.Records;

/// <summary>The subnet of a cluster in an availability zone.</summary>
/// <param name="Zone">The zone as HSMs name it, for example a for eu-west-1a.</param>
/// <param name="Subnet">The subnet's id, subnet-….</param>
internal sealed record ZoneSubnet(string Zone, string Subnet);
