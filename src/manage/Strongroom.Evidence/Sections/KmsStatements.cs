using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Deployment;
using Strongroom.Deployment.Kms;
using Strongroom.Kms;
using Strongroom.Kms.Trail;

namespace Strongroom.Evidence.Sections;

/// <summary>
/// Statements about who has managed KMS keys and KMIP objects. The HSMs' logs name only the KMS server. The KMS's log of calls names the caller. The id of the
/// request connects the two.
/// </summary>
internal static class KmsStatements
{
    private const string Request = ", request ";
    private const int RequestIdLength = 36;

    // Between the HSM's event and the KMS's, for an automatic rotation, whose event has no request id.
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(2);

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
        "RotateKey",
        "DeleteKey",
        "DeleteExpiredKeyMaterial",
        .. "CreateKmipClient RenewKmipClient RevokeKmipClient CreateKmipKey DestroyKmipObject RestoreKmipObject DeleteKmipObject".Split(' '),
        .. "KmipCreate KmipCreateKeyPair KmipRegister KmipReKey KmipActivate KmipRevoke KmipDestroy".Split(' '),
    ];

    /// <summary>Returns nothing if this machine has no KMS server that uses the cluster. Adds missing calls to <paramref name="gaps"/>.</summary>
    public static IEnumerable<EvidenceStatement> Calls(Layout layout, string cluster, LogHistory history, List<string> gaps, KmipExports exports)
    {
        var files = new KmsFiles(layout);
        return Calls(files.Read() is { } kms && kms.Cluster == cluster ? kms : null, KmsSetup.TrailIn(files.Folder), history, gaps, exports);
    }

    /// <param name="kms">This machine's KMS server, or null.</param>
    /// <param name="folder">Its log of calls.</param>
    /// <param name="gaps">Receives the parts of the period that the log of calls does not cover.</param>
    internal static IEnumerable<EvidenceStatement> Calls(KmsRecord? kms, string folder, LogHistory history, List<string> gaps, KmipExports? exports = null)
    {
        // A KMS that is not shared has one log, even if its server was replaced by one with another name.
        gaps.AddRange(
            history
                .KmsServers.Where(server => kms is null || (kms.IsShared && server != kms.Server))
                .Order(StringComparer.Ordinal)
                .Select(server => $"The KMS server {server} has used the cluster, and its log of calls is not on this machine. Collect evidence there too.")
        );
        if (kms is null)
        {
            return [];
        }

        var (calls, broken) = TrailFiles.Verify(folder);
        if (broken is not null)
        {
            gaps.Add($"The KMS's log of calls is not intact: {broken}. Later calls are left out.");
        }

        Topic[] topics = [Topic.KeyCreation, Topic.KeyExport, Topic.KeyDestruction];
        var entries = topics.SelectMany(history.InPeriod).ToLookup(entry => RequestOf(entry.Event.Detail));
        var oldest = TrailFiles.Read(folder).Take(1).Select(Parse).Select(TimeOf).FirstOrDefault();
        if (broken is null && FindGap(kms, folder, history, oldest) is { } gap)
        {
            gaps.Add(gap);
        }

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
        var lines = TrailFiles
            .Read(folder)
            .TakeWhile(_ => confirmed-- > 0)
            .Where(line =>
                line.Contains("\"readOnly\":false", StringComparison.Ordinal) || line.Contains($"\"{KmipExports.EventName}\"", StringComparison.Ordinal)
            );
        List<EvidenceStatement> statements = [verification];
        foreach (var call in lines.Select(Parse).OfType<JsonObject>().Where(call => TimeOf(call) is { } at && history.Period.Contains(at)))
        {
            if ((string?)call["eventName"] == KmipExports.EventName)
            {
                exports?.Add(call, TimeOf(call)!.Value);
            }
            else if (Shown.Contains((string?)call["eventName"]))
            {
                statements.Add(Of(call, [.. entries[(string?)call["requestID"] ?? "none"]]));
            }
        }

        return statements;
    }

    /// <summary>Returns the ARN of the call's KMIP object, or else of its first key.</summary>
    internal static string? ResourceOf(JsonObject call)
    {
        string[] arns = [.. (call["resources"] as JsonArray ?? []).Select(resource => $"{resource?["ARN"]}")];
        return Array.Find(arns, arn => arn.Contains(":kmip:", StringComparison.Ordinal)) ?? arns.FirstOrDefault();
    }

    private static string? FindGap(KmsRecord kms, string folder, LogHistory history, DateTimeOffset? oldest)
    {
        if (!BeginsItsChain(folder) && !(oldest <= history.Period.Since))
        {
            return $"The KMS's calls{(oldest is { } time ? $" before {Period.Text(time)}" : "")} were deleted. Choose a later --since.";
        }

        // A log that was emptied, replaced or cut at its end has an intact chain. But the HSMs know when the KMS has generated keys.
        var newest = TrailFiles.ReadNewest(folder, 1).Select(Parse).Select(TimeOf).FirstOrDefault();
        var outside = history
            .InPeriod(Topic.KeyCreation)
            .Where(entry => entry.Event.Operation == AuditOperation.MakeKeyToken && (!kms.IsShared || entry.Subject.User == kms.Server))
            .Where(entry => !(oldest - MaxDelay <= entry.Event.Time && entry.Event.Time <= newest + MaxDelay))
            .Select(entry => (entry.Event.Time, Request: RequestOf(entry.Event.Detail)))
            .Where(call => call.Request.Length > 0);
        return outside
            .Where(call => !TrailFiles.Read(folder).Any(line => line.Contains(call.Request, StringComparison.Ordinal)))
            .Select(call => $"The KMS generated a key at {Period.Text(call.Time)}, but its log of calls does not cover that time. Choose a later --since.")
            .FirstOrDefault();
    }

    // The first line of each file repeats the chain's value so far. It is zero only in the first file that the KMS has ever written.
    private static bool BeginsItsChain(string folder)
    {
        if (TrailFiles.In(folder) is not [var first, ..])
        {
            return true;
        }

        using var file = new FileStream(first, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        using var lines = new StreamReader(first.EndsWith(".gz", StringComparison.Ordinal) ? new GZipStream(file, CompressionMode.Decompress) : file);
        return (string?)Parse(lines.ReadLine() ?? "")?["continues"] is not { } value || !value.AsSpan().ContainsAnyExcept('0');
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
        var key = ResourceOf(call) ?? (string?)call["requestParameters"]?["keyId"];
        var client = call["requestParameters"]?["clientName"] is { } name ? $" (KMIP client {name})" : "";
        var error = (string?)call["errorCode"];
        var actor = (string?)call["eventType"] != "AwsServiceEvent" ? $"{(string?)call["userIdentity"]?["arn"]} called" : "The KMS itself performed";
        var forKey = key is null ? "" : $" for {key}";
        var refusal = error is null ? "" : $" The KMS refused it with {error}.";
        return new EvidenceStatement(
            $"{Period.Text(TimeOf(call)!.Value)}: {actor} {(string?)call["eventName"]}{forKey}{client}.{refusal}",
            EvidenceStatement.KmsLogged,
            call,
            entries
        )
        {
            NeedsAttention = error is not null,
        };
    }
}
