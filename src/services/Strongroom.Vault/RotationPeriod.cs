using System.Globalization;
using System.Text.RegularExpressions;

namespace Strongroom.Vault;

/// <summary>Vault's parameter auto_rotate_period: a number of seconds, or a duration such as 90d or 2160h0m0s.</summary>
internal static partial class RotationPeriod
{
    public const string Name = "auto_rotate_period";
    public const int SecondsOfDay = 86_400;

    // The limits of EnableKeyRotation.
    private const int MinDays = 90;
    private const int MaxDays = 2560;

    /// <returns>the days; 0 turns rotation off; null if the request has no such parameter</returns>
    public static int? DaysOf(JsonObject request)
    {
        if (request[Name]?.ToString() is not { Length: > 0 } text)
        {
            return null;
        }

        var parts = Duration().Match(text);
        var seconds = (Part("d") * SecondsOfDay) + (Part("h") * 3600) + (Part("m") * 60) + Part("s");
        var days = seconds / SecondsOfDay;
        var isValid = parts.Success && seconds % SecondsOfDay == 0 && days is 0 or (>= MinDays and <= MaxDays);
        return isValid ? (int)days : throw Parameters.Invalid($"{Name} must be 0, or {MinDays} to {MaxDays} whole days here");

        long Part(string unit) => parts.Groups[unit] is { Success: true } part ? long.Parse(part.ValueSpan, CultureInfo.InvariantCulture) : 0;
    }

    [GeneratedRegex(@"^(?:(?<d>[0-9]{1,9})d)?(?:(?<h>[0-9]{1,9})h)?(?:(?<m>[0-9]{1,9})m)?(?:(?<s>[0-9]{1,9})s?)?\z")]
    private static partial Regex Duration();
}
