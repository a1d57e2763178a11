namespace Strongroom.Audit.Records;

public abstract record AuditRecord;

/// <summary>The first record of a segment. It names the HSM of the log, and the value with which the hash chain continues.</summary>
/// <param name="Segment">Number of the segment, from 1.</param>
/// <param name="Reboot">How many times this HSM's log has been opened.</param>
/// <param name="FirstSequence">Number of the next event.</param>
/// <param name="Before">The value of the hash chain at the end of the previous segment.</param>
/// <param name="SignerSha256">SHA-256 of the SubjectPublicKeyInfo of the key that signs the heads.</param>
/// <param name="HostBoot">The boot id of the host's kernel. It distinguishes a restart of the host from a restart of the process.</param>
public sealed record OpeningRecord(
    uint Version,
    uint Segment,
    uint Reboot,
    ulong FirstSequence,
    DateTimeOffset Time,
    AuditDigest Before,
    AuditDigest SignerSha256,
    Guid HostBoot,
    string Cluster,
    string Hsm
) : AuditRecord;

/// <summary>The acting user, instance and address. Each is defined once in a segment, and events refer to it by number.</summary>
/// <param name="Role">0 if nobody was logged in; else admin 1, crypto-user 2, appliance user 3, admin before activation 4.</param>
/// <param name="Instance">The instance's Ed25519 public key; zero for the HSM itself.</param>
/// <param name="User">Empty if nobody was logged in.</param>
/// <param name="Address">The address of the client; empty for the HSM itself.</param>
public sealed record SubjectRecord(uint Number, int Role, AuditDigest Instance, string User, string Address) : AuditRecord;

/// <summary>Marks the position that the next signature covers. Signing takes time, so there can be events between a mark and its head.</summary>
/// <param name="Sequence">Number of the last event.</param>
/// <param name="Chain">The value of the hash chain before this record.</param>
public sealed record MarkRecord(ulong Sequence, DateTimeOffset Time, AuditDigest Chain) : AuditRecord;

/// <summary>The HSM's signature over everything before the last mark. It repeats the fields of that mark.</summary>
/// <param name="Signature">Over <see cref="AuditHead.SignedBytes"/>.</param>
public sealed record HeadRecord(ulong Sequence, DateTimeOffset Time, AuditDigest Chain, ReadOnlyMemory<byte> Signature) : AuditRecord;

/// <summary>States that older segments were deleted on purpose. The next head signs this statement.</summary>
/// <param name="Segment">Number of the last deleted segment.</param>
/// <param name="Through">Number of its last event.</param>
/// <param name="Chain">The value of the hash chain at its end. The first remaining segment continues from it.</param>
public sealed record CutRecord(uint Segment, ulong Through, AuditDigest Chain, DateTimeOffset Time, string Reason) : AuditRecord;

/// <summary>States that the HSM was not stopped cleanly, and what it found in its log at the next start.</summary>
/// <param name="Recovered">Number of the last event in the log.</param>
/// <param name="Known">Number of the last event that the cluster's store knows. If it is larger than <paramref name="Recovered"/>, the
/// events between them are lost.</param>
/// <param name="TornBytes">Length of the incomplete records after the last complete one, in bytes. They were discarded.</param>
/// <param name="HostRestarted">Whether the host's kernel had restarted too. Then the events of the last second before that may be lost in
/// the default mode.</param>
public sealed record RecoveryRecord(ulong Recovered, ulong Known, AuditDigest KnownChain, uint TornBytes, bool HostRestarted, DateTimeOffset Time)
    : AuditRecord;

/// <summary>The last record of a finished segment.</summary>
/// <param name="Stopped">True if the log was closed cleanly; false if it continues in the next segment.</param>
public sealed record ClosingRecord(bool Stopped, DateTimeOffset Time) : AuditRecord;
