using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Audit;
using Strongroom.ControlPlane.Deployment;
using Strongroom.ControlPlane.Kms;
using Strongroom.Kms;
using Strongroom.Kms.Trail;
using Strongroom.Server.Evidence.Gathering;

namespace Strongroom.Server.Evidence.Sections;

/// <summary>
/// Statements about who has managed KMS keys. The HSMs' logs name only the KMS server. The KMS's log of calls names the caller. The id of the
/// request connects the two.
/// </summary>
internal static class KmsStatements
{
    private const string Request = ", request ";
    private const int RequestIdLength = 36;

    private static readonly string[] Shown =
    [
        "CreateKey",
        "CreateKeyWithId",
        "ImportKeyMaterial",
        "DeleteImportedKeyMaterial",
        "ReplicateKey",
        "PutKeyPolicy",
        "EnableKey",
        "DisableKey",
        "EnableKeyRotation",
        "DisableKeyRotation",
        "RotateKeyOnDemand",
        "ScheduleKeyDeletion",
        "CancelKeyDeletion",
    ];

    /// <summary>Returns nothing if this machine has no KMS server that uses the cluster. Adds a broken log to <paramref name="gaps"/>.</summary>
    public static IEnumerable<EvidenceStatement> Calls(Layout layout, string cluster, LogHistory history, List<string> gaps)
    {
        var files = new KmsFiles(layout);
        if (files.Read() is not { } kms || kms.Cluster != cluster)
        {
            return [];
        }

        var folder = KmsSetup.TrailIn(files.Folder);
        var (calls, broken) = TrailFiles.Verify(folder);
        if (broken is not null)
        {
            gaps.Add($"The KMS's log of calls is not intact: {broken}. Later calls are left out.");
        }

        Topic[] topics = [Topic.KeyCreation, Topic.KeyExport, Topic.KeyDestruction];
        var entries = topics.SelectMany(history.InPeriod).ToLookup(entry => RequestOf(entry.Event.Detail));
        var oldest = TrailFiles.Read(folder).Take(1).Select(Parse).Select(TimeOf).FirstOrDefault();
        var verification = new EvidenceStatement(
            $"The hash chain in the log of calls of the KMS server {kms.Server} is {(broken is null ? "intact" : "broken")}. It confirms {calls} calls"
                + (oldest is { } time ? $" since {Period.Text(time)}." : ".")
                + (kms.IsShared ? " Calls to KMS servers on other machines are in the logs of those machines." : ""),
            EvidenceStatement.KmsLogged,
            new JsonObject
            {
                ["server"] = kms.Server,
                ["intact"] = broken is null,
                ["calls"] = calls,
                ["first"] = Period.Iso(oldest),
            }
        )
        {
            NeedsAttention = broken is not null,
        };

        // Nearly all calls only use a key. The test of the text avoids parsing them.
        var confirmed = calls;
        return TrailFiles
            .Read(folder)
            .TakeWhile(_ => confirmed-- > 0)
            .Where(line => line.Contains("\"readOnly\":false", StringComparison.Ordinal))
            .Select(Parse)
            .OfType<JsonObject>()
            .Where(call => Shown.Contains((string?)call["eventName"]) && TimeOf(call) is { } at && history.Period.Contains(at))
            .Select(call => Of(call, [.. entries[(string?)call["requestID"] ?? "none"]]))
            .Prepend(verification)
            .ToList();
    }

    // The detail of an entry is "KEY, request ID", and more text can follow.
    private static string RequestOf(string detail) => detail.Split(Request) is [_, { Length: >= RequestIdLength } rest, ..] ? rest[..RequestIdLength] : "";

    private static JsonObject? Parse(string line)
    {
        try
        {
            return JsonNode.Parse(line) as JsonObject;
        }
        catch (JsonException)
        {
            return null; // The verification has reported this line.
        }
    }

    private static DateTimeOffset? TimeOf(JsonObject? call) =>
        call?["eventTime"] is JsonValue value && value.TryGetValue(out DateTimeOffset time) ? time : null;

    private static EvidenceStatement Of(JsonObject call, AuditEntry[] entries)
    {
        var key = (string?)(call["resources"]?[0]?["ARN"] ?? call["requestParameters"]?["keyId"]);
        var error = (string?)call["errorCode"];
        var forKey = key is null ? "" : $" for {key}";
        var refusal = error is null ? "" : $" The KMS refused it with {error}.";
        return new EvidenceStatement(
            $"{Period.Text(TimeOf(call)!.Value)}: {(string?)call["userIdentity"]?["arn"]} called {(string?)call["eventName"]}{forKey}.{refusal}",
            EvidenceStatement.KmsLogged,
            call,
            entries
        )
        {
            NeedsAttention = error is not null,
        };
    }
}
