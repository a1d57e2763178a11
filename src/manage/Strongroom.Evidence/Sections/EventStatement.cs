using System.Text.Json.Nodes;
using Strongroom.Audit.Exports;
using Strongroom.Audit.Reading;
using Strongroom.Deployment.Clusters.KeyRules;
using Strongroom.Pkcs11;

namespace Strongroom.Evidence.Sections;

/// <summary>Turns one entry of an audit log into a statement. Its facts are the entry as <c>cloudhsm-cli audit follow</c> prints it.</summary>
internal static class EventStatement
{
    public static EvidenceStatement Of(AuditEntry entry)
    {
        var e = entry.Event;
        var act = ShownEvents
            .All[e.Operation]
            .Text.Replace("{key}", Key(e.Key), StringComparison.Ordinal)
            .Replace("{hsm}", entry.Log.Hsm, StringComparison.Ordinal)
            .Replace("{second}", Key(e.SecondKey), StringComparison.Ordinal)
            .Replace("{user}", Target(entry), StringComparison.Ordinal);
        var mechanism = e.Mechanism is { } number ? $" ({StandardNames.OfMechanism(number)})" : "";
        var actor = entry.Subject.User.Length > 0 ? $" by {User(entry.Subject.Role, entry.Subject.User)}" : "";
        var detail = e.Detail.Length > 0 ? $": {e.Detail}" : "";
        var refusal = e.Result == 0 ? "" : $" {(e.Result == Ckr.FunctionFailed ? "It failed" : "The HSM refused it")} with {StandardNames.OfResult(e.Result)}.";
        return new EvidenceStatement(
            $"{Period.Text(e.Time)}: {act}{mechanism}{actor}{detail}.{refusal}",
            EvidenceStatement.Logged,
            JsonNode.Parse(JsonLines.ToText(entry))!.AsObject(),
            entry
        )
        {
            NeedsAttention =
                e.Result != 0
                || ShownEvents.All[e.Operation].Topic == Topic.KeyExport
                || e.Operation is AuditOperation.AuditRefusals or AuditOperation.AcceptStore or AuditOperation.ApproveRepair
                || (e.Operation == AuditOperation.Unseal && e.Detail.StartsWith("recovery shares", StringComparison.Ordinal))
                || LogOutline.ReportsLoss(entry),
        };
    }

    public static string User(int role, string name) => $"{StandardNames.OfRole(role)} {name}";

    // The HSM logs no names that do not exist, because people type passwords there by mistake.
    public static string Target(AuditEntry entry) => entry.Event.Target is { } user ? User(user.Role, user.Name) : "an unnamed user";

    private static string Key(ulong? handle) => handle is { } key ? ClusterKeyList.Reference(key) : "an unnamed key";
}
