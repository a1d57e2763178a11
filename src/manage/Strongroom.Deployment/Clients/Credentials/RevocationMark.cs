using System.Globalization;
using Strongroom.Aws.Records;

namespace Strongroom.Deployment.Clients.Credentials;

/// <summary>An application's last revocation or deletion: <c>revoked-app-NAME</c> is "UNIX-SECONDS STAGE".</summary>
/// <remarks>That setting outlives the application, so that no older file brings credentials back.</remarks>
public sealed record RevocationMark(DateTimeOffset Time, string Stage)
{
    /// <summary>The password may still work.</summary>
    public const string Begun = "begun";

    public const string Finished = "finished";

    /// <summary>The application has got new credentials since, or is deleted.</summary>
    public const string Renewed = "renewed";

    private const string Prefix = "revoked-app-";

    /// <summary>Whether the application has got no new credentials since.</summary>
    public bool IsInForce => Stage != Renewed;

    /// <summary>When the password was ended. Null if it may work.</summary>
    public DateTimeOffset? PasswordEnded => Stage == Finished ? Time : null;

    public static RevocationMark? Read(RecordSet records, string application) =>
        Setting.Read(records, SettingNameOf(application))?.Split(' ') is [var time, var stage]
        && long.TryParse(time, CultureInfo.InvariantCulture, out var seconds)
            ? new(DateTimeOffset.FromUnixTimeSeconds(seconds), stage)
            : null;

    /// <summary>Stores the mark. Its time is rounded up to the next second.</summary>
    internal static RecordSet Write(RecordSet records, string application, DateTimeOffset now, string stage) =>
        Setting.Write(records, SettingNameOf(application), string.Create(CultureInfo.InvariantCulture, $"{now.ToUnixTimeSeconds() + 1} {stage}"));

    // Sets the stage to Renewed, and keeps the mark's time. Write adds one second, so one is subtracted here.
    internal static RecordSet Renew(RecordSet records, string application) =>
        Read(records, application) is { IsInForce: true } mark ? Write(records, application, mark.Time.AddSeconds(-1), Renewed) : records;

    private static string SettingNameOf(string application) => Prefix + application.ToLowerInvariant();
}
