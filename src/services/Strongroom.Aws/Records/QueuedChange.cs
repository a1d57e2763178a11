using System.Security.Cryptography;

namespace Strongroom.Aws.Records;

/// <summary>A change that a command has made while the KMS of a single machine did not serve.</summary>
/// <param name="Id">Random. The KMS stores it with the writes, so that it never applies them twice.</param>
/// <param name="Basis">The hash of the records that the writes replace.</param>
public sealed record QueuedChange(string Id, string Basis, RecordWrite[] Writes)
{
    public static QueuedChange Of(RecordSet records, RecordWrite[] writes) =>
        new(RandomNumberGenerator.GetHexString(32, lowercase: true), HashReplacedRecords(records, writes), writes);

    /// <summary>Whether the records that this change replaces are unchanged since it was queued.</summary>
    public bool HasSameBasis(RecordSet records) => HashReplacedRecords(records, Writes) == Basis;

    private static string HashReplacedRecords(RecordSet records, RecordWrite[] writes)
    {
        byte[] hashes = [.. writes.SelectMany(write => SHA256.HashData(records.ContentOf(write.Path) ?? []))];
        return Convert.ToHexStringLower(SHA256.HashData(hashes));
    }
}
