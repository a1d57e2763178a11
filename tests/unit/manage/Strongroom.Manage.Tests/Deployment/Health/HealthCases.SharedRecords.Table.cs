using System.Text.Json.Nodes;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Health;

// The settings and jobs that all machines share.
internal static partial class HealthCases
{
    private static HealthCase[] OfSharedRecords() =>
        [
            OnDisk(FindingKind.SettingConflict, "2", "1", (layout, own) => CheckSetting(layout, own, shared: "1", Now)),
            OnDisk(FindingKind.SettingPending, 11, 10, (layout, seconds) => CheckSetting(layout, own: null, shared: "1", Now.AddSeconds(-seconds))),
            OnDisk(FindingKind.SettingUnapproved, "1", "2", CheckUnapprovedEdit),
            OnDisk(FindingKind.JobOpen, PartState.Waiting, PartState.Finished, CheckJob),
            OnDisk(FindingKind.JobFailed, PartState.Failed, PartState.NeedsPerson, CheckJob) with
            {
                Instead = FindingKind.JobOpen,
            },
        ];

    private static Finding[] CheckSetting(Layout layout, string? own, string? shared, DateTimeOffset changed)
    {
        var setting = new FixedSetting(layout, own);
        var records = shared is null ? RecordSet.Empty : RecordSet.Empty.With(SharedValue.Kind, new SharedValue(setting.Name, shared, 1));
        return new SettingMerge(layout, new FixedStore(layout, records, changed), _ => [setting]).Check(Now);
    }

    // The HSM has refused the value 1.
    private static Finding[] CheckUnapprovedEdit(Layout layout, string own)
    {
        new MergeFiles(layout, layout.Root, layout.Root).RememberRequest(new FixedSetting(layout, own), "1", "Admins must approve this.");
        return CheckSetting(layout, own, shared: null, Now);
    }

    private static Finding[] CheckJob(Layout layout, PartState second)
    {
        var job = new Job(JobNames.Shares, "id", "a", "{}");
        return [.. JobView.FindingsOf(layout, [new JobProgress(job, [MemberOf("a", PartState.Finished), MemberOf("b", second)])])];

        JobMember MemberOf(string name, PartState state) => new(name, name, name == "a", new(job.Name, name, job.Id) { State = state }) { Serves = true };
    }

    private sealed class FixedSetting(Layout layout, string? json) : SharedSetting("test", Path.Combine(layout.Root, "test.json"))
    {
        public override bool IsEssential => true;

        public override JsonNode? Read() => json is null ? null : JsonNode.Parse(json);

        public override void Write(JsonNode? value) => throw new NotSupportedException();
    }

    private sealed class FixedStore(Layout layout, RecordSet records, DateTimeOffset changed) : ISettingStore
    {
        public MergeFiles Files => new(layout, layout.Root, layout.Root);

        public (RecordSet Records, DateTimeOffset Changed)? Read() => (records, changed);

        public void RequireAlone() => throw new NotSupportedException();

        public RecordSet Change(Func<RecordSet, RecordSet> change) => throw new NotSupportedException();
    }
}
