namespace Strongroom.Migration.KmsKeys;

/// <summary>
/// A repeated run can't tell whether the source was opened or the target was locked down. So it gives an existing key more access only on request.
/// </summary>
internal static class Loosening
{
    public static MoveResult Refuse(string difference, string change) => MoveResult.Failed($"{difference}; --loosen {change}");
}
