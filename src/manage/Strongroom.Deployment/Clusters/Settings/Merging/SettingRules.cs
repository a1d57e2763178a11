namespace Strongroom.Deployment.Clusters.Settings.Merging;

/// <summary>Decides which copy of a setting wins. The first rule that applies decides.</summary>
internal static class SettingRules
{
    /// <summary>Decides a three-way merge. Commit updates the record, and Follow updates the file.</summary>
    /// <param name="fileJson">The JSON in this machine's file. Null if the file has no value.</param>
    /// <param name="shared">The record. Null if the store has none.</param>
    /// <param name="lastMerged">The last value that both had. Null if they were never merged.</param>
    public static MergeStep Decide(string? fileJson, SharedValue? shared, CommonValue? lastMerged, MergeContext context)
    {
        var isFirstAfterRestore = context.IsRestored && lastMerged is null;
        var isFileUnchanged = SharedValue.HashOf(fileJson) == lastMerged?.Hash;
        var sharedJson = shared?.Json;
        var revision = shared?.Revision ?? 0;
        var knownRevision = lastMerged?.Revision ?? 0;

        if (fileJson == sharedJson)
        {
            var isRemembered = isFileUnchanged && revision == knownRevision && !isFirstAfterRestore;
            return isRemembered ? MergeStep.None : MergeStep.Remember;
        }

        if (shared is null)
        {
            return MergeStep.Commit;
        }

        // The file may already have been outdated when the backup was made.
        var areBothFromBackup = isFirstAfterRestore && context.IsRestoredAsFile;
        if (areBothFromBackup)
        {
            return MergeStep.Follow;
        }

        // In a trial, the commit removes the value, so that nothing is written to the original's repository or receivers.
        var isLeftOutOfTrial = isFirstAfterRestore && context.IsLeftOut;
        var wasSetBeforeRestore = isFirstAfterRestore && fileJson is not null;
        if (wasSetBeforeRestore || isLeftOutOfTrial)
        {
            return MergeStep.Commit;
        }

        var fileLacksEssentialValue = context.IsEssential && fileJson is null;
        if (fileLacksEssentialValue)
        {
            return MergeStep.Follow;
        }

        var storeWentBack = revision < knownRevision;
        var recordLacksEssentialValue = context.IsEssential && sharedJson is null;
        if (storeWentBack || recordLacksEssentialValue)
        {
            return MergeStep.Commit;
        }

        if (isFileUnchanged)
        {
            return MergeStep.Follow;
        }

        // If both copies have changed, a new value wins against a removal.
        var isRecordUnchanged = SharedValue.HashOf(sharedJson) == lastMerged?.Hash;
        var wasRemovedElsewhere = sharedJson is null;
        if (isRecordUnchanged || wasRemovedElsewhere)
        {
            return MergeStep.Commit;
        }

        var wasRemovedHere = fileJson is null;
        return wasRemovedHere ? MergeStep.Follow : MergeStep.Conflict;
    }
}
