using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Kms.Trail;

namespace Strongroom.Kms.Machines;

/// <summary>Applies the setting approve-rights to writes of the deployment's records, and logs the rights that they give.</summary>
/// <param name="events">Null if the KMS runs without the other servers.</param>
internal sealed class RightsGate(RecordStore store, RightsApproval rights, OwnEvents? events)
{
    /// <summary>Gets approval, then writes. If the write certainly stored nothing, the approval is kept.</summary>
    /// <param name="operation">Null if the change gives no right.</param>
    public async Task<bool> WriteApprovedAsync(string? operation, Func<Task<bool>> write, CancellationToken cancel)
    {
        var approval = operation is null ? null : await rights.RequireAsync(operation, cancel);
        var mayBeStored = false;
        try
        {
            return await WriteLoggedAsync(operation, async () =>
            {
                mayBeStored = true; // Stays true if the write throws.
                mayBeStored = await write();
                return mayBeStored;
            });
        }
        finally
        {
            rights.KeepUnused(mayBeStored ? null : approval);
        }
    }

    public Task<bool> WriteLoggedAsync(string? operation, Func<Task<bool>> write) =>
        operation is null || events is null ? write() : events.GiveRightsAsync(operation, write);

    public async Task RequireForImportAsync(RecordSet stored, RecordWrite[] writes, CancellationToken cancel)
    {
        if (RightsGain.NeedsApproval(stored) && RightsGain.Describe(stored, writes) is { } operation)
        {
            await rights.RequireAsync(operation, cancel);
        }
    }

    /// <summary>Whether a queued change needs approval. The command that queued it may not have known that.</summary>
    /// <remarks>If no HSM answers, the stored records say whether approval is required.</remarks>
    public async Task<bool> LacksApprovalAsync(RecordSet stored, QueuedChange change, CancellationToken cancel) =>
        RightsGain.Describe(stored, change.Writes) is not null && (await rights.IsRequiredAsync(cancel) ?? RightsGain.NeedsApproval(stored));

    /// <summary>Copies the cluster's setting into the records.</summary>
    public async Task FollowSettingAsync(CancellationToken cancel)
    {
        var stored = store.State.Deployment;
        if (stored.Head?.Stage != DeploymentStage.Complete || await rights.IsRequiredAsync(cancel) is not { } isRequired)
        {
            return;
        }

        var writes = stored.Records.WritesTo(Setting.Write(stored.Records, RightsGain.SettingName, isRequired ? "on" : null));
        if (writes is not [])
        {
            await new DeploymentWriter(store).CommitAsync(stored, writes, cancel);
        }
    }
}
