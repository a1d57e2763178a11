using System.Collections.Concurrent;
using System.Text.Json;
using Strongroom.Aws.Records;

namespace Strongroom.Aws.Identities;

/// <summary>
/// Issues the temporary credentials of GetSessionToken and AssumeRole. The server does not store them: the token itself contains the
/// session's secret, encrypted under the deployment's <see cref="SessionKey"/>. So every server accepts it.
/// A session ends when it expires, or when its role or its original access key is deleted.
/// </summary>
internal sealed class SessionTokens(IdentityStore identities)
{
    public const string KeyPrefix = "ASIA";
    private const string Purpose = "session";

    // The purpose of tokens that have a scope.
    private const string ScopedPurpose = "session 2";
    private const int MaxCachedTokens = 1000;

    // Any request can replace it. Each request compares it with the records, so a lost update does no harm.
    private volatile TokenKeys? _keys;

    /// <summary>The content of a token.</summary>
    /// <param name="KeyId">The access key id that belongs to the token, ASIA…</param>
    /// <param name="ParentKeyId">The access key that requested the session. If another session requested it, the access key that began that
    /// session. For a web identity, the id of its provider.</param>
    /// <param name="RoleId">Unique id of the session's role. Null if it is a session of the user itself.</param>
    /// <param name="Name">The session name that the caller of AssumeRole chose.</param>
    /// <param name="Began">When the session began.</param>
    public sealed record Session(
        string KeyId,
        string Secret,
        string ParentKeyId,
        DateTimeOffset Expires,
        string? RoleId = null,
        string? Name = null,
        string? TakenOnBy = null,
        DateTimeOffset Began = default,
        SessionScope? Scope = null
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
        string? takenOnBy = null,
        SessionScope? scope = null
    )
    {
        var session = new Session(UniqueId.NewAccessKeyId(KeyPrefix), UniqueId.NewSecret(), parentKeyId, now + lifetime, roleId, name, takenOnBy, now, scope);
        var key = CurrentKeys().All[0]; // The current key is first.
        var content = JsonSerializer.SerializeToUtf8Bytes(session, IdentityJson.Default.Session);
        return (session, Convert.ToBase64String(key.Seal(scope is null ? Purpose : ScopedPurpose, content)));
    }

    /// <returns>Null if this deployment did not issue the token, or if it belongs to another access key.</returns>
    public Session? Open(string token, string keyId)
    {
        var keys = CurrentKeys();
        var session = keys.Opened.GetValueOrDefault(token) ?? Decrypt(keys, token);
        return session is not null && session.KeyId == keyId ? session : null;
    }

    public bool IsIssued(string token) => Decrypt(CurrentKeys(), token) is not null;

    // Returns the keys that have not expired, the current one first.
    private TokenKeys CurrentKeys()
    {
        var records = identities.Records.Read();
        var now = DateTimeOffset.UtcNow;
        if (_keys is { } cached && records.HasSameRecords(SessionKey.Kind, cached.Source) && !HasPassed(cached.Until))
        {
            return cached;
        }

        var unexpired = records.All(SessionKey.Kind).Where(key => !HasPassed(key.Expires));
        SessionKey[] valid = [.. unexpired.OrderByDescending(key => key.Name == SessionKey.Current)];
        var ciphers = Array.ConvertAll(valid, key => new ServerRoot(key.Key));
        return _keys = new TokenKeys(records, ciphers, Until: valid.Min(key => key.Expires));

        bool HasPassed(DateTimeOffset? time) => time is not null && now >= time;
    }

    // Tries each key and both token formats, and caches the session. Returns null if the token is not valid.
    private static Session? Decrypt(TokenKeys keys, string token)
    {
        var content = new byte[token.Length];
        if (!Convert.TryFromBase64String(token, content, out var length))
        {
            return null;
        }

        var encrypted = content.AsMemory(0, length);
        byte[]? TryOpen(ServerRoot key) => key.Open(Purpose, encrypted.Span) ?? key.Open(ScopedPurpose, encrypted.Span);
        var plaintext = keys.All.Select(TryOpen).FirstOrDefault(opened => opened is not null);
        if (plaintext is null || JsonSerializer.Deserialize(plaintext, IdentityJson.Default.Session) is not { } session)
        {
            return null;
        }

        if (keys.Opened.Count >= MaxCachedTokens)
        {
            keys.Opened.Clear();
        }

        keys.Opened[token] = session;
        return session;
    }

    /// <param name="All">The current key is first.</param>
    /// <param name="Until">When the next imported key expires.</param>
    private sealed record TokenKeys(RecordSet Source, ServerRoot[] All, DateTimeOffset? Until)
    {
        // Tokens that were opened, because a session sends the same token with each request. The caller checks each time whether it has ended.
        public ConcurrentDictionary<string, Session> Opened { get; } = new(StringComparer.Ordinal);
    }
}
