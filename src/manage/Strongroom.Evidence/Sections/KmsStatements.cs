using System.Text.Json.Nodes;
using Strongroom.Deployment.Servers.Trail.Reading;

namespace Strongroom.Evidence.Sections;

/// <summary>
/// Statements about every call and command that has changed something, or has tried to. The HSMs' logs name only the KMS server. The logs of calls name
/// the caller. The id of the request connects the two.
/// </summary>
internal static class KmsStatements
{
    private const string RequestIdPrefix = ", request ";
    private const int RequestIdLength = 36;

    // Between the HSM's event and the KMS's, for an automatic rotation, whose event has no request id.
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(2);

    /// <param name="trail">Null if no machine with a KMS server of the cluster has read the trails.</param>
    /// <param name="gaps">Receives the parts of the period that the trails do not cover.</param>
    public static IEnumerable<EvidenceStatement> DescribeCalls(CollectedTrail? trail, LogHistory history, List<string> gaps)
    {
        bool HasLog(string server) => server == trail!.Server || trail.Logs.Any(log => log.Servers.Contains(server));

        // A KMS that is not shared has one log, even if its server was replaced by one with another name.
        var serversWithoutTrail = history.KmsServers.Where(server => trail is null || (trail.IsShared && !HasLog(server)));
        foreach (var server in serversWithoutTrail.Order(StringComparer.Ordinal))
        {
            gaps.Add($"The KMS server {server} has used the cluster, and its trail is not on this machine. Collect evidence there too.");
        }

        if (trail is null)
        {
            return [];
        }

        gaps.AddRange(trail.Breaks);
        if (trail.Breaks is [] && FindUnloggedKeyGap(trail, history) is { } unloggedKeyGap)
        {
            gaps.Add(unloggedKeyGap);
        }

        gaps.AddRange(trail.Uncovered.Select(uncovered => uncovered.Text));
        history.Uncovered.AddRange(trail.Uncovered);
        Topic[] topics = [Topic.KeyCreation, Topic.KeyExport, Topic.KeyDestruction];
        var entries = topics.SelectMany(history.InPeriod).ToLookup(entry => RequestIdOf(entry.Event.Detail));
        AuditEntry[] EntriesOf(JsonObject call) => [.. entries[(string?)call["requestID"] ?? "none"]];
        return [.. MachineStatement.ToStatements(trail.Verdicts), .. trail.Changes.Select(call => DescribeCall(call, EntriesOf(call)))];
    }

    /// <summary>Returns the ARN of the call's KMIP object, or else of its first key.</summary>
    internal static string? ResourceOf(JsonObject call)
    {
        string[] arns = [.. (call["resources"] as JsonArray ?? []).Select(resource => $"{resource?["ARN"]}")];
        return Array.Find(arns, arn => arn.Contains(":kmip:", StringComparison.Ordinal)) ?? arns.FirstOrDefault();
    }

    // Describes the first key generation in the HSMs' logs whose time no trail covers. Returns null if there is none.
    // This reveals a trail that was emptied or cut before trails were signed.
    private static string? FindUnloggedKeyGap(CollectedTrail trail, LogHistory history)
    {
        var requests = trail.Changes.Select(call => (string?)call["requestID"]).ToHashSet();
        bool IsCovered(DateTimeOffset at) => trail.Logs.Any(log => at >= log.Oldest - MaxDelay && at <= log.Newest + MaxDelay);
        bool IsByThisServer(AuditEntry entry) => !trail.IsShared || entry.Subject.User == trail.Server;
        return history
            .InPeriod(Topic.KeyCreation)
            .Where(entry => entry.Event.Operation == AuditOperation.MakeKeyToken && IsByThisServer(entry))
            .Where(entry => !IsCovered(entry.Event.Time))
            .Select(entry => (entry.Event.Time, Request: RequestIdOf(entry.Event.Detail)))
            .Where(call => call.Request.Length > 0 && !requests.Contains(call.Request))
            .Select(call => $"The KMS generated a key at {Period.Format(call.Time)}, but its trail does not cover that time. Choose a later --since.")
            .FirstOrDefault();
    }

    // The detail of an entry is "KEY, request ID", and more text can follow.
    private static string RequestIdOf(string detail) =>
        detail.Split(RequestIdPrefix) is [_, { Length: >= RequestIdLength } rest, ..] ? rest[..RequestIdLength] : "";

    internal static EvidenceStatement DescribeCall(JsonObject call, AuditEntry[] entries)
    {
        var input = call["requestParameters"] as JsonObject ?? [];
        var namedInRequest = input["keyId"] ?? input["userName"] ?? input["roleName"] ?? input["groupName"] ?? input["accessKeyId"];
        var resource = ResourceOf(call) ?? $"{namedInRequest}";
        var client = call["requestParameters"]?["clientName"] is { } name ? $" (KMIP client {name})" : "";
        var eventType = (string?)call["eventType"];
        var detail = input["aliasName"] ?? input["granteePrincipal"] ?? input["grantId"] ?? (call["additionalEventData"] as JsonObject)?["command"];
        var detailNote = detail is null ? "" : $" ({detail})";
        var error = (string?)call["errorCode"];
        var actor = eventType == "AwsServiceEvent" ? "The KMS itself performed" : $"{TrueCaller.Of(call).FullName} called";
        var forResource = resource is "" ? "" : $" for {resource}";
        var refusal = (error, eventType) switch
        {
            (null, _) => "",
            (_, "Command") => $" It ended with {error}.",
            _ => $" The KMS refused it with {error}.",
        };
        return new EvidenceStatement(
            $"{Period.Format(CollectedTrail.TimeOf(call)!.Value)}: {actor} {(string?)call["eventName"]}{forResource}{detailNote}{client}.{refusal}",
            EvidenceStatement.KmsLogged,
            call,
            entries
        )
        {
            NeedsAttention = error is not null,
        };
    }
}
