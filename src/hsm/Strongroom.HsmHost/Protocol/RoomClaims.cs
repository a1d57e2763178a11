using Strongroom.Hsm.Audit;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Says which functions are served while the audit log is full. A function that is not listed is then refused, except for admins.</summary>
internal static class RoomClaims
{
    /// <returns>Null if the function needs no space, because it has no event or the log can count its events.</returns>
    public static RoomClaim? Of(ServedFunction served) => served.WorksWithoutStore || served.IsListing ? null : Of(served.Function);

    // Returns the function's priority for space in the audit log, or null if it needs no space.
    private static RoomClaim? Of(Function function) =>
        function switch
        {
            Function.Hello or Function.Attach or Function.Echo or Function.ConnectLocalSocket or Function.MoveToLocalSocket or Function.Probe => null,
            Function.Login or Function.LoginForUse or Function.BeginMfaLogin or Function.LoginWithMfa or Function.Logout or Function.RenewTicket => null,
            Function.OpenSession or Function.CloseSession or Function.CloseAllSessions or Function.GetSessionInfo or Function.GetMechanisms => null,
            Function.FindObjects or Function.PrefetchAttributes or Function.GetObjectSize or Function.GetKeyInfo or Function.GetKeyTimes => null,
            Function.PrepareAdmin or Function.DescribeUser => null,
            Function.GetSettings or Function.GetClusterTrust or Function.ListRequests or Function.ListQuorumTokens or Function.ListKeyEnds => null,
            Function.Update or Function.Cancel or Function.CancelCreation or Function.ListAudit or Function.ReadAudit or Function.ListFormerHsms => null,

            // A KMS server calls this to check its enrolment before each change, even one that withdraws a right.
            Function.KeepTokensFrom => null,

            // These have an event only if they read a secret value, or if they are refused.
            Function.GetAttributes or Function.SearchKeys or Function.Prepare => RoomClaim.Urgent,
            Function.Finish => RoomClaim.Urgent,
            Function.GetMetadataKey or Function.GetMetadataKeys or Function.FollowKmsRotation or Function.PermitRights => RoomClaim.Urgent,

            // Freeing space in a full log can need approvals. Strangers can't use up the admins' reserve with these
            // calls, because a full log only counts refusals without a login.
            Function.ApproveRequest or Function.RejectRequest => RoomClaim.Admin,
            _ => RoomClaim.Ordinary,
        };
}
