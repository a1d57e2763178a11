using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Hsm.Audit;

namespace Strongroom.Hsm.SharedRecords;

/// <summary>Decides which changes of shared records make a deployment keep fewer logs or backups, and describes them for the admins.</summary>
internal static class RetentionRules
{
    public const string Regions = SharedJson.Settings + "regions/";

    private const string Deletion = "deletions/newest";
    private const string OfApi = SharedJson.Settings + "api/";
    private const string Backups = OfApi + "backup-";

    // The defaults of the programs that use these records.
    private const int BackupDays = 90;
    private const int TrailDays = 400;
    private const int TrailGigabytes = 16;

    /// <summary>Whether a restore can replace this record by a setting of the new machine.</summary>
    public static bool IsSetByRestore(string name) =>
        name.StartsWith(SharedJson.Settings, StringComparison.Ordinal) && !name.StartsWith(OfApi, StringComparison.Ordinal);

    /// <returns>The operation that admins must approve. Null if the change needs no approvals.</returns>
    public static string? FindOperationText(SharedRecordSet records, SharedRecord record)
    {
        return record.Name switch
        {
            Deletion => $"give up {(string?)SharedJson.Read(record)?["subject"]}",
            AuditRetention.Record => DescribeAuditChange(Before(), After()),
            OfApi + "cluster" => DescribeIfLower(value => value is null ? BackupDays : (int?)value["retention_days"] ?? 0, "keep backups for only", "days"),
            SharedJson.Settings + "kms/trail_days" => DescribeIfLower(value => (int?)value ?? TrailDays, "keep the trail for only", "days"),
            SharedJson.Settings + "kms/trail_gigabytes" => DescribeIfLower(value => (int?)value ?? TrailGigabytes, "limit the trail to", "GiB"),
            _ when record.Name.StartsWith(Backups, StringComparison.Ordinal) => DescribeIfExpiring(),
            _ when record.Name.StartsWith(Regions, StringComparison.Ordinal) => DescribeRepositoryChange(
                records,
                record.Name[Regions.Length..],
                Before(),
                After()
            ),
            _ => null,
        };

        JsonNode? Before() => SharedJson.ReadSetting(records.ByName.GetValueOrDefault(record.Name));

        JsonNode? After() => SharedJson.ReadSetting(record);

        string? DescribeIfExpiring() => !NeverExpires(After()) && NeverExpires(Before()) ? $"let {record.Name[OfApi.Length..]} expire" : null;

        string? DescribeIfLower(Func<JsonNode?, int> read, string verb, string unit) =>
            read(After()) < read(Before()) ? $"{verb} {read(After())} {unit}" : null;
    }

    /// <summary>
    /// Whether an audit receiver has this address. Its name is ignored, because renaming needs no approvals. True if the
    /// settings are malformed, so that a damaged record does not delete a receiver.
    /// </summary>
    public static bool HasReceiver(SharedRecordSet records, string address)
    {
        try
        {
            JsonNode? audit = SharedJson.ReadSetting(records.ByName.GetValueOrDefault(AuditRetention.Record));
            return ReceiversOf(audit).Any(receiver => (string?)receiver?["to"] == address);
        }
        catch (Exception failure) when (SharedJson.IsMalformed(failure))
        {
            return true;
        }
    }

    private static bool NeverExpires(JsonNode? backup) => (bool?)backup?["never_expires"] == true;

    // Describes a change that keeps audit logs for less time, or stops or redirects their delivery. Else returns null.
    private static string? DescribeAuditChange(JsonNode? before, JsonNode? after)
    {
        var retention = AuditRetention.Parse(after);
        IEnumerable<string> remaining = ListDeliveries(after).Select(delivery => delivery.Text);
        (string Text, JsonNode? Name)[] dropped = [.. ListDeliveries(before).ExceptBy(remaining, delivery => delivery.Text)];
        string[] newConnections = [.. DescribeNewConnections(before, after)];
        if (dropped is [] && newConnections is [] && !retention.KeepsLessThan(AuditRetention.Parse(before)))
        {
            return null;
        }

        string droppedText = string.Concat(dropped.Select(delivery => $". Stop sending {delivery.Text}{ReceiverSuffix(delivery.Name)}"));
        return $"keep the audit logs {retention.Describe()}{droppedText}{string.Concat(newConnections)}";

        static string ReceiverSuffix(JsonNode? name) => name is not null ? $" (the receiver {name.ToJsonString()})" : "";
    }

    // Describes the receivers that get a new protocol or CA. A wrong protocol or CA would stop the delivery of logs.
    private static IEnumerable<string> DescribeNewConnections(JsonNode? before, JsonNode? after)
    {
        ILookup<string?, string> formerConnections = ReceiversOf(before).ToLookup(AddressOf, DescribeConnection);
        return from receiver in ReceiversOf(after)
            let address = AddressOf(receiver)
            where formerConnections.Contains(address)
            let connection = DescribeConnection(receiver)
            where !formerConnections[address].Contains(connection)
            select $". Connect to {address} {connection}";
    }

    private static JsonArray ReceiversOf(JsonNode? audit) => audit?["forward"]?.AsArray() ?? [];

    private static string? AddressOf(JsonNode? receiver) => receiver?["to"]?.ToJsonString();

    public static string DescribeConnection(JsonNode? receiver)
    {
        string kind = receiver?["kind"]?.ToJsonString() ?? "\"syslog\"";
        string trusted = receiver?["ca"] is { } authority ? $"the CA {Fingerprint(authority)}" : "the host's CAs";
        return $"over {kind}, with {trusted}";
    }

    private static IEnumerable<(string Text, JsonNode? Name)> ListDeliveries(JsonNode? audit)
    {
        foreach (JsonNode? receiver in ReceiversOf(audit))
        {
            string? address = AddressOf(receiver);
            yield return ($"the audit logs to {address}", receiver?["name"]);
            if ((bool?)receiver?["calls"] == true)
            {
                yield return ($"the trail to {address}", receiver["name"]);
            }
        }
    }

    // Returns the text to approve, or null if no approval is needed. Once any region has a repository, every change needs
    // approval. A change can make backups fail or become unreadable, or divert a region's backups to another repository.
    private static string? DescribeRepositoryChange(SharedRecordSet records, string region, JsonNode? before, JsonNode? after)
    {
        string operation = after is null
            ? $"stop storing the backups of {region} in a repository"
            : $"store the backups of {region} in this repository: {DescribeRepository(before, after)}";
        bool hasRepository = records.ByName.Values.Any(other =>
            other.Name.StartsWith(Regions, StringComparison.Ordinal) && SharedJson.ReadSetting(other) is not null
        );
        return hasRepository && !JsonNode.DeepEquals(before, after) ? operation : null;
    }

    // Describes a repository. The region key appears only as a fingerprint, because anybody can list requests.
    private static string DescribeRepository(JsonNode? before, JsonNode after)
    {
        string key = JsonNode.DeepEquals(before?["key"], after["key"]) ? "the same region key" : $"the region key {Fingerprint(after["key"])}";
        return $"{DescribeStore(after["store"])}, with {key}";
    }

    public static string DescribeStore(JsonNode? store)
    {
        var settings = (store?.AsObject() ?? []).Where(setting => setting.Value is not null);
        var storeFirst = settings.OrderBy(setting => setting.Key != "store"); // false sorts before true
        return string.Join(", ", storeFirst.Select(setting => DescribeSetting(setting.Key, setting.Value!)));
    }

    private static string DescribeSetting(string name, JsonNode value)
    {
        bool showsFingerprint = name is "s3_authorities" or "s3_secret";
        return $"{JsonEncodedText.Encode(name)} {(showsFingerprint ? Fingerprint(value) : value.ToJsonString())}";
    }

    private static string Fingerprint(JsonNode? text) => $"SHA-256:{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes((string?)text ?? "")))}";
}
