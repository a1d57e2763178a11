using System.Text.Json.Nodes;
using Strongroom.Audit.Exports;
using Strongroom.Audit.Reading;
using Strongroom.Audit.Records;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Clusters.KeyRules;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Evidence.Sections;

/// <summary>Turns one entry of an audit log into a statement. Its facts are the entry as <c>cloudhsm-cli audit follow</c> prints it.</summary>
internal static class EventStatement
{
    public static EvidenceStatement Of(AuditEntry entry)
    {
        var e = entry.Event;
        var (topic, text) = ShownEvents.Find(e.Operation)!.Value;
        var key = e is { Operation: AuditOperation.GiveKey, Key: null } ? "a deleted user's keys" : FormatKey(e.Key);
        var operation = text.Replace("{key}", key, StringComparison.Ordinal)
            .Replace("{hsm}", entry.Log.Hsm, StringComparison.Ordinal)
            .Replace("{second}", FormatKey(e.SecondKey), StringComparison.Ordinal)
            .Replace("{user}", FormatTarget(entry), StringComparison.Ordinal);
        var mechanism = e.Mechanism is { } number ? $" ({StandardNames.OfMechanism(number)})" : "";
        var isDecision = e.Operation is AuditOperation.ApproveRequest or AuditOperation.RejectRequest;
        var owner = e is { Operation: AuditOperation.RegisterApprovalKey, Target: not null } ? $" of {FormatTarget(entry)}" : "";
        var sentBy = isDecision ? ", sent by" : " by";
        var actor = entry.Subject.User is "" ? "" : $"{sentBy} {FormatUser(entry.Subject.Role, entry.Subject.User)}";
        var detail = e.Detail.Length > 0 ? $": {FormatDetail(e)}" : "";

        // An admin's first attempt normally lacks approvals, because it opens the request.
        var isRejectedAdmin = e.Result == Ckr.FunctionRejected && entry.Subject.Role == (int)Role.Admin;
        var mayOpenRequest =
            !isDecision
            && e.Operation is not (AuditOperation.ApproveToken or AuditOperation.RegisterApprovalKey or AuditOperation.ChangeMfa or AuditOperation.Login);
        var lacksApprovals = isRejectedAdmin && mayOpenRequest;
        var refusal = (ulong)e.Result switch
        {
            0 => "",
            _ when lacksApprovals => " It was not done, because it lacked approvals.",
            Ckr.FunctionFailed => $" It failed with {StandardNames.OfResult(e.Result)}.",
            _ => $" The HSM refused it with {StandardNames.OfResult(e.Result)}.",
        };
        return new EvidenceStatement(
            $"{Period.Format(e.Time)}: {operation}{owner}{mechanism}{actor}{detail}.{refusal}",
            EvidenceStatement.Logged,
            JsonNode.Parse(JsonLines.ToText(entry))!.AsObject(),
            entry
        )
        {
            NeedsAttention =
                (e.Result != 0 && !lacksApprovals)
                || topic == Topic.KeyExport
                || e.Operation is AuditOperation.AuditRefusals or AuditOperation.AcceptStore or AuditOperation.ApproveRepair
                || (e.Operation == AuditOperation.Unseal && e.Detail.StartsWith("recovery shares", StringComparison.Ordinal))
                || LogOutline.ReportsLoss(entry),
        };
    }

    public static string FormatUser(int role, string name) => $"{StandardNames.OfRole(role)} {name}";

    // The HSM does not log unknown user names, because people sometimes type a password as the name.
    public static string FormatTarget(AuditEntry entry) => entry.Event.Target is { } user ? FormatUser(user.Role, user.Name) : "an unnamed user";

    // The detail of an approval request is "REQUEST: as USER …". This words it as the approvers saw it.
    private static string FormatDetail(EventRecord e)
    {
        var isRequest = e.Operation is AuditOperation.OpenRequest or AuditOperation.ApproveRequest;
        if (!isRequest || e.Detail.Split(": ", 2) is not [var request, var operation])
        {
            return e.Detail;
        }

        return operation.StartsWith("as ", StringComparison.Ordinal) ? $"{request}: {ApprovalText.DescribeOperation(operation)}" : e.Detail;
    }

    private static string FormatKey(ulong? handle) => handle is { } key ? ClusterKeyList.Reference(key) : "an unnamed key";
}
