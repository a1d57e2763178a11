using System.Security.Cryptography;

namespace Strongroom.Audit.Verification;

/// <summary>The hash chain of docs/reference/audit-format.md, computed with .NET's SHA-256.</summary>
internal static class RecordChain
{
    /// <summary>Checks by its tag whether a record matches the hash chain.</summary>
    /// <param name="before">The value of the hash chain before the record.</param>
    /// <param name="after">The value of the hash chain after the record. Only valid if the record matches.</param>
    public static bool TryExtend(AuditDigest before, ReadOnlySpan<byte> record, out AuditDigest after)
    {
        after = default;
        if (record.Length < RecordLayout.MinSize)
        {
            return false;
        }

        Span<byte> input = stackalloc byte[AuditDigest.Size + RecordLayout.MaxSize];
        ((ReadOnlySpan<byte>)before).CopyTo(input);
        record[..^RecordLayout.TagSize].CopyTo(input[AuditDigest.Size..]);
        SHA256.HashData(input[..(AuditDigest.Size + record.Length - RecordLayout.TagSize)], after);
        return ((ReadOnlySpan<byte>)after)[..RecordLayout.TagSize].SequenceEqual(RecordReader.TagOf(record));
    }
}
