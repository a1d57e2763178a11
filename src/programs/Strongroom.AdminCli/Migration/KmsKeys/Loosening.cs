using System.CommandLine;

namespace Strongroom.AdminCli.Migration.KmsKeys;

/// <summary>
/// A repeated run can't tell whether the source was opened or the target was locked down. So it gives an existing key more access only on request.
/// </summary>
internal static class Loosening
{
    public static Option<bool> Option { get; } =
        new("--loosen") { Description = "also make changes to earlier copies that can give more access; list them with --dry-run first" };

    public static MoveResult Refuse(string difference, string change) => MoveResult.Failed($"{difference}; --loosen {change}");
}
