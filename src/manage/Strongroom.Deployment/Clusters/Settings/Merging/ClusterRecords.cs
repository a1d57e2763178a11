using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using Strongroom.Aws.Records;
using Strongroom.Client;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Metrics;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters.Settings.Merging;

/// <summary>The settings in a cluster's store. This machine's HSMs read and write them. Thread-safe, and each call blocks until an HSM has answered.</summary>
internal sealed class ClusterRecords(Layout layout, string cluster) : ISettingStore
{
    private const int Attempts = 50;
    private const int MaxContent = 60_000;

    // An HSM that hangs holds up each caller for seconds.
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(10);

    // When each HSM last failed to report its settings. Any thread writes and reads it.
    private readonly ConcurrentDictionary<HsmId, long> _failedReports = [];

    private volatile Snapshot? _snapshot;
    private volatile Failure? _failure;

    private sealed record Snapshot(HsmRecord Hsm, ulong Version, DateTimeOffset Changed, RecordSet Records);

    /// <param name="Paused">When a pause began; null if there is none.</param>
    private sealed record Failure(string Cause, long? Paused = null);

    public string Cluster => cluster;

    public MergeFiles Files => MergeFiles.OfCluster(layout, cluster);

    public bool HasOtherMachines => KnownCluster.FindRemoteHsms(layout, Hsms) is not [];

    /// <summary>Whether this machine has an HSM of the cluster that could read the records.</summary>
    public bool HasLocalHsm => JoinedHsms.Any();

    /// <summary>The shared settings in the files of this machine's HSMs.</summary>
    public IEnumerable<SharedSetting> HsmSettings => HsmSetting.All(layout, cluster, TryReadSettings);

    private HsmRecord[] Hsms => [.. DeploymentFile.Read(layout).Hsms.Where(hsm => hsm.Cluster == cluster)];

    private IEnumerable<HsmRecord> JoinedHsms => Hsms.Where(hsm => layout.HasJoined(hsm.Id));

    public (RecordSet Records, DateTimeOffset Changed)? Read()
    {
        var isPaused = _failure?.Paused is { } pausedAt && TimeProvider.System.GetElapsedTime(pausedAt) < PauseAfterFailure;
        var snapshot = isPaused ? null : TryRead();
        return snapshot is null ? null : (snapshot.Records, snapshot.Changed);
    }

    /// <summary>Whether a quorum of admins must approve any reduction of the logs or backups that are kept.</summary>
    /// <remarks>The HSM signals this by adding the record cluster/quorum to its reply.</remarks>
    public static bool HasQuorum(RecordSet records) => records.ContentOf("cluster/quorum") is not null;

    public static bool HasOpenJob(RecordSet records, string name) =>
        records.ContentOf($"jobs/{name}") is { } job && (bool?)JsonNode.Parse(job)?["is_done"] != true;

    /// <summary>Asks the HSM to permit deleting data outside the store, by writing a record that describes it.</summary>
    /// <param name="subject">The data to delete. The approval request shows it as "give up SUBJECT".</param>
    public void PermitDeletion(string subject)
    {
        var content = Encoding.UTF8.GetBytes(new JsonObject { ["subject"] = subject, ["id"] = ResourceName.Generate() }.ToJsonString());

        // The HSM commits this record only if admins have approved it. Otherwise it opens an approval request.
        Change(records => HasQuorum(records) ? records.Apply([new("deletions/newest", content)]) : records);
    }

    /// <summary>Throws if the shared settings could not be read and the cluster has other machines.</summary>
    /// <remarks>Those machines would miss a change that is only written locally.</remarks>
    public void RequireAlone()
    {
        if (_failure is { } failure && HasOtherMachines)
        {
            throw NotCommitted($"{cluster} has several machines, and this one can't use their common settings: {failure.Cause}. Nothing was changed");
        }
    }

    /// <exception cref="RefusalException">The change was not committed, or it is not known whether it was.</exception>
    public RecordSet Change(Func<RecordSet, RecordSet> change) => Change(change, throughHsm: null);

    /// <inheritdoc cref="Change(Func{RecordSet, RecordSet})"/>
    /// <param name="throughHsm">The HSM that must commit the change. If null, any HSM of this machine may.</param>
    public RecordSet Change(Func<RecordSet, RecordSet> change, string? throughHsm)
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var snapshot = TryRead(throughHsm) ?? throw NotCommitted($"The settings of {cluster} can't be read: {_failure?.Cause}. Nothing was changed");
            var changed = change(snapshot.Records);
            if (TryWrite(snapshot, snapshot.Records.WritesTo(changed)))
            {
                return changed;
            }
        }

        throw NotCommitted($"Nothing was changed, because other changes of the settings of {cluster} came first");
    }

    // Returns null if the HSM does not report, or has failed to do so a short time ago.
    private SettingsReport? TryReadSettings(HsmRecord hsm)
    {
        var time = TimeProvider.System;
        if (_failedReports.TryGetValue(hsm.Id, out var failedAt) && time.GetElapsedTime(failedAt) < PauseAfterFailure)
        {
            return null;
        }

        try
        {
            return CallAndWait(hsm, control => ClusterControl.ReadReportAsync(control, CancellationToken.None)).Settings;
        }
        catch (Exception error) when (error is HsmRefusedException or HsmUnreachableException)
        {
            _failedReports[hsm.Id] = time.GetTimestamp();
            return null;
        }
    }

    // Asks the HSM that answered last, and then the others. If none answers, returns null and sets _failure.
    private Snapshot? TryRead(string? onlyHsm = null)
    {
        var failure = new Failure("it has no HSM of the cluster");
        var candidates = JoinedHsms.Where(hsm => onlyHsm is null || hsm.Hsm == onlyHsm);
        foreach (var hsm in candidates.OrderByDescending(hsm => hsm == _snapshot?.Hsm))
        {
            var began = TimeProvider.System.GetTimestamp();
            try
            {
                (var snapshot, failure) = CallAndWait(hsm, control => ReadAsync(hsm, control));
                if (snapshot is not null)
                {
                    _failure = null;
                    _snapshot = snapshot;
                    return snapshot;
                }
            }
            catch (HsmRefusedException refusal)
            {
                failure = new(refusal.Cause, Paused: began);
            }
            catch (HsmUnreachableException)
            {
                var hangs = TimeProvider.System.GetElapsedTime(began) > TimeSpan.FromSeconds(1);
                failure = new($"{hsm.Hsm} does not answer", Paused: hangs ? began : null);
            }
        }

        _failure = failure;
        return null;
    }

    // Reads all pages, and starts again if the records change in between.
    // Version 0 means that the HSM can't read the records. If _snapshot is current, the HSM sends no records.
    private async Task<(Snapshot? Snapshot, Failure Failure)> ReadAsync(HsmRecord hsm, ControlClient control)
    {
        var previous = _snapshot;
        var version = 0ul;
        var writes = new List<RecordWrite>();
        while (true)
        {
            var lastPath = writes is [] ? "" : writes[^1].Path;
            var page = await control.ReadSharedRecordsAsync(previous?.Version ?? 0, lastPath);
            if (page.Version == 0)
            {
                return (null, new(page.Cause));
            }

            var hasChangedBetweenPages = writes is not [] && page.Version != version;
            if (hasChangedBetweenPages)
            {
                writes.Clear();
                continue;
            }

            version = page.Version;
            writes.AddRange(page.Records.Select(record => new RecordWrite(record.Name, record.Content.ToArray())));
            if (!page.More)
            {
                var isUnchanged = version == previous?.Version;
                var records = isUnchanged ? previous!.Records : RecordSet.Empty.Apply(writes.Where(write => write.Path.Contains('/')));
                var changed = TimeProvider.System.GetUtcNow().AddSeconds(-(double)page.Age);
                return (new Snapshot(hsm, version, changed, records), new Failure(Cause: ""));
            }
        }
    }

    // Returns false if another change came first. The HSM signals that with version 0.
    // Each record is committed separately. That is enough, because no record depends on another.
    private bool TryWrite(Snapshot basis, RecordWrite[] writes)
    {
        if (Array.Find(writes, write => write.Content?.Length > MaxContent) is { } large)
        {
            throw new RefusalException($"{large.Path} is not shared with other machines, because it has more than {MaxContent} bytes.");
        }

        try
        {
            var version = basis.Version;
            foreach (var write in writes)
            {
                version = CallAndWait(basis.Hsm, control => control.WriteSharedRecordAsync(version, new WireSharedRecord(write.Path, write.Content)));
                if (version == 0)
                {
                    return false;
                }
            }

            return true;
        }
        catch (HsmRefusedException refused) when (refused.Reason == RefusalReason.ApprovalPending)
        {
            throw new RefusalException($"Admins must approve this: {refused.Cause}.", $"{PendingRequests.HowToApprove}\nThen repeat this command.", refused)
            {
                Problem = Problem.ApprovalNeeded,
            };
        }
        catch (Exception failed) when (failed is HsmRefusedException or HsmUnreachableException)
        {
            throw NotCommitted($"{basis.Hsm.Hsm} has not confirmed the change: {(failed as HsmRefusedException)?.Cause ?? failed.Message}");
        }
    }

    private T CallAndWait<T>(HsmRecord hsm, Func<ControlClient, Task<T>> call) =>
        Task.Run(async () =>
            {
                await using var control = new ControlClient(layout.ControlSocket(hsm.Id));
                return await call(control);
            })
            .GetAwaiter()
            .GetResult();

    private RefusalException NotCommitted(string text) =>
        new($"{text.TrimEnd('.')}. Use another machine, or run: {OwnCommand.In(layout, "status")}", Problem.NotCommitted);
}
