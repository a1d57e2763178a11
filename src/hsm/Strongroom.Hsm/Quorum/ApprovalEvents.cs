using Strongroom.Audit;
using Strongroom.Files;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Quorum;

/// <summary>Writes the events of requests and approvals. Each approver is the target of one event, so that searches by user and by key find it.</summary>
internal sealed class ApprovalEvents(Journal journal, UserTable users)
{
    public async ValueTask OpenedAsync(RequestInfo request, AuditSubject? requester)
    {
        UserRecord? target = ApprovalActs.FindUser(request.Acts) is var (role, name) ? users.Find((Role)role, name) : null;
        foreach (string part in EventText.Split($"request {request.Number}: {request.Acts.Replace("\n", "; ", StringComparison.Ordinal)}"))
        {
            await journal.RecordAsync(
                new AuditEvent
                {
                    Operation = AuditOperation.OpenRequest,
                    Subject = requester ?? AuditSubject.Hsm,
                    Key = KeyIn(request.Acts),
                    TargetUser = target?.Name,
                    TargetRole = target?.Role ?? Role.None,
                    Detail = part,
                }
            );
        }
    }

    /// <summary>Logs an admin's approval or rejection of a request, also if its signature was wrong.</summary>
    public ValueTask DecidedAsync(AuditOperation operation, RequestRecord request, string admin, AuditSubject? sender, Rv result)
    {
        string? known = users.NameForAudit(admin, Role.Admin);
        return journal.RecordAsync(
            new AuditEvent
            {
                Operation = operation,
                Subject = sender ?? AuditSubject.Hsm,
                Key = KeyIn(request.Text),
                TargetUser = known,
                TargetRole = known is null ? Role.None : Role.Admin,
                Detail = $"request {request.Number}, by {known ?? "?"}",
                Result = result,
            }
        );
    }

    public ValueTask UsedAsync(string act) => journal.RecordTextAsync(AuditOperation.ApproveRequest, $"used: {act}");

    /// <summary>Logs that an admin's password has approved a statement. The act's own event follows.</summary>
    public ValueTask GavePasswordAsync(UserRecord admin, string statement) =>
        journal.RecordAsync(
            new AuditEvent
            {
                Operation = AuditOperation.ApproveWithPassword,
                Subject = AuditSubject.Hsm,
                TargetUser = admin.Name,
                TargetRole = admin.Role,
                Detail = EventText.Split(statement).FirstOrDefault(),
            }
        );

    private static ObjectHandle KeyIn(string acts) => new(ApprovalActs.FindKey(acts) ?? 0);
}
