using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>Reads and writes the jobs of a cluster.</summary>
internal sealed class JobRecords(Layout layout, DeployedCluster cluster)
{
    public ClusterRecords Shared { get; } = new(layout, cluster.Cluster);

    public HsmRecord[] OwnHsms => [.. new ClusterControl(layout).Hsms(cluster).Where(hsm => layout.HasJoined(hsm.Id))];

    /// <summary>Returns the open jobs without asking other machines. Empty while no HSM of this machine can read the store.</summary>
    public JobProgress[] ListOpen() =>
        Shared.Read()?.Records is { } records ? [.. records.All(Job.Kind).Where(job => !job.IsDone).Select(job => ProgressOf(job, records))] : [];

    /// <exception cref="RefusalException">No HSM of this machine can read the store.</exception>
    public RecordSet Read() => Shared.Change(records => records);

    public JobProgress ProgressOf(Job job, RecordSet records) =>
        new(job, [.. ListMembers().Select(member => member with { Part = PartOf(job, member.Hsm, records) })]);

    /// <summary>Returns the cluster's HSMs, without any progress.</summary>
    public JobMember[] ListMembers()
    {
        var (own, machines) = (OwnHsms, Machines);
        return
        [
            .. from hsm in own.Select(one => one.Hsm).Concat(KnownCluster.ElsewhereOf(layout, own).Select(place => place.Hsm))
            let machine = Array.Find(machines, one => one.Hsms.Contains(hsm))
            select new JobMember(hsm, machine is { Hsms: [_] } ? machine.Name : hsm, own.Any(one => one.Hsm == hsm), new("", hsm, "")),
        ];
    }

    /// <summary>Asks the members whether they serve.</summary>
    public async Task<JobMember[]> ObserveAsync(JobMember[] members, CancellationToken cancel)
    {
        var others = Machines
            .Where(machine => machine.Name != cluster.Member!.Name)
            .ToDictionary(machine => machine, machine => MachinePort.FindStateAsync(machine, cancel));
        var clusters = new ClusterControl(layout);
        var elsewhere = await clusters.DescribeElsewhereAsync(cluster, cancel);
        return await Task.WhenAll(members.Select(ObserveOneAsync));

        async Task<JobMember> ObserveOneAsync(JobMember member)
        {
            if (member.IsHere)
            {
                var own = (await new Health.Status.StatusReader(layout).ReadHsmsAsync(member.Hsm, cancel)).Hsms.Single();
                return member with { Serves = own.IsServing, Version = ParseVersion(HsmMetrics.Version(own.Counters)) };
            }

            var hsm = Array.Find(elsewhere, one => one.Hsm == member.Hsm);
            var state = others.FirstOrDefault(machine => machine.Key.Hsms.Contains(member.Hsm)).Value;
            var serves = hsm?.State == CloudHsmState.Active && (state is null || await state is { Serves: true });
            return member with { Serves = serves, Version = ParseVersion(hsm?.Version) };
        }
    }

    /// <summary>Opens a job, and deletes the parts of the one before it. If that is still open, it stays.</summary>
    /// <returns>The open job.</returns>
    public Job Open(Job job)
    {
        var after = Shared.Change(records =>
            records.Find(Job.Kind, job.Name) is { IsDone: false } ? records : records.With(Job.Kind, job).Without(JobPart.Kind, part => part.Name == job.Name)
        );
        return after.Find(Job.Kind, job.Name)!;
    }

    /// <summary>Writes a part if the job is still open, and if a condition holds in the same transaction.</summary>
    public bool TryWrite(Job job, JobPart part, Func<JobProgress, bool>? condition = null)
    {
        var isAllowed = false;
        Shared.Change(
            records =>
            {
                isAllowed = records.Find(Job.Kind, job.Name) == job && condition?.Invoke(ProgressOf(job, records)) != false;
                return isAllowed ? records.With(JobPart.Kind, part) : records;
            },
            part.Hsm
        );
        return isAllowed;
    }

    /// <summary>Marks a job as done. That also removes its arguments, which may have a credential.</summary>
    public void Finish(Job job) =>
        Shared.Change(records => records.Find(Job.Kind, job.Name) == job ? records.With(Job.Kind, job with { IsDone = true, Arguments = null }) : records);

    /// <summary>Lets the parts that have failed begin again.</summary>
    public void Resume(Job job) => Shared.Change(records => records.Without(JobPart.Kind, part => part.JobId == job.Id && part.State == PartState.Failed));

    public void Cancel(Job job) => Shared.Change(records => records.Without(Job.Kind, stored => stored == job));

    private Machine[] Machines => cluster.Member is null ? [] : new MachineList(layout, cluster).Known;

    private static Version? ParseVersion(string? text) => Version.TryParse(text, out var version) ? version : null;

    private static JobPart PartOf(Job job, string hsm, RecordSet records) =>
        records.Find(JobPart.Kind, $"{job.Name}/{hsm}") is { } part && part.JobId == job.Id ? part : new(job.Name, hsm, job.Id);
}
