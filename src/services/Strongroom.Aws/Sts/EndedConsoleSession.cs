using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;

namespace Strongroom.Aws.Sts;

/// <summary>A session of the console that has ended, and whose temporary credentials may not have expired yet. All servers refuse these.</summary>
internal sealed record EndedConsoleSession(string Id, DateTimeOffset Ended)
{
    public static RecordKind<EndedConsoleSession> Kind { get; } = new("ended-console-sessions", EndedSessionJson.Default.EndedConsoleSession, one => one.Id);

    /// <summary>All credentials of one login have the same id. It is a hash, because stores don't encrypt the names of records.</summary>
    public static string IdOf(SessionTokens.Session session) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{session.RoleId} {session.Name} {session.Began:O}")));

    public static bool HasEnded(RecordSet records, SessionTokens.Session session) =>
        session.ParentKeyId == ConsoleCredentials.ParentKeyId && records.Find(Kind, IdOf(session)) is not null;
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(EndedConsoleSession))]
internal sealed partial class EndedSessionJson : JsonSerializerContext;
