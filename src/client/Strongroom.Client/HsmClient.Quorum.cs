namespace Strongroom.Client;

public sealed partial class HsmClient
{
    /// <summary>Starts to register the logged-in user's key for approvals. The user's key must sign the SHA-256 of the returned challenge.</summary>
    public async Task<ReadOnlyMemory<byte>> BeginQuorumRegistrationAsync(CancellationToken cancel = default) =>
        (await CallAsync<BeginQuorumRegistrationRequest, BeginQuorumRegistrationReply>(new(), cancel).InContext()).Challenge;

    /// <summary>Registers the logged-in user's key for approvals.</summary>
    /// <param name="key">The public key as SubjectPublicKeyInfo.</param>
    /// <param name="challenge">From <see cref="BeginQuorumRegistrationAsync"/>.</param>
    /// <param name="signature">The signature of the challenge's SHA-256.</param>
    public Task RegisterQuorumKeyAsync(
        ReadOnlyMemory<byte> key,
        ReadOnlyMemory<byte> challenge,
        ReadOnlyMemory<byte> signature,
        CancellationToken cancel = default
    ) => CallAsync<RegisterQuorumKeyRequest, RegisterQuorumKeyReply>(new(key, challenge, signature), cancel);

    /// <summary>Creates a quorum token, which is valid only in this login. Returns its approval data. Approvers sign the SHA-256 of it.</summary>
    public async Task<ReadOnlyMemory<byte>> GenerateQuorumTokenAsync(QuorumService service, ulong? key, CancellationToken cancel = default) =>
        (await CallAsync<GenerateQuorumTokenRequest, GenerateQuorumTokenReply>(new((ulong)service, key), cancel).InContext()).ApprovalData;

    /// <summary>Creates a token for one operation, which approvers see. It is valid only in this login.</summary>
    /// <param name="operation">The operation to approve.</param>
    /// <param name="target">The name of the user, KMS server or cluster that it changes.</param>
    /// <param name="role">The role of that user. Null if the target is not a user.</param>
    /// <returns>The approval data. Approvers sign its SHA-256.</returns>
    public async Task<ReadOnlyMemory<byte>> GenerateQuorumTokenAsync(ApprovedOperation operation, string target, Role? role, CancellationToken cancel = default)
    {
        var request = new GenerateOperationTokenRequest((ulong)operation, target, (ulong?)role);
        return (await CallAsync<GenerateOperationTokenRequest, GenerateOperationTokenReply>(request, cancel).InContext()).ApprovalData;
    }

    /// <summary>Submits the approvers' signatures for a token. This login can then do the operation once.</summary>
    public Task ApproveQuorumTokenAsync(ReadOnlyMemory<byte> approvalData, WireApproval[] approvals, CancellationToken cancel = default) =>
        CallAsync<ApproveQuorumTokenRequest, ApproveQuorumTokenReply>(new(approvalData, approvals), cancel);

    /// <summary>Returns the tokens of the HSM that are still valid.</summary>
    public async Task<WireQuorumToken[]> ListQuorumTokensAsync(CancellationToken cancel = default) =>
        (await CallAsync<ListQuorumTokensRequest, ListQuorumTokensReply>(new(), cancel).InContext()).Tokens;

    /// <summary>Deletes the quorum tokens of all users, or only the caller's own. For admins.</summary>
    public Task DeleteQuorumTokensAsync(bool all, CancellationToken cancel = default) =>
        CallAsync<DeleteQuorumTokensRequest, DeleteQuorumTokensReply>(new(all), cancel);

    /// <summary>Returns how many approvals each admin service needs, and how long tokens are valid. No login needed.</summary>
    public Task<GetQuorumSettingsReply> GetQuorumSettingsAsync(CancellationToken cancel = default) =>
        CallAsync<GetQuorumSettingsRequest, GetQuorumSettingsReply>(new(), cancel);

    /// <summary>Sets how many approvals an admin service needs. 1 means that no approval is needed.</summary>
    public Task SetQuorumValueAsync(QuorumService service, ulong value, CancellationToken cancel = default) =>
        CallAsync<SetQuorumValueRequest, SetQuorumValueReply>(new((ulong)service, value), cancel);

    /// <summary>Sets how long tokens are valid, in seconds. Null leaves a value unchanged.</summary>
    public Task SetQuorumTimeoutsAsync(ulong? generatedFor, ulong? approvedFor, CancellationToken cancel = default) =>
        CallAsync<SetQuorumTimeoutsRequest, SetQuorumTimeoutsReply>(new(generatedFor, approvedFor), cancel);
}
