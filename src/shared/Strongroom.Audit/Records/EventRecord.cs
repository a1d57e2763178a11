namespace Strongroom.Audit.Records;

/// <summary>One operation in the log. It has 35 bytes and the optional fields; a signature has 98 bytes.</summary>
/// <param name="Sequence">Number of the event in the HSM's log, from 1 without gaps.</param>
/// <param name="Subject">Number of the <see cref="SubjectRecord"/>.</param>
/// <param name="Result">CK_RV.</param>
/// <param name="Mechanism">CK_MECHANISM_TYPE. Numbers with more than 32 bits are stored as 0xFFFFFFFF; the standard has none.</param>
/// <param name="Key">The key that was used, created or changed.</param>
/// <param name="SecondKey">The public key of a created pair, the wrapped key, or the base key of a derivation. If a key is derived from two
/// others, there is an event for each.</param>
/// <param name="Digest">SHA-256 of the data that the HSM received to sign or verify.</param>
/// <param name="Target">The user whom the operation concerns, if it is not the acting user: for example a created user, or the user of a
/// failed login.</param>
/// <param name="Detail">Further details. They never contain text that a caller typed where a secret is expected.</param>
public sealed record EventRecord(
    ulong Sequence,
    DateTimeOffset Time,
    AuditOperation Operation,
    uint Subject,
    uint Result,
    ulong Session,
    uint? Mechanism,
    ulong? Key,
    ulong? SecondKey,
    AuditDigest? Digest,
    TargetUser? Target,
    string Detail
) : AuditRecord;

/// <summary>A user whom an operation concerns.</summary>
/// <param name="Role">See <see cref="SubjectRecord"/>.</param>
public sealed record TargetUser(int Role, string Name);
