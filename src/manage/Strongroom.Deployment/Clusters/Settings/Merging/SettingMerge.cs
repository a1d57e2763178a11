using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Clusters.Settings.Merging;

/// <summary>
/// Keeps settings equal to their records in one store. If only the file has changed, the edit is committed. If only the record has changed, the file
/// follows. If both have changed, both stay, and <see cref="Check"/> reports the conflict. <see cref="SettingRules"/> has all rules.
/// </summary>
internal sealed class SettingMerge(Layout layout, ISettingStore store, Func<RecordSet, IEnumerable<SharedSetting>> settingsIn)
{
    // The servers look every second. A difference that is younger than this is not worth a warning.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    /// <summary>False if the store can have further settings that this merge leaves out. They must still be treated as restored when they are first merged.</summary>
    public bool IsComplete { get; init; } = true;

    /// <summary>Whether the store has restored settings that are not in this machine's files yet.</summary>
    public bool IsRestoring => store.Files.IsRestored && IsComplete && store.Read() is not null;

    public static bool IsFailure(Exception failed) =>
        failed
            is RefusalException
                or IdentityException
                or IOException
                or UnauthorizedAccessException
                or JsonException
                or InvalidOperationException // JsonNode: a value has another type
                or ArgumentException; // JsonNode: an object has a name twice

    /// <inheritdoc cref="SharedSettings.Set"/>
    public void Set(SharedSetting setting, JsonNode? value, Action write)
    {
        // A restored store can't commit before admins have accepted the cluster.
        var cannotCommit = store.Files.IsRestored || store.Read() is null;
        if (cannotCommit)
        {
            if (!store.Files.IsRestored)
            {
                store.RequireAlone(); // throws if other machines would miss this change
            }

            write();
            return;
        }

        using var heldLock = store.Files.Lock();
        var json = SharedValue.JsonOf(value);
        var knownRevision = store.Files.FindLastMerged(setting)?.Revision ?? 0;
        var committed = store.Change(records =>
        {
            var next = SharedValue.CreateSuccessor(FindRecord(records, setting), knownRevision, isNew: true, setting.Name, json);
            return records.With(SharedValue.Kind, next);
        });
        write();
        store.Files.SaveLastMerged(setting, FindRecord(committed, setting), written: null);
    }

    /// <summary>For each selected setting that has no value on this machine, copies the value from the store.</summary>
    public void Inherit(Func<RecordSet, IEnumerable<SharedSetting>> selectSettings)
    {
        if (store.Read()?.Records is not { } records)
        {
            return;
        }

        var unset = selectSettings(records).Where(setting => Compare(setting, records) is (MergeStep.Follow, Own: null)).ToArray();
        foreach (var setting in unset)
        {
            Update(setting);
        }
    }

    /// <summary>Commits this machine's edits to the store, and writes other machines' edits into the files.</summary>
    /// <param name="written">Receives the settings whose files were written.</param>
    /// <param name="failures">Receives a message for each setting that could not be updated.</param>
    /// <param name="onlyCommits">Whether to write no files, because the caller can't put new values into effect.</param>
    public void Update(List<SharedSetting> written, List<string> failures, bool onlyCommits = false, SettledSettings? settled = null)
    {
        var isRestored = store.Files.IsRestored;
        var mayEndRestore = !onlyCommits;

        // The file dates and records from the last time that all settings were in sync. Null if unknown.
        var settledInputs = isRestored ? null : settled?.Find(store);

        // On a single machine, each commit also changes a local file. So unchanged files prove unchanged records.
        if (settledInputs is not null && store is ClusterRecords { HasOtherMachines: false } && AreUnchanged(settledInputs))
        {
            return;
        }

        if (store.Read()?.Records is not { } records)
        {
            return;
        }

        SharedSetting[] settings = [.. settingsIn(records)];
        var inputs = SettledSettings.ReadInputs(store, records, settings);
        if (inputs == settledInputs)
        {
            return;
        }

        var areAllEqual = true;
        var pendingApprovals = new List<string>();
        foreach (var setting in settings)
        {
            var step = MergeStep.None;
            try
            {
                step = Compare(setting, records).Step;
                var isDue = onlyCommits ? step == MergeStep.Commit : step is not (MergeStep.None or MergeStep.Conflict);
                if (isDue && Update(setting))
                {
                    written.Add(setting);
                }

                areAllEqual &= step == MergeStep.None;
            }
            catch (RefusalException waiting) when (waiting.Problem == Problem.ApprovalNeeded)
            {
                // Check reports the open request. Admins need time, so the next regular comparison is early enough.
                mayEndRestore = false;
                pendingApprovals.Add(waiting.Message);
            }
            catch (Exception failed) when (IsFailure(failed))
            {
                // A restore is not finished while a needed step has failed.
                mayEndRestore &= step == MergeStep.None;
                failures.Add(failed.Message);
            }
        }

        if (areAllEqual && failures is [])
        {
            settled?.Add(store, inputs);
        }

        if (isRestored)
        {
            failures.AddRange(pendingApprovals);
        }

        if (isRestored && mayEndRestore && IsComplete)
        {
            store.Files.EndRestore();
        }
    }

    public Finding[] Check(DateTimeOffset now)
    {
        if (store.Read() is not { } read)
        {
            return [];
        }

        var findings = settingsIn(read.Records).Select(setting => CheckSetting(setting, read.Records, read.Changed, now));
        return [.. findings.OfType<Finding>()];
    }

    private static SharedValue? FindRecord(RecordSet records, SharedSetting setting) => records.Find(SharedValue.Kind, setting.Name);

    private bool AreUnchanged(SettledSettings.Inputs inputs) => inputs == SettledSettings.ReadInputs(store, inputs.Records, settingsIn(inputs.Records));

    // Returns null if the setting is merged and in effect, or if the servers still have time to merge it.
    private Finding? CheckSetting(SharedSetting setting, RecordSet records, DateTimeOffset changed, DateTimeOffset now)
    {
        try
        {
            // After a change of the record or the file, the servers get some time to merge it.
            var isLate = (now - changed).Duration() > Grace && (now - SettingFile.LastChangeOf(setting)).Duration() > Grace;
            var hint = $"This machine's servers do that. To see why they don't, run: {OwnCommand.In(layout, "logs")}";
            var (step, ownJson) = Compare(setting, records);
            return step switch
            {
                MergeStep.Conflict => new Finding(
                    setting.IsEssential ? FindingKind.SettingConflict : FindingKind.SettingPending,
                    setting.Name,
                    $"{setting.Title} differs from the value that the cluster has from elsewhere",
                    setting.ConflictRemedy
                ),
                MergeStep.Commit when setting.PendingCheck is { } command => Pending($"the edit of {setting.Title} is not in effect yet", $"Run: {command}"),
                MergeStep.Commit when store.Files.FindPendingRequest(setting, ownJson) is { } request => new Finding(
                    FindingKind.SettingUnapproved,
                    setting.Name,
                    $"the edit of {setting.Title} is not approved. {request.TrimEnd('.')}",
                    $"Undo the edit, or get the approvals. {PendingRequests.HowToApprove}"
                ),
                MergeStep.Commit when isLate => Pending($"the edit of {setting.Title} is not committed for all machines yet", hint),
                MergeStep.Follow when isLate => Pending($"{setting.Title} does not have the cluster's value yet", hint),
                MergeStep.FollowReceivers when isLate => Pending($"{setting.Title} has outdated receivers", hint),
                _ when FindRestartCommand() is { } command => Pending(
                    $"{setting.Title} has got the cluster's value, which is not in effect yet",
                    $"Run: {command}"
                ),
                _ => null,
            };
        }
        catch (Exception failed) when (IsFailure(failed))
        {
            return Pending($"{setting.FileName} is not valid, so it is not shared with other machines: {failed.Message.TrimEnd('.')}", "Correct it.") with
            {
                Origin = failed.Message,
            };
        }

        string? FindRestartCommand() => store.Files.FindLastMerged(setting)?.Written is { } written ? setting.FindRestartCommand(written) : null;

        Finding Pending(string text, string remedy) => new(FindingKind.SettingPending, setting.Name, text, remedy);
    }

    // Decides how to merge a setting. Also returns its JSON in this machine's file, or null if the file has no value.
    private (MergeStep Step, string? Own) Compare(SharedSetting setting, RecordSet records)
    {
        var lastMerged = store.Files.FindLastMerged(setting);
        var shared = FindRecord(records, setting);
        var ownJson = SharedValue.JsonOf(ReadLocalValue());
        var isRestored = lastMerged is null && store.Files.IsRestored;
        var isOnlyInRecord = ownJson is null && shared?.Json is not null;
        var isLeftOut = isRestored && isOnlyInRecord && setting.IsLeftOutOfTrials && store.Files.IsTrial;
        var context = new MergeContext(setting.IsEssential, isRestored, setting.IsRestoredAsFile, isLeftOut);
        var step = SettingRules.Decide(ownJson, shared, lastMerged, context);
        var wouldCommitOrConflict = step is MergeStep.Commit or MergeStep.Conflict;
        if (wouldCommitOrConflict && ReceiverChanges.Find(lastMerged, shared) is not null)
        {
            return (MergeStep.FollowReceivers, ownJson);
        }

        // Release 0.10.0 stored only the hash of the last merged value, but ReceiverChanges needs its JSON.
        // The step Remember saves that.
        var lacksJson = setting.Name == ReceiverChanges.Setting && lastMerged is { Hash: not null, Json: null };
        return (step == MergeStep.None && lacksJson ? MergeStep.Remember : step, ownJson);

        JsonNode? ReadLocalValue()
        {
            try
            {
                return setting.Read();
            }
            catch (IOException missing)
                when ((missing is FileNotFoundException or DirectoryNotFoundException) && lastMerged is null && shared?.Json is not null)
            {
                return null; // A restored setting names a file of the lost machine.
            }
        }
    }

    // Merges one setting, and returns whether its file was written. The records are read again under the lock,
    // because a command may have committed a value meanwhile.
    private bool Update(SharedSetting setting)
    {
        using var heldLock = store.Files.Lock();
        if (store.Read()?.Records is not { } records)
        {
            throw new RefusalException($"{setting.Title} is not updated, because its store does not answer any more.");
        }

        var (step, ownJson) = Compare(setting, records);
        var shared = FindRecord(records, setting);
        var lastMerged = store.Files.FindLastMerged(setting);
        switch (step)
        {
            case MergeStep.Follow:
                setting.Write(shared!.Json is null ? null : JsonNode.Parse(shared.Json));
                store.Files.SaveLastMerged(setting, shared, DateTime.UtcNow); // the real clock, as for file dates
                return true;
            case MergeStep.FollowReceivers:
                FollowReceivers(setting, ownJson, shared!, lastMerged!);
                return true;
            // An edit is committed only after it was checked. A restored HSM checks it when admins accept the store.
            case MergeStep.Commit when setting.PendingCheck is null || (lastMerged is null && store.Files.IsRestored):
                var isEdited = SharedValue.HashOf(ownJson) != lastMerged?.Hash;
                var next = SharedValue.CreateSuccessor(shared, lastMerged?.Revision ?? 0, isNew: isEdited, setting.Name, ownJson);
                Commit(setting, shared, next);
                return false;
            case MergeStep.Remember:
                store.Files.SaveLastMerged(setting, shared, lastMerged?.Written);
                return false;
            default:
                return false;
        }
    }

    // Applies other machines' changes of the audit log's receivers to this machine's edited file. The last merged value
    // gets them too, so that it still differs from the file only by the local edit.
    private void FollowReceivers(SharedSetting setting, string? ownJson, SharedValue shared, CommonValue lastMerged)
    {
        var changes = ReceiverChanges.Find(lastMerged, shared)!;
        var fileValue = changes.ApplyTo(ownJson);
        var appliedChanges = changes.KeepAddedIn(SharedValue.JsonOf(fileValue));
        var lastMergedJson = SharedValue.JsonOf(appliedChanges.ApplyTo(lastMerged.Json));
        setting.Write(fileValue);
        store.Files.SaveLastMerged(setting, shared with { Json = lastMergedJson }, DateTime.UtcNow);
    }

    // Compare-and-swap: commits `next` only if the store still has `stored`.
    private void Commit(SharedSetting setting, SharedValue? stored, SharedValue next)
    {
        try
        {
            var committed = store.Change(all => FindRecord(all, setting) == stored ? all.With(SharedValue.Kind, next) : all);
            if (FindRecord(committed, setting) == next)
            {
                store.Files.SaveLastMerged(setting, next, written: null);
            }
        }
        catch (RefusalException waiting) when (waiting.Problem == Problem.ApprovalNeeded)
        {
            store.Files.RememberRequest(setting, next.Json, waiting.Message);
            throw;
        }
    }
}
