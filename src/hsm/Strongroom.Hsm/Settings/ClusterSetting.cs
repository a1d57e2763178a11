using System.Globalization;

namespace Strongroom.Hsm.Settings;

/// <summary>One setting of a cluster, with its name and its value as text. It is stored, sent and shown in this form.</summary>
/// <param name="Name">The name that cloudhsm-cli uses.</param>
/// <param name="Change">Returns the settings with a new value of this one, or null if the value is not allowed.</param>
/// <param name="IsOpen">Whether the setting is public, so that no login is needed to read it.</param>
/// <param name="IsOfFipsMode">Whether only clusters in FIPS mode have the setting.</param>
internal sealed record ClusterSetting(
    string Name,
    Func<ClusterSettings, string> Show,
    Func<ClusterSettings, string, ClusterSettings?> Change,
    bool IsOpen = false,
    bool IsOfFipsMode = false
)
{
    private const string On = "on";
    private const string Off = "off";
    private const int MaxDays = 3650;
    private static readonly TimeSpan MaxRevocation = TimeSpan.FromDays(1);

    public static IReadOnlyList<ClusterSetting> All { get; } =
    [
        OnOff("pkcs1-decryption", s => s.Pkcs1Decryption, (s, on) => s with { Pkcs1Decryption = on }),
        new("login-age", settings => FormatDuration(settings.LoginAge), ChangeLoginAge),
        OnOff("wrap-with-trusted", s => s.WrapWithTrusted, (s, on) => s with { WrapWithTrusted = on }, isOpen: true),
        new(
            "revocation-within",
            settings => FormatDuration(settings.RevocationWithin),
            (settings, value) => ParseDuration(value) is { } span && span <= MaxRevocation ? settings with { RevocationWithin = span } : null,
            IsOpen: true
        ),
        OnOff("auto-join", s => s.AutoJoin, (s, on) => s with { AutoJoin = on }, isOpen: true),
        new(
            "kms-retention",
            settings => FormatDuration(settings.KmsRetention),
            (settings, value) => ParseAge(value) is { TotalDays: >= 1 } age ? settings with { KmsRetention = age } : null
        ),
        OnOff("trusted-gcm-unwrap", s => s.TrustedGcmUnwrap, (s, on) => s with { TrustedGcmUnwrap = on }),
        OnOff("short-wrap-tags", s => s.ShortWrapTags, (s, on) => s with { ShortWrapTags = on }),
        OnOff("approve-rights", s => s.ApproveRights, (s, on) => s with { ApproveRights = on }, isOpen: true),
        OnOff("named-approvals", s => s.NamedApprovals, (s, on) => s with { NamedApprovals = on }, isOpen: true),
        OnOff("password-approvals", s => s.PasswordApprovals, (s, on) => s with { PasswordApprovals = on }, isOpen: true),
        OnOff("restart-unsealed", s => s.RestartUnsealed, (s, on) => s with { RestartUnsealed = on }, isOpen: true),
        OnOff("local-socket", s => s.LocalSocket, (s, on) => s with { LocalSocket = on }, isOpen: true),
        OnOff("strict-fips", s => s.StrictFips, (s, on) => s with { StrictFips = on }, isOpen: true, isOfFipsMode: true),
        OnOff("require-fips-provider", s => s.RequireFipsProvider, (s, on) => s with { RequireFipsProvider = on }, isOpen: true, isOfFipsMode: true),
    ];

    public static ClusterSetting? Find(string name) => All.FirstOrDefault(setting => setting.Name == name);

    private static ClusterSetting OnOff(
        string name,
        Func<ClusterSettings, bool> isOn,
        Func<ClusterSettings, bool, ClusterSettings> change,
        bool isOpen = false,
        bool isOfFipsMode = false
    )
    {
        return new ClusterSetting(name, ShowValue, ChangeValue, isOpen, isOfFipsMode);

        string ShowValue(ClusterSettings settings) => isOn(settings) ? On : Off;
        ClusterSettings? ChangeValue(ClusterSettings settings, string value) => value is On or Off ? change(settings, value == On) : null;
    }

    // Sets the login age. "off" is valid and means no limit. Returns null for an invalid value.
    private static ClusterSettings? ChangeLoginAge(ClusterSettings settings, string value)
    {
        TimeSpan? age = ParseAge(value);
        return age is not null || value == Off ? settings with { LoginAge = age } : null;
    }

    private static string FormatDuration(TimeSpan? age) =>
        age switch
        {
            null => Off,
            { Ticks: var ticks } when ticks % TimeSpan.TicksPerDay == 0 => WithUnit(ticks / TimeSpan.TicksPerDay, 'd'),
            { Ticks: var ticks } when ticks % TimeSpan.TicksPerHour == 0 => WithUnit(ticks / TimeSpan.TicksPerHour, 'h'),
            { Ticks: var ticks } when ticks % TimeSpan.TicksPerMinute == 0 => WithUnit(ticks / TimeSpan.TicksPerMinute, 'm'),
            { Ticks: var ticks } => WithUnit(ticks / TimeSpan.TicksPerSecond, 's'),
        };

    private static string WithUnit(long count, char unit) => string.Create(CultureInfo.InvariantCulture, $"{count}{unit}");

    // Like ParseDuration, but refuses seconds, so an age is at least one minute.
    private static TimeSpan? ParseAge(string value) => value.EndsWith('s') ? null : ParseDuration(value);

    // Parses 45s, 30m, 12h or 90d. Returns null unless it is positive and at most ten years.
    private static TimeSpan? ParseDuration(string value)
    {
        long ticksPerUnit = value switch
        {
            [_, .., 's'] => TimeSpan.TicksPerSecond,
            [_, .., 'm'] => TimeSpan.TicksPerMinute,
            [_, .., 'h'] => TimeSpan.TicksPerHour,
            [_, .., 'd'] => TimeSpan.TicksPerDay,
            _ => 0,
        };
        if (ticksPerUnit == 0 || !int.TryParse(value[..^1], NumberStyles.None, CultureInfo.InvariantCulture, out int count))
        {
            return null;
        }

        long maxCount = MaxDays * TimeSpan.TicksPerDay / ticksPerUnit;
        return count > 0 && count <= maxCount ? new TimeSpan(count * ticksPerUnit) : null;
    }
}
