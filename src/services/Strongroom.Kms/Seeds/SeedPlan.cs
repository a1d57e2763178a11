namespace Strongroom.Kms.Seeds;

/// <summary>The source of a test environment's keys, and the account and region that get them.</summary>
/// <param name="File">The path of a seed file. The file need not exist.</param>
/// <param name="Account">The account that gets the keys for which the file names none.</param>
/// <param name="Region">The region that gets the keys for which the file names none.</param>
public sealed record SeedPlan(string File, string Account, string Region)
{
    /// <summary>The result of a seed file when all its keys exist.</summary>
    public const string Done = "ok";

    /// <summary>
    /// Returns the path of the file with the result, which is beside the seed file. The result is <see cref="Done"/>, or a description of the error.
    /// </summary>
    public static string ResultOf(string file) => file + ".result";
}
