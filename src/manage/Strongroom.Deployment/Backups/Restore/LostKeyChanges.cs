using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Backups.Restore;

/// <summary>Tells the admins that an acceptance undoes changes of KMS keys.</summary>
/// <remarks>Only the trail has them. Unlike for IAM users, no server has a copy to repeat or list them from.</remarks>
internal sealed class LostKeyChanges(Layout layout, IProgress<ProgressReport> progress)
{
    private const string Consequence = "A revoked grant is valid again, a tightened key policy is undone, and a disabled key is enabled.";

    private bool _isAnnounced;
    private bool _isReported;

    /// <summary>Warns once, before the admins are asked.</summary>
    public void Announce()
    {
        if (!_isAnnounced)
        {
            progress.Warning($"If the KMS goes back to older records, later changes to tags, key policies and grants of its keys are lost. {Consequence}");
            _isAnnounced = true;
        }
    }

    /// <summary>Says once how to find the lost calls. Does nothing if there was no announcement.</summary>
    public void Report()
    {
        if (!_isAnnounced || _isReported)
        {
            return;
        }

        var list = OwnCommand.In(layout, "trail list --operation OPERATION --result ok --since TIME --json");
        progress.Warning(
            $"Tags, key policies and grants of KMS keys are as they were in the accepted records. {Consequence}\n"
                + "Repeat the later calls of PutKeyPolicy, CreateGrant, RevokeGrant, RetireGrant, TagResource, UntagResource and DisableKey. "
                + $"With the time of the backup or copy as TIME, list those of each operation: {list}"
        );
        _isReported = true;
    }
}
