using System.Security.Cryptography;
using Strongroom.Aws.Records;

namespace Strongroom.Aws.Identities;

/// <summary>A key that encrypts session tokens.</summary>
/// <param name="Name"><see cref="Current"/>, or the machine that used the key before its records were imported.</param>
public sealed record SessionKey(string Name, byte[] Key)
{
    /// <summary>The name of the key for new sessions.</summary>
    public const string Current = "current";

    /// <summary>The longest session that STS issues.</summary>
    public static readonly TimeSpan LongestSession = TimeSpan.FromHours(36);

    public static RecordKind<SessionKey> Kind { get; } = new("session-keys", IdentityJson.Default.SessionKey, key => key.Name);

    /// <summary>When an imported key stops opening tokens. Null for the current key.</summary>
    public DateTimeOffset? Expires { get; init; }

    /// <summary>Whether an admin has ended all earlier sessions with this key. Then no older key is imported any more.</summary>
    public bool EndedOthers { get; init; }

    public static SessionKey New() => new(Current, RandomNumberGenerator.GetBytes(ServerRoot.KeySize));

    /// <summary>Replaces all keys by a new one, which ends all sessions.</summary>
    public static RecordSet EndAll(RecordSet records) => records.WithOnly(Kind, [New() with { EndedOthers = true }]);
}
