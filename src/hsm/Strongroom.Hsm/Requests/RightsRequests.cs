using Strongroom.Hsm.KmsKeys;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;

namespace Strongroom.Hsm.Requests;

/// <summary>Implements the setting approve-rights. The HSM counts the approvals. The KMS server enforces the answer, because it stores the rights.</summary>
public sealed class RightsRequests
{
    private readonly ClusterView _state;
    private readonly KeyTokenRing _ring;
    private readonly ApprovalRequests _requests;

    internal RightsRequests(ClusterView state, KeyTokenRing ring, ApprovalRequests requests)
    {
        _state = state;
        _ring = ring;
        _requests = requests;
    }

    /// <summary>Permits a KMS server to give out a right once, or opens a request for it.</summary>
    /// <param name="operation">Describes the right. If it is empty, the call only reads the setting.</param>
    /// <returns>Whether the setting approve-rights is on. A missing approval is a refusal.</returns>
    public async ValueTask<Outcome<bool>> PermitAsync(CallingInstance caller, string operation, CancellationToken cancel)
    {
        if (_ring.AdmitKmsServer(caller) is { IsOk: false } refusal)
        {
            return refusal.Cause;
        }

        if (!_state.Settings.ApproveRights || operation is "") // nothing to approve, so only report the setting
        {
            return _state.Settings.ApproveRights;
        }

        // The prefix keeps a server from using up the approval of another kind of operation.
        var taken = await _requests.TakeAsync($"in the KMS, {operation.ReplaceLineEndings(" ")}", QuorumService.User, cancel);
        return taken.IsOk ? true : taken.Cause;
    }
}
