using System.Globalization;

namespace Strongroom.Hsm.Settings;

/// <summary>One setting of a cluster, with its name and its value as text. It is stored, sent and shown in this form.</summary>
/// <param name="Name">The name that cloudhsm-cli uses.</param>
/// <param name="Show">Returns its value.</param>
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
        new(
            "pkcs1-decryption",
            settings => Word(settings.Pkcs1Decryption),
            (settings, value) => Switch(value) is { } on ? settings with { Pkcs1Decryption = on } : null
        ),
        new(
            "login-age",
            settings => Words(settings.LoginAge),
            (settings, value) =>
                value == Off ? settings with { LoginAge = null }
                : Age(value) is { } age ? settings with { LoginAge = age }
                : null
        ),
        new(
            "wrap-with-trusted",
            settings => Word(settings.WrapWithTrusted),
            (settings, value) => Switch(value) is { } on ? settings with { WrapWithTrusted = on } : null,
            IsOpen: true
        ),
        new(
            "revocation-within",
            settings => Words(settings.RevocationWithin),
            (settings, value) => Span(value) is { } span && span <= MaxRevocation ? settings with { RevocationWithin = span } : null,
            IsOpen: true
        ),
        new(
            "auto-join",
            settings => Word(settings.AutoJoin),
            (settings, value) => Switch(value) is { } on ? settings with { AutoJoin = on } : null,
            IsOpen: true
        ),
        new(
            "kms-retention",
            settings => Words(settings.KmsRetention),
            (settings, value) => Age(value) is { TotalDays: >= 1 } age ? settings with { KmsRetention = age } : null
        ),
        new(
            "trusted-gcm-unwrap",
            settings => Word(settings.TrustedGcmUnwrap),
            (settings, value) => Switch(value) is { } on ? settings with { TrustedGcmUnwrap = on } : null
        ),
        new(
            "short-wrap-tags",
            settings => Word(settings.ShortWrapTags),
            (settings, value) => Switch(value) is { } on ? settings with { ShortWrapTags = on } : null
        ),
        new(
            "approve-rights",
            settings => Word(settings.ApproveRights),
            (settings, value) => Switch(value) is { } on ? settings with { ApproveRights = on } : null,
            IsOpen: true
        ),
        new(
            "named-approvals",
            settings => Word(settings.NamedApprovals),
            (settings, value) => Switch(value) is { } on ? settings with { NamedApprovals = on } : null,
            IsOpen: true
        ),
        new(
            "password-approvals",
            settings => Word(settings.PasswordApprovals),
            (settings, value) => Switch(value) is { } on ? settings with { PasswordApprovals = on } : null,
            IsOpen: true
        ),
        new(
            "restart-unsealed",
            settings => Word(settings.RestartUnsealed),
            (settings, value) => Switch(value) is { } on ? settings with { RestartUnsealed = on } : null,
            IsOpen: true
        ),
        new(
            "local-socket",
            settings => Word(settings.LocalSocket),
            (settings, value) => Switch(value) is { } on ? settings with { LocalSocket = on } : null,
            IsOpen: true
        ),
        new(
            "strict-fips",
            settings => Word(settings.StrictFips),
            (settings, value) => Switch(value) is { } on ? settings with { StrictFips = on } : null,
            IsOpen: true,
            IsOfFipsMode: true
        ),
        new(
            "require-fips-provider",
            settings => Word(settings.RequireFipsProvider),
            (settings, value) => Switch(value) is { } on ? settings with { RequireFipsProvider = on } : null,
            IsOpen: true,
            IsOfFipsMode: true
        ),
    ];

    public static ClusterSetting? Find(string name) => All.FirstOrDefault(setting => setting.Name == name);

    private static string Word(bool value) => value ? On : Off;

    private static bool? Switch(string value) =>
        value switch
        {
            On => true,
            Off => false,
            _ => null,
        };

    private static string Words(TimeSpan? age) =>
        age switch
        {
            null => Off,
            { Ticks: var ticks } when ticks % TimeSpan.TicksPerDay == 0 => Invariant(ticks / TimeSpan.TicksPerDay, 'd'),
            { Ticks: var ticks } when ticks % TimeSpan.TicksPerHour == 0 => Invariant(ticks / TimeSpan.TicksPerHour, 'h'),
            { Ticks: var ticks } when ticks % TimeSpan.TicksPerMinute == 0 => Invariant(ticks / TimeSpan.TicksPerMinute, 'm'),
            { Ticks: var ticks } => Invariant(ticks / TimeSpan.TicksPerSecond, 's'),
        };

    private static string Invariant(long count, char unit) => string.Create(CultureInfo.InvariantCulture, $"{count}{unit}");

    // 30m, 12h or 90d: at least one minute, at most ten years.
    private static TimeSpan? Age(string value) => value.EndsWith('s') ? null : Span(value);

    // Also accepts seconds.
    private static TimeSpan? Span(string value)
    {
        long unit =
            value.Length < 2
                ? 0
                : value[^1] switch
                {
                    's' => TimeSpan.TicksPerSecond,
                    'm' => TimeSpan.TicksPerMinute,
                    'h' => TimeSpan.TicksPerHour,
                    'd' => TimeSpan.TicksPerDay,
                    _ => 0,
                };
        return
            unit != 0
            && int.TryParse(value.AsSpan(0, value.Length - 1), NumberStyles.None, CultureInfo.InvariantCulture, out int count)
            && count > 0
            && count <= MaxDays * TimeSpan.TicksPerDay / unit
            ? new TimeSpan(count * unit)
            : null;
    }
}
