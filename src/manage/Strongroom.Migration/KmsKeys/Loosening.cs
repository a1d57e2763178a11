namespace Strongroom.Migration.KmsKeys;

/// <summary>An existing copy gets more access only on request, because it may have been locked down on purpose.</summary>
internal static class Loosening
{
    /// <summary>Returns a failure that names the difference, and the change that --loosen would make.</summary>
    public static MoveResult Refuse(string difference, string change) => MoveResult.Failed($"{difference}; --loosen {change}");
}
