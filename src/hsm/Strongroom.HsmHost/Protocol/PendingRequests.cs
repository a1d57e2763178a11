using Strongroom.Hsm.Quorum;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions with which admins see, approve and reject requests. They need no login, because each decision is signed.</summary>
internal static class PendingRequests
{
    public static async ValueTask<Outcome<ListRequestsReply>> ListAsync(Exchange exchange, ListRequestsRequest request, CancellationToken cancel)
    {
        exchange.RequireAttached();

        // Called only to refresh from the store, because another HSM may have opened a request a moment ago.
        await exchange.Module.FindStoreTroubleAsync(cancel);
        return new ListRequestsReply([.. exchange.Module.Approvals.Open.Select(ToWire)]);
    }

    public static async ValueTask<Outcome<ApproveRequestReply>> ApproveAsync(Exchange exchange, ApproveRequestRequest request, CancellationToken cancel)
    {
        var done = await exchange.Module.Approvals.ApproveAsync(request.Id, request.User, request.Signature, request.Answer, cancel, exchange.Caller.Subject);
        return done.IsOk ? new ApproveRequestReply(ToWire(done.Value)) : done.Cause;
    }

    public static ValueTask<Outcome> RejectAsync(Exchange exchange, RejectRequestRequest request, CancellationToken cancel) =>
        exchange.Module.Approvals.RejectAsync(request.Id, request.User, request.Signature, cancel, exchange.Caller.Subject);

    public static WirePendingRequest ToWire(RequestInfo request) =>
        new(
            request.Number,
            request.Id,
            (ulong)request.Expires,
            request.Operations,
            request.Question,
            request.Answer,
            string.Join(", ", request.Approvers),
            (ulong)request.Missing,
            request.IsUsed
        );
}
