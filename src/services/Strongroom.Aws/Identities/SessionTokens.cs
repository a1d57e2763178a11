using System.Collections.Concurrent;
using System.Text.Json;

namespace Strongroom.Aws.Identities;

/// <summary>
/// Issues the temporary credentials of GetSessionToken and AssumeRole. The server does not store them: the token itself contains the
/// session's secret, encrypted under the server's root key, or under the key of <see cref="IdentityStore.EndSessions"/>.
/// A session ends when it expires. It also ends when the access key is deleted
/// that began it, directly or through other sessions. A role's session also ends when the role is deleted.
/// </summary>
internal sealed class SessionTokens(IdentityStore identities)
{
    public const string KeyPrefix = "ASIA";
    private const string Purpose = "session";
    private const int MaxKept = 1000;

    // Any request can replace it. Each request compares it with the file, so a lost update does no harm.
    private volatile TokenKey? _key;

    /// <summary>The content of a token.</summary>
    /// <param name="KeyId">The access key id that belongs to the token, ASIA…</param>
    /// <param name="Secret">The secret access key of the session.</param>
    /// <param name="ParentKeyId">The access key that requested the session. If another session requested it, the access key that began that
    /// session.</param>
    /// <param name="RoleId">Unique id of the session's role. Null if it is a session of the user itself.</param>
    /// <param name="Name">The session name that the caller of AssumeRole chose.</param>
    /// <param name="TakenOnBy">See <see cref="Caller.TakenOnBy"/>.</param>
    /// <param name="Began">When the session began. The year 1 in sessions from earlier releases.</param>
    public sealed record Session(
        string KeyId,
        string Secret,
        string ParentKeyId,
        DateTimeOffset Expires,
        string? RoleId = null,
        string? Name = null,
        string? TakenOnBy = null,
        DateTimeOffset Began = default
    )
    {
        // The default implementation would print all members, and the secret must not appear in a log.
        public override string ToString() => KeyId;
    }

    public (Session Session, string Token) Issue(
        string parentKeyId,
        DateTimeOffset now,
        TimeSpan lifetime,
        string? roleId = null,
        string? name = null,
        string? takenOnBy = null
    )
    {
        var session = new Session(UniqueId.Of(KeyPrefix), UniqueId.Secret(), parentKeyId, now + lifetime, roleId, name, takenOnBy, now);
        return (session, Convert.ToBase64String(Current().Key.Seal(Purpose, JsonSerializer.SerializeToUtf8Bytes(session, IdentityJson.Default.Session))));
    }

    /// <returns>Null if this server did not issue the token, or if it belongs to another access key.</returns>
    public Session? Open(string token, string keyId)
    {
        var key = Current();
        return (key.Opened.GetValueOrDefault(token) ?? Decrypt(key, token)) is { } session && session.KeyId == keyId ? session : null;
    }

    private TokenKey Current()
    {
        var file = new FileInfo(identities.SessionKeyFile);
        return _key is { } known && known.Written == file.LastWriteTimeUtc && (file.Exists || known.Key == identities.Root)
            ? known
            : _key = new(file.Exists ? ServerRoot.Open(file.FullName) : identities.Root, file.LastWriteTimeUtc);
    }

    private static Session? Decrypt(TokenKey key, string token)
    {
        var content = new byte[token.Length];
        if (
            !Convert.TryFromBase64String(token, content, out var length)
            || key.Key.Open(Purpose, content.AsSpan(0, length)) is not { } plaintext
            || JsonSerializer.Deserialize(plaintext, IdentityJson.Default.Session) is not { } session
        )
        {
            return null;
        }

        if (key.Opened.Count >= MaxKept)
        {
            key.Opened.Clear();
        }

        return key.Opened[token] = session;
    }

    private sealed record TokenKey(ServerRoot Key, DateTime Written)
    {
        // Tokens that were opened, because a session sends the same token with each request. The caller checks each time whether it has ended.
        public ConcurrentDictionary<string, Session> Opened { get; } = new(StringComparer.Ordinal);
    }
}
