using Strongroom.Deployment.Clusters.Settings.Merging;

namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>Decides which copy of the <see cref="SharedChoices"/> wins. The first rule that applies decides.</summary>
/// <remarks>
/// <see cref="SettingRules"/> does not fit here. It compares values, because people edit the files. Only the API changes choices, and it marks each change.
/// Such a change must win even against a newer record, because the API has confirmed it to its caller.
/// </remarks>
internal static class ChoiceRules
{
    /// <summary>Decides how to merge this machine's settings with the record that all machines share.</summary>
    /// <param name="mark">The last revision seen here. Null if the settings were chosen without that record.</param>
    /// <param name="storedRevision">Null if the store has no record.</param>
    /// <param name="isDefault">Whether nobody has chosen anything on this machine.</param>
    /// <param name="isOwn">False for the backup of another machine.</param>
    /// <returns><see cref="MergeStep.Conflict"/> if both copies must be combined.</returns>
    public static MergeStep Decide(SharingMark? mark, long? storedRevision, bool isDefault, bool isOwn, bool isDeleted)
    {
        var isRecordNewer = storedRevision > (mark?.Revision ?? 0);
        if (isDeleted)
        {
            return isRecordNewer ? MergeStep.Follow : MergeStep.None;
        }

        var wasChosenWithoutRecord = mark is null && !isDefault;
        if (wasChosenWithoutRecord)
        {
            return storedRevision is null ? MergeStep.Commit : MergeStep.Conflict;
        }

        var wasChangedHere = mark is { IsChanged: true };
        var storeWentBack = mark?.Revision > (storedRevision ?? 0);
        if (wasChangedHere || (storeWentBack && isOwn))
        {
            return MergeStep.Commit;
        }

        return isRecordNewer ? MergeStep.Follow : MergeStep.None;
    }
}
