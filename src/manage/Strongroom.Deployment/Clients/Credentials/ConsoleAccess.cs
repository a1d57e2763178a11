using System.Globalization;
using System.Text.Json.Serialization;
using Strongroom.Aws.Records;

namespace Strongroom.Deployment.Clients.Credentials;

/// <summary>An IAM user's access to the console. The setting <c>revoked-user-ID</c> has the time of its last revocation, in Unix seconds.</summary>
public static class ConsoleAccess
{
    private const string Prefix = "revoked-user-";

    /// <summary>The kind of the records of the console's passwords.</summary>
    public const string RecordFolder = "console-logins";

    private static readonly RecordKind<Password> Passwords = new(RecordFolder, ConsoleAccessJson.Default.Password, password =>
        $"{password.UserId}/{password.Machine}"
    );

    /// <summary>The part of the console's record that names it.</summary>
    internal sealed record Password(string UserId, string? Machine);

    public static bool HasPassword(RecordSet records, string userId) => records.All(Passwords).Any(password => password.UserId == userId);

    /// <summary>Whether a session that began at this time was ended by a later revocation.</summary>
    public static bool IsRevoked(RecordSet records, string userId, DateTimeOffset began) =>
        long.TryParse(Setting.Read(records, Prefix + userId), CultureInfo.InvariantCulture, out var revokedAt)
        && began <= DateTimeOffset.FromUnixTimeSeconds(revokedAt);

    /// <summary>Deletes the user's password, and stores a cut-off time. Sessions from before it are refused.</summary>
    internal static RecordSet Revoke(RecordSet records, string userId, DateTimeOffset now) =>
        Setting.Write(WithoutUser(records, userId), Prefix + userId, (now.ToUnixTimeSeconds() + 1).ToString(CultureInfo.InvariantCulture));

    /// <summary>Deletes a user's console password and the time of its last revocation.</summary>
    internal static RecordSet WithoutUser(RecordSet records, string userId) =>
        Setting.Write(records.Without(Passwords, password => password.UserId == userId), Prefix + userId, null);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(ConsoleAccess.Password))]
internal sealed partial class ConsoleAccessJson : JsonSerializerContext;
