using System.Text.RegularExpressions;
using Strongroom.Audit;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;

namespace Strongroom.Hsm.Requests;

/// <summary>Enrols and withdraws KMS servers and partner clusters. This needs approvals and is logged.</summary>
internal sealed partial class Enrolments(QuorumGate gate, Journal journal)
{
    /// <param name="kind">The operation, for the log.</param>
    /// <param name="badName">The refusal for an invalid name.</param>
    /// <param name="detail">Details for the log, if it succeeds.</param>
    /// <param name="key">The public key that is enrolled. The approvals must cover it.</param>
    public async ValueTask<Outcome> ChangeAsync(
        CallingInstance caller,
        DetailEvent kind,
        string name,
        Cause badName,
        string detail,
        Func<Mandate, ValueTask<Outcome>> change,
        InstanceKey? key = null
    )
    {
        AuditSubject who = caller.Subject;
        Outcome done = await gate.RunAsync(
            caller,
            Permission.ManageKmsServers,
            async mandate => IsValidName(name) ? await change(mandate) : badName,
            new NamedOperation(ApprovedOperationOf(kind.Operation), name, Role.None) { Key = key }
        );
        journal.LogManagement(caller, kind.Of(who, done.Rv, done.IsOk ? detail : null));
        return done;
    }

    /// <summary>Whether a server or cluster may have this name.</summary>
    public static bool IsValidName(string name) => NameForm().IsMatch(name);

    private static ApprovedOperation ApprovedOperationOf(AuditOperation operation) =>
        operation switch
        {
            AuditOperation.EnrolKmsServer => ApprovedOperation.EnrolKmsServer,
            AuditOperation.WithdrawKmsServer => ApprovedOperation.WithdrawKmsServer,
            AuditOperation.RotateKmsKey => ApprovedOperation.RotateKmsKey,
            AuditOperation.ScheduleKmsRotation => ApprovedOperation.ScheduleKmsRotation,
            AuditOperation.EnrolKeyPartner => ApprovedOperation.EnrolKeyPartner,
            AuditOperation.WithdrawKeyPartner => ApprovedOperation.WithdrawKeyPartner,
            _ => throw new ArgumentOutOfRangeException(nameof(operation), operation, null),
        };

    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9._-]{0,63}\z")]
    private static partial Regex NameForm();
}
