namespace Strongroom.Deployment;

/// <summary>The oldest version that can run beside this one.</summary>
internal static class OldestVersion
{
    public const string Number = "0.11.0";

    /// <summary>Why a program that is too old can't be used.</summary>
    public const string Cause = $"it runs a version before {Number}. `strongroom upgrade --check` prints the steps";

    public const string HowToStop =
        "Make a backup with the old programs, and run `strongroom stop` there. Then install this version: docs/operate/upgrading.md";

    /// <summary>Whether <paramref name="version"/> is too old. False if it is not known.</summary>
    public static bool IsAfter(string? version) => Version.TryParse(version, out var parsed) && parsed < Version.Parse(Number);
}
