using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>Reads and writes the jobs of a cluster.</summary>
internal sealed class JobRecords(Layout layout, DeployedCluster cluster)
{
    public ClusterRecords Shared { get; } = new(layout, cluster.Cluster);

    public HsmRecord[] OwnHsms => [.. new ClusterControl(layout).Hsms(cluster).Where(hsm => layout.HasJoined(hsm.Id))];

    /// <summary>Returns the open jobs without asking other machines. Empty while no HSM of this machine can read the store.</summary>
    public JobProgress[] ListOpen() => Shared.Read()?.Records is { } records ? [.. ListOpenIn(records).Select(job => ProgressOf(job, records))] : [];

    public static IEnumerable<Job> ListOpenIn(RecordSet records) =>
        JobKind.All.Select(kind => Find(records, Job.Kind, kind.Name)).OfType<Job>().Where(job => !job.IsDone);

    /// <summary>Returns null for a missing record. A damaged one counts as missing, so it blocks no job.</summary>
    public static T? Find<T>(RecordSet records, RecordKind<T> kind, string name)
        where T : class
    {
        try
        {
            return records.Find(kind, name) is { } found && kind.NameOf(found) == name ? found : null;
        }
        catch (Aws.Identities.IdentityException)
        {
            return null;
        }
    }

    /// <exception cref="RefusalException">No HSM of this machine can read the store.</exception>
    public RecordSet Read() => Shared.Change(records => records);

    public JobProgress ProgressOf(Job job, RecordSet records) =>
        new(job, [.. ListMembers().Select(member => member with { Part = PartOf(job, member.Hsm, records) })]);

    /// <summary>Returns a member for each HSM of the cluster, without its progress in any job.</summary>
    /// <remarks>A member's title is its machine's name, if that machine has only one HSM.</remarks>
    public JobMember[] ListMembers()
    {
        var own = OwnHsms;
        var machines = Machines;
        string[] ownIds = [.. own.Select(hsm => hsm.Hsm)];
        return
        [
            .. from hsm in ownIds.Concat(KnownCluster.FindRemoteHsms(layout, own).Select(place => place.Hsm))
            let machine = Array.Find(machines, candidate => candidate.Hsms.Contains(hsm))
            let title = machine is { Hsms: [_] } ? machine.Name : hsm
            select new JobMember(hsm, title, IsHere: ownIds.Contains(hsm), new JobPart(Name: "", hsm, JobId: "")),
        ];
    }

    /// <summary>Asks the members whether they serve, and etcd whether they vote.</summary>
    public async Task<JobMember[]> ObserveAsync(JobMember[] members, CancellationToken cancel)
    {
        var stateTasks = Machines
            .Where(machine => machine.Name != cluster.Member!.Name)
            .ToDictionary(machine => machine, machine => MachinePort.FindStateAsync(machine, cancel));
        var etcdView = ReadEtcdViewAsync(cancel);
        var clusters = new ClusterControl(layout);
        var elsewhere = await clusters.DescribeRemoteHsmsAsync(cluster, cancel);
        var observed = await Task.WhenAll(members.Select(ObserveOneAsync));
        return await etcdView is { } view ? AddVotes(observed, Machines, view) : observed;

        async Task<JobMember> ObserveOneAsync(JobMember member)
        {
            if (member.IsHere)
            {
                var ownStatus = await new Health.Status.StatusReader(layout).ReadHsmAsync(member.Hsm, cancel);
                return member with { Serves = ownStatus.IsServing, Version = ParseVersion(ownStatus.Report.Version) };
            }

            var hsm = Array.Find(elsewhere, candidate => candidate.Hsm == member.Hsm);

            // The state of the HSM's machine. Null if no listed machine has this HSM.
            var stateTask = stateTasks.FirstOrDefault(entry => entry.Key.Hsms.Contains(member.Hsm)).Value;
            var isActive = hsm?.State == CloudHsmState.Active;
            var serves = isActive && (stateTask is null || await stateTask is { CanServe: true });
            return member with { Serves = serves, Version = ParseVersion(hsm?.Version) };
        }
    }

    /// <summary>Sets for each member whether its machine votes in etcd, and whether the majority needs it.</summary>
    internal static JobMember[] AddVotes(JobMember[] members, Machine[] machines, MemberView view) => Array.ConvertAll(members, member =>
        {
            var machine = Array.Find(machines, candidate => candidate.Hsms.Contains(member.Hsm));
            return machine is null ? member : member with { IsOutsideEtcd = !view.IsVoting(machine), IsNeededByEtcd = !view.HasMajorityWithout(machine) };
        });

    /// <summary>Opens a job and returns it. If one with this name is still open, returns that instead.</summary>
    public Job Open(Job job)
    {
        var after = Shared.Change(records =>
        {
            var last = Find(records, Job.Kind, job.Name);
            return last is { IsDone: false } ? records : records.With(Job.Kind, job with { Follows = last?.Id });
        });
        return Find(after, Job.Kind, job.Name)!;
    }

    /// <summary>Writes a part if the job is still open, and if a condition holds in the same transaction.</summary>
    public bool TryWrite(Job job, JobPart part, Func<JobProgress, bool>? condition = null)
    {
        var isAllowed = false;
        Shared.Change(WriteIfAllowed, throughHsm: part.Hsm);
        return isAllowed;

        RecordSet WriteIfAllowed(RecordSet records)
        {
            var isOpen = Find(records, Job.Kind, job.Name) == job;
            isAllowed = isOpen && (condition is null || condition(ProgressOf(job, records)));
            return isAllowed ? records.With(JobPart.Kind, part) : records;
        }
    }

    /// <summary>Marks a job as done. <see cref="Job.AsDone"/> drops its arguments, which may be secret.</summary>
    public void Finish(Job job) => Shared.Change(records => Find(records, Job.Kind, job.Name) == job ? records.With(Job.Kind, job.AsDone()) : records);

    /// <summary>Lets a failed job continue, by deleting the parts that must begin again.</summary>
    public void Resume(Job job)
    {
        RecordWrite Delete(JobMember member) => new($"{JobPart.Kind.Folder}/{job.Name}/{member.Hsm}", Content: null);
        Shared.Change(records => records.Apply(ProgressOf(job, records).ListToRepeat().Select(Delete)));
    }

    /// <summary>Deletes a job's record, unless the record has changed meanwhile.</summary>
    /// <param name="check">Gets the records before the change, and throws to prevent it.</param>
    public void Cancel(Job job, Action<RecordSet>? check = null)
    {
        var deletion = new RecordWrite($"{Job.Kind.Folder}/{job.Name}", Content: null);
        Shared.Change(records =>
        {
            check?.Invoke(records);
            return Find(records, Job.Kind, job.Name) == job ? records.Apply([deletion]) : records;
        });
    }

    private Machine[] Machines => cluster.Member is null ? [] : new MachineList(layout, cluster).Known;

    private async Task<MemberView?> ReadEtcdViewAsync(CancellationToken cancel)
    {
        if (cluster.Member is null || new MachineList(layout, cluster) is not { HasThreeMachines: true } list)
        {
            return null;
        }

        using var etcd = MemberView.Connect(list.Files);
        return await MemberView.ReadAsync(etcd, list.Known, cancel);
    }

    private static Version? ParseVersion(string? text) => Version.TryParse(text, out var version) ? version : null;

    // Returns an HSM's part of the job. A record that is missing, damaged or from another job counts as not begun.
    private static JobPart PartOf(Job job, string hsm, RecordSet records)
    {
        var part = Find(records, JobPart.Kind, $"{job.Name}/{hsm}");
        var isValid = part is { Cause: not null, Rounds: >= 0 } && part.JobId == job.Id;
        return isValid ? part! : new(job.Name, hsm, job.Id);
    }
}
