using System.Text;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Client;
using Strongroom.Files;
using Strongroom.Kms.HsmCalls;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Kms.Machines;

/// <summary>The one place that asks the HSMs for the admins' approval of a new credential or right, under the cluster's setting approve-rights.</summary>
internal sealed class RightsApproval(KeyFleet fleet, RecordStore store)
{
    public const string RefusalCode = "AccessDeniedException";

    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(4);

    private readonly UnusedApprovals _unused = new(TimeProvider.System);

    /// <summary>Whether the cluster requires approval for new rights. Null if no HSM answers.</summary>
    public async Task<bool?> IsRequiredAsync(CancellationToken cancel) => (await AskAsync(operation: "", cancel)).IsRequired;

    /// <exception cref="AwsException">Admins have not approved the operation yet.</exception>
    /// <returns>Null if the operation needs no approval.</returns>
    public async Task<UnusedApprovals.Approval?> RequireAsync(string operation, CancellationToken cancel)
    {
        operation = Requester.Current is { } person ? $"{operation}, requested by {OperationTexts.Escape(person)}" : operation;
        if (_unused.Take(operation) is { } unused)
        {
            return unused;
        }

        if (Encoding.UTF8.GetByteCount(operation) > OperationTexts.MaxLength)
        {
            // The HSMs refuse such a long text even if approval is off. So ask only for the setting.
            var needsApproval = await IsRequiredAsync(cancel) ?? RightsGain.NeedsApproval(store.State.Deployment.Records);
            if (!needsApproval)
            {
                return null;
            }

            throw new AwsException(
                RefusalCode,
                "Admins must approve new credentials and rights (setting approve-rights), and this change is too long to show to them. Give fewer policies at a time."
            );
        }

        var (isRequired, refusal) = await AskAsync(operation, cancel);
        if (refusal is not null)
        {
            throw new AwsException(
                RefusalCode,
                $"Admins must approve new credentials and rights: {refusal}. The setting approve-rights demands this. Each admin runs `strongroom approve --key NAME.key`. Then repeat this."
            );
        }

        // Without HSMs, the last known setting applies.
        if (isRequired is null && RightsGain.NeedsApproval(store.State.Deployment.Records))
        {
            throw KmsErrors.Unavailable("admins must approve new credentials and rights (setting approve-rights), and no HSM answers. Run: strongroom status");
        }

        return isRequired == true ? _unused.Create(operation) : null;
    }

    /// <summary>Keeps the approval of an operation that was certainly not committed.</summary>
    public void KeepUnused(UnusedApprovals.Approval? approval)
    {
        if (approval is not null)
        {
            _unused.Keep(approval);
        }
    }

    /// <summary>Requires approval, then makes a change. If the KMS refuses it, the approval stays usable.</summary>
    /// <param name="operation">The operation to approve. Null if the change gives no right, and so needs none.</param>
    /// <param name="change">Must commit only once, so that a refusal means that nothing was changed.</param>
    public async Task<T> RunAsync<T>(string? operation, Func<Task<T>> change, CancellationToken cancel)
    {
        var approval = operation is null ? null : await RequireAsync(operation, cancel);
        try
        {
            return await change();
        }
        catch (AwsException refusal) when (refusal.Code is not (KmsErrors.UnavailableCode or "KMSInternalException"))
        {
            KeepUnused(approval);
            throw;
        }
    }

    // An empty operation only asks for the setting. IsRequired is null if no HSM gives an answer.
    private async Task<(bool? IsRequired, string? Refusal)> AskAsync(string operation, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(AnswerWithin);
        try
        {
            var reply = await fleet.Hsms.CallAsync<PermitRightsRequest, PermitRightsReply>(new(operation), limit.Token);
            return (reply.Required, null);
        }
        catch (HsmRefusedException full) when (operation is not "" && full.Rv == Ckr.DeviceMemory)
        {
            // Approving would not help: the audit log, the store or the list of requests is full.
            throw new AwsException(RefusalCode, $"The HSMs can't check the approval of new credentials and rights: {full.Cause}.");
        }
        catch (HsmRefusedException refusal) when (operation is not "" && refusal.Rv is Ckr.FunctionRejected or Ckr.ArgumentsBad)
        {
            return (true, refusal.Cause);
        }
        catch (Exception unanswered) when (unanswered is HsmRefusedException or HsmUnreachableException or HsmNotTrustedException or OperationCanceledException)
        {
            // A withdrawn server gets refusals while it is being stopped. Report those as a cancellation.
            cancel.ThrowIfCancellationRequested();
            return (IsRequired: null, Refusal: null);
        }
    }
}
