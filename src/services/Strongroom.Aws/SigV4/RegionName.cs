using System.Text.RegularExpressions;

namespace Strongroom.Aws.SigV4;

/// <summary>
/// Checks the names of regions. Valid are those in CloudHSM's model and those of AWS's other partitions, such as eusc-de-east-1 and
/// us-iso-east-1. The endpoint serves every region, and each region has its own resources.
/// </summary>
public static partial class RegionName
{
    public static bool IsValid(string region) => Pattern().IsMatch(region);

    [GeneratedRegex(@"\A([a-z]{2}(-(gov|iso[a-z]?))?|eusc-[a-z]{2})-(east|west|north|south|central){1,2}-[0-9]\z")]
    private static partial Regex Pattern();
}
