using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Audit.Verification;
using Strongroom.Deployment;
using Strongroom.Files;

namespace Strongroom.Evidence.Gathering;

/// <summary>The audit log of one HSM in the evidence folder, with the result of its verification.</summary>
/// <param name="KeySha256">SHA-256 of the HSM's identity key, in hexadecimal.</param>
internal sealed record CopiedLog(string Hsm, string Folder, bool IsRestoreTest, VerificationReport Report, string KeySha256)
{
    /// <summary>Whether this command has read the log from the running HSM. Other copies end at some earlier time.</summary>
    public bool IsCurrent { get; init; }

    /// <param name="beginsInArchive">
    /// Whether the first segment is from the archive. Expiry there is not logged, so any segment may be first.
    /// </param>
    /// <exception cref="RefusalException">The HSM's certificates can't be read.</exception>
    public static CopiedLog Verify(string hsm, string folder, bool isRestoreTest, IReadOnlyList<AuditHead> anchors, bool beginsInArchive = false)
    {
        try
        {
            using var certificate = X509Certificate2.CreateFromPem(SavedText.ReadPemFile(Path.Combine(folder, LogFiles.Certificates)));
            var key = Convert.ToHexStringLower(SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo()));
            var report = beginsInArchive
                ? LogVerifier.VerifyFromAnySegment(folder, [certificate], anchors)
                : LogVerifier.Verify(folder, [certificate], anchors);
            return new CopiedLog(hsm, folder, isRestoreTest, report, key);
        }
        catch (CryptographicException error)
        {
            throw new RefusalException($"Cannot read {LogFiles.Certificates} of {hsm}: {error.Message}", "Use an undamaged copy of its log.", error);
        }
    }

    /// <summary>Returns the entries that a valid signature covers. Entries after a fault in the log prove nothing, so they are left out.</summary>
    public IEnumerable<AuditEntry> SignedEntries()
    {
        var lastSigned = Report.CompleteUpTo?.Sequence ?? 0;
        if (lastSigned == 0)
        {
            yield break;
        }

        foreach (var entry in SegmentEntries.Of(Folder).TakeWhile(entry => entry.Event.Sequence <= lastSigned).Where(IsOutsideHoles))
        {
            yield return entry;
            if (entry.Event.Sequence == lastSigned)
            {
                yield break; // TakeWhile would read one more record, which may be damaged.
            }
        }
    }

    private bool IsOutsideHoles(AuditEntry entry) => !Report.Holes.Any(hole => hole.Contains(entry.Event.Sequence));
}
