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
    public const string Refused = "AccessDeniedException";

    // HSMs before release 0.10 refuse a longer act, even if the setting is off.
    private const int MaxReleasedLength = 4000;

    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(4);

    // An approved act whose commit has met another change. Its next attempt needs no second approval.
    private volatile string? _unused;

    /// <summary>Returns the cluster's setting; null if no HSM answers.</summary>
    public async Task<bool?> IsRequiredAsync(CancellationToken cancel) => (await AskAsync("", cancel)).IsRequired;

    /// <exception cref="AwsException">Admins have not approved the act yet.</exception>
    public async Task RequireAsync(string act, CancellationToken cancel)
    {
        if (Interlocked.Exchange(ref _unused, null) == act)
        {
            return;
        }

        var length = Encoding.UTF8.GetByteCount(act);
        if (length > MaxReleasedLength && !(await IsRequiredAsync(cancel) ?? RightsGain.NeedsApproval(store.State.Deployment.Records)))
        {
            return;
        }

        if (length > ApprovalActs.MaxLength)
        {
            throw new AwsException(
                Refused,
                "Admins must approve new credentials and rights, and this change is too long to show to them. Give fewer policies at a time."
            );
        }

        var (isRequired, refusal) = await AskAsync(act, cancel);
        if (refusal is not null)
        {
            throw new AwsException(
                Refused,
                $"Admins must approve new credentials and rights: {refusal}. Each admin runs `strongroom approve --key NAME.key`. Then repeat this."
            );
        }

        // Without HSMs, the last known setting applies.
        if (isRequired is null && RightsGain.NeedsApproval(store.State.Deployment.Records))
        {
            throw KmsErrors.Unavailable("admins must approve new credentials and rights, and no HSM answers");
        }
    }

    /// <summary>Keeps the approval of an act that was certainly not committed.</summary>
    public void GiveBack(string act) => _unused = act;

    /// <summary>Returns the writes that make the records repeat the cluster's setting.</summary>
    public static RecordWrite[] Follow(RecordSet records, bool isRequired) =>
        records.WritesTo(Setting.Write(records, RightsGain.SettingName, isRequired ? "on" : null));

    private async Task<(bool? IsRequired, string? Refusal)> AskAsync(string act, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(AnswerWithin);
        try
        {
            return ((await fleet.Hsms.CallAsync<PermitRightsRequest, PermitRightsReply>(new(act), limit.Token)).Required, null);
        }
        catch (HsmRefusedException refusal) when (act is not "" && refusal.Rv is Ckr.FunctionRejected or Ckr.DeviceMemory or Ckr.ArgumentsBad)
        {
            return (true, refusal.Cause);
        }
        catch (Exception silent) when (silent is HsmRefusedException or HsmUnreachableException or HsmNotTrustedException or OperationCanceledException)
        {
            // A withdrawn server is stopped while the HSM refuses it. That refusal must not count as the failure of a loop.
            cancel.ThrowIfCancellationRequested();
            return default; // HSMs of earlier releases refuse too. The setting can't be on while they are members.
        }
    }
}
