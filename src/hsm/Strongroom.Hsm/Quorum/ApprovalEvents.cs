using Strongroom.Audit;
using Strongroom.Files;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Quorum;

/// <summary>Writes the events of requests and approvals. Each approver is the target of one event, so that searches by user and by key find it.</summary>
internal sealed class ApprovalEvents(Journal journal, UserTable users)
{
    public async ValueTask LogOpenedAsync(RequestInfo request, AuditSubject? requester)
    {
        UserRecord? target = OperationTexts.FindUser(request.Operations) is { } named ? users.Find((Role)named.Role, named.Name) : null;
        AuditSubject who = requester ?? AuditSubject.Hsm;
        ObjectHandle key = FindKeyHandle(request.Operations);
        foreach (string part in EventText.Split($"request {request.Number}: {request.Operations.Replace("\n", "; ", StringComparison.Ordinal)}"))
        {
            await journal.RecordAsync(Events.OpenRequest.Of(who, Rv.Ok, key, target?.Name, target?.Role ?? Role.None, part));
        }
    }

    /// <summary>Logs an admin's approval or rejection of a request, also if its signature was wrong.</summary>
    public ValueTask LogDecisionAsync(KeyUserEvent kind, RequestRecord request, string admin, AuditSubject? sender, Rv result)
    {
        string? adminName = users.NameForAudit(admin, Role.Admin);
        return journal.RecordAsync(
            kind.Of(sender ?? AuditSubject.Hsm, result, FindKeyHandle(request.Text), adminName, Role.Admin, $"request {request.Number}, by {adminName ?? "?"}")
        );
    }

    public ValueTask LogUseAsync(string operation) => journal.RecordTextAsync(AuditOperation.ApproveRequest, $"used: {operation}");

    /// <summary>Logs that an admin's password has approved a statement. The operation's own event follows.</summary>
    public ValueTask LogPasswordApprovalAsync(UserRecord admin, string statement) =>
        journal.RecordAsync(Events.ApproveWithPassword.Of(AuditSubject.Hsm, Rv.Ok, admin.Name, admin.Role, EventText.Split(statement).FirstOrDefault()));

    private static ObjectHandle FindKeyHandle(string operations) => new(OperationTexts.FindKey(operations) ?? 0);
}
