using System.Text.Json;
using Strongroom.Audit.Records;
using Strongroom.Audit.Verification;
using Strongroom.Client;

namespace Strongroom.Evidence.Output;

/// <summary>
/// seal.json connects the whole folder to an HSM's signature. The HSM signs its log. The log names the admin and the public key of the instance
/// that has logged in. This instance is the command, and its key signs SHA256SUMS. The key exists only while the command runs.
/// </summary>
/// <param name="login">The part of the log that begins with the record of the admin and the instance's key.</param>
internal sealed class EvidenceSeal(LogExcerpt login)
{
    // The HSM has logged the listing of the segments, so the record is in one of the newest ones.
    private const int SearchedSegments = 3;

    /// <summary>Finds this command's login in the logs. Returns null if no intact log has it.</summary>
    public static EvidenceSeal? Find(HsmClient admin, IReadOnlyList<CopiedLog> logs)
    {
        var instance = AuditDigest.From(admin.InstancePublicKey.Span);
        bool IsOwnLogin(AuditRecord record) =>
            record is SubjectRecord { Role: (int)Wire.Role.Admin or (int)Wire.Role.Auditor } subject && subject.Instance == instance;
        return logs.Where(log => log.Report.IsIntact)
            .Select(log => LogExcerpt.Find(LogFiles.Segments(log.Folder).TakeLast(SearchedSegments), IsOwnLogin))
            .OfType<LogExcerpt>()
            .OrderBy(excerpt => excerpt.Records.Count) // Prefer the shortest: verify.sh starts openssl for each record.
            .Select(excerpt => new EvidenceSeal(excerpt))
            .FirstOrDefault();
    }

    /// <param name="signature">The instance's signature of SHA256SUMS.</param>
    public void Write(Stream to, byte[] signature)
    {
        using var json = new Utf8JsonWriter(to, new JsonWriterOptions { Indented = true });
        json.WriteStartObject();
        json.WriteNumber("format", 1);
        json.WriteString("before", login.Before.ToString());
        json.WriteStartArray("records");
        foreach (var record in login.Records)
        {
            json.WriteStringValue(Convert.ToHexStringLower(record));
        }

        json.WriteEndArray();
        json.WritePropertyName("head");
        json.WriteRawValue(login.Head.ToJson());
        json.WriteBase64String("signature", signature);
        json.WriteEndObject();
    }
}
