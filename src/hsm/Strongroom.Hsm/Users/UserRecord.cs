using System.Formats.Cbor;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Time;
using Strongroom.Store;

namespace Strongroom.Hsm.Users;

/// <summary>
/// The record of a user: <c>[4, id, name, role, password hash, generation, failures, locked, not before (Unix ms), last login (Unix ms),
/// token key, approves, multi-factor, boot id, not before since boot (ms), [attempt …]]</c> under <c>users/role/name</c>. It is immutable;
/// a change creates a new one.
/// Format 1 ends with the last login, format 2 with multi-factor, and format 3 with the time since boot. Format 3 is still written if the
/// user has no counted wrong passwords.
/// </summary>
internal sealed record UserRecord(UserId Id, string Name, Role Role, ReadOnlyMemory<byte> PasswordHash, ulong Generation)
{
    public const string Prefix = "users/";

    /// <summary>Maximum number of stored tags of wrong passwords.</summary>
    public const int MaxAttempts = 8;

    private const int Format = 4;
    private const int Fields = 16;
    private const int FormatWithoutAttempts = 3;
    private const int FieldsWithoutAttempts = 15;
    private const int FormatWithoutBoot = 2;
    private const int FieldsWithoutBoot = 13;
    private const int FormatWithoutKey = 1;
    private const int FieldsWithoutKey = 10;

    /// <summary>Number of wrong passwords since the last correct one.</summary>
    public int Failures { get; init; }

    /// <summary>The tags of these wrong passwords (<see cref="LoginAttempts"/>), so that a repeated request is not counted again.</summary>
    public IReadOnlyList<ulong> Attempts { get; init; } = [];

    /// <summary>Whether the user is locked. An admin unlocks the user by changing the password.</summary>
    public bool Locked { get; init; }

    /// <summary>The last unlocked admin is not locked, but refused until this time. Null: no delay.</summary>
    public Moment? NotBefore { get; init; }

    public DateTimeOffset LastLogin { get; init; }

    /// <summary>The one key (SubjectPublicKeyInfo) for both approvals and MFA, as in CloudHSM. Empty: none.</summary>
    public ReadOnlyMemory<byte> TokenKey { get; init; }

    /// <summary>Whether the key is registered for approvals.</summary>
    public bool Approves { get; init; }

    /// <summary>Whether a login needs a signature by the key in addition to the password.</summary>
    public bool MultiFactor { get; init; }

    public string Path => PathOf(Role, Name);

    public static string PathOf(Role role, string name) => $"{Prefix}{RoleNames.Of(role)}/{name}";

    /// <summary>Encodes the user without the fields that each attempt to log in can change.</summary>
    public byte[] WriteWithoutLogins() => (this with { Failures = 0, Attempts = [], NotBefore = null, LastLogin = default }).Write();

    public byte[] Write() =>
        RecordCbor.Write(Attempts.Count > 0 ? Fields : FieldsWithoutAttempts, Attempts.Count > 0 ? Format : FormatWithoutAttempts, writer =>
        {
            writer.WriteUInt64(Id.Value);
            writer.WriteTextString(Name);
            writer.WriteInt32((int)Role);
            writer.WriteByteString(PasswordHash.Span);
            writer.WriteUInt64(Generation);
            writer.WriteInt32(Failures);
            writer.WriteBoolean(Locked);
            writer.WriteInt64(NotBefore?.Wall.ToUnixTimeMilliseconds() ?? 0);
            writer.WriteInt64(LastLogin.ToUnixTimeMilliseconds());
            writer.WriteByteString(TokenKey.Span);
            writer.WriteBoolean(Approves);
            writer.WriteBoolean(MultiFactor);
            writer.WriteByteString((NotBefore?.BootId ?? Guid.Empty).ToByteArray());
            writer.WriteInt64((long)(NotBefore?.SinceBoot.TotalMilliseconds ?? 0));
            if (Attempts.Count > 0)
            {
                writer.WriteStartArray(Attempts.Count);
                foreach (ulong attempt in Attempts)
                {
                    writer.WriteUInt64(attempt);
                }

                writer.WriteEndArray();
            }
        });

    /// <exception cref="FormatException">The record has an unknown format.</exception>
    public static UserRecord Read(string path, ReadOnlyMemory<byte> content)
    {
        try
        {
            var reader = new CborReader(content, CborConformanceMode.Canonical);
            int? fields = reader.ReadStartArray();
            int format = reader.ReadInt32();

            // From the newest format to the oldest. Each format has all fields of the older ones.
            bool hasAttempts = (format, fields) == (Format, Fields);
            bool hasBoot = hasAttempts || (format, fields) == (FormatWithoutAttempts, FieldsWithoutAttempts);
            bool hasKey = hasBoot || (format, fields) == (FormatWithoutBoot, FieldsWithoutBoot);
            if (!hasKey && (format, fields) != (FormatWithoutKey, FieldsWithoutKey))
            {
                throw new FormatException($"{path} is a user in a format that this version does not know.");
            }

            var user = new UserRecord(
                new UserId(reader.ReadUInt64()),
                reader.ReadTextString(),
                (Role)reader.ReadInt32(),
                reader.ReadByteString(),
                reader.ReadUInt64()
            )
            {
                Failures = reader.ReadInt32(),
                Locked = reader.ReadBoolean(),
                NotBefore = ToWallMoment(reader.ReadInt64()),
                LastLogin = DateTimeOffset.FromUnixTimeMilliseconds(reader.ReadInt64()),
                TokenKey = hasKey ? reader.ReadByteString() : ReadOnlyMemory<byte>.Empty,
                Approves = hasKey && reader.ReadBoolean(),
                MultiFactor = hasKey && reader.ReadBoolean(),
            };
            if (hasBoot)
            {
                var boot = new Guid(reader.ReadByteString());
                var sinceBoot = TimeSpan.FromMilliseconds(reader.ReadInt64());
                user = user with { NotBefore = user.NotBefore is { } until ? until with { BootId = boot, SinceBoot = sinceBoot } : null };
            }

            if (hasAttempts)
            {
                ulong[] attempts = new ulong[Math.Min(reader.ReadStartArray() ?? 0, MaxAttempts)];
                for (int i = 0; i < attempts.Length; i++)
                {
                    attempts[i] = reader.ReadUInt64();
                }

                user = user with { Attempts = attempts };
            }

            return user.Path == path ? user : throw new FormatException($"{path} contains another user.");
        }
        catch (Exception broken) when (broken is CborContentException or InvalidOperationException or OverflowException or ArgumentException)
        {
            throw new FormatException($"{path} can't be read as a user: {broken.Message}", broken);
        }
    }

    // Converts Unix milliseconds to a moment without a boot id, so only its wall clock counts. 0 means none.
    private static Moment? ToWallMoment(long milliseconds) =>
        milliseconds == 0 ? null : new Moment(Guid.Empty, TimeSpan.Zero, DateTimeOffset.FromUnixTimeMilliseconds(milliseconds));
}
