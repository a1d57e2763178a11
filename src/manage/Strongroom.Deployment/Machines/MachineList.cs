using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Machines;

/// <summary>The machines of a cluster whose etcd Strongroom runs. A copy in a file lets this machine reach the others while it is sealed or cut off.</summary>
public sealed class MachineList(Layout layout, DeployedCluster cluster)
{
    /// <summary>For a machine that was removed. The folder keeps the identities of its servers, which must not return to the cluster.</summary>
    internal const string HowToBeginAgain =
        "If the backup repository is failing, keep this machine running until it has sent its logs. "
        + "Run `strongroom stop`, and move the deployment's folder away. Keep it, because it has any unsent logs. Then the machine can join.";

    private readonly ClusterRecords _records = new(layout, cluster.Cluster);

    public DeployedCluster Cluster => cluster;

    public ManagedMember Member => cluster.Member!;

    public MemberFiles Files { get; } = new(layout, cluster.Id);

    /// <summary>The machines as this machine last knew them, ordered by name.</summary>
    public Machine[] Known => [.. Notes.ReadMachines().Where(IsOfThisStore)];

    /// <summary>This machine among the <see cref="Known"/> ones. Null if they lack it.</summary>
    internal Machine? Own => Array.Find(Known, IsOwn);

    /// <summary>The other known machines that are neither joining nor leaving.</summary>
    internal Machine[] OtherMembers => Array.FindAll(Known, machine => machine.Stage == MachineStage.Member && !IsOwn(machine));

    /// <summary>HOST:PORT of this machine's member of etcd.</summary>
    internal string EtcdAddress => MemberProgram.ClientAddress(Member.Address);

    /// <summary>Whether there are enough machines for etcd to work while one of them restarts.</summary>
    internal bool HasThreeMachines => Known.Count(machine => machine.Stage == MachineStage.Member) >= 3;

    internal MemberData Data => new(Files, Member.Store);

    internal MachineNotes Notes => new(Files);

    /// <returns>Null if no cluster of this deployment has an etcd member on each machine.</returns>
    public static MachineList? Find(Layout layout) =>
        DeploymentFile.Read(layout).Clusters.FirstOrDefault(cluster => cluster.Member is not null) is { } found ? new(layout, found) : null;

    public static MachineList Require(Layout layout) =>
        Find(layout) switch
        {
            null => throw new RefusalException(
                $"Strongroom runs no etcd for the machines of {layout.Root}.",
                $"If its records are in SQLite, move them first. With an etcd of your own, follow docs/operate/etcd.md.\n{OwnCommand.In(layout, "store move")}"
            ),
            { Member.Transfer: { } command } => throw UnfinishedRefusal(layout, command),
            var found => found,
        };

    public static RefusalException UnfinishedRefusal(Layout layout, string command) =>
        new($"`strongroom {command}` has not finished. Repeat it:", OwnCommand.In(layout, command));

    /// <summary>The certificates that each machine must trust, in the same order everywhere.</summary>
    public static string CertificatesOf(IEnumerable<Machine> machines) =>
        string.Concat(
            machines
                .Where(machine => machine.Stage != MachineStage.Leaving)
                .OrderBy(machine => machine.Name, StringComparer.Ordinal)
                .Select(machine => machine.Certificate)
        );

    /// <returns>The present machines, ordered by name. Null if no HSM of this machine can read the records now.</returns>
    public Machine[]? TryRead() => _records.Read()?.Records is { } records ? PresentIn(records) : null;

    /// <summary>Like <see cref="TryRead"/>, but throws instead of returning null. It writes nothing.</summary>
    public Machine[] Read() => Change(all => all);

    /// <summary>Returns the machines of earlier etcds of this cluster.</summary>
    public Machine[] ReadFormer()
    {
        var records = _records.Change(unchanged => unchanged); // Only reads, but throws if the store is away.
        return Sort(records.All(Machine.Kind).Where(machine => !IsOfThisStore(machine)));
    }

    /// <summary>Commits a change of one machine in the list. After a conflict, it calls the function again.</summary>
    public Machine[] Change(Func<Machine[], IEnumerable<Machine>> change)
    {
        return PresentIn(_records.Change(Apply));

        RecordSet Apply(RecordSet records)
        {
            var before = PresentIn(records);
            var after = change(before).ToArray();
            bool IsDropped(Machine machine) => IsOfThisStore(machine) && !after.Any(kept => kept.Name == machine.Name);
            var remaining = records.Without(Machine.Kind, IsDropped);
            var addedOrChanged = after.Except(before);
            return addedOrChanged.Aggregate(remaining, (updated, machine) => updated.With(Machine.Kind, machine));
        }
    }

    /// <summary>Changes a machine's record if it still exists.</summary>
    public Machine[] Change(Machine meant, Func<Machine, Machine> change) =>
        Change(all => all.Select(machine => machine.Certificate == meant.Certificate ? change(machine) : machine));

    public void Delete(Machine meant) => Change(all => all.Where(machine => machine.Certificate != meant.Certificate));

    /// <summary>Changes this machine's member in strongroom.json. <see cref="Member"/> keeps its earlier value.</summary>
    internal void ChangeMember(Func<ManagedMember, ManagedMember> change) =>
        DeploymentFile.Change(layout, cluster, entry => entry with { Member = change(entry.Member!) });

    /// <summary>Saves the list in this machine's files, and trusts the certificates of these machines.</summary>
    public void SaveAndTrust(Machine[] machines)
    {
        Files.WriteTrusted(CertificatesOf(machines));
        Notes.WriteMachines(machines);
    }

    /// <summary>The value of <c>store</c> in hsm.json. The HSMs follow later changes of the members by themselves.</summary>
    public string StoreLocationWith(IEnumerable<Machine> others)
    {
        string[] endpoints = [EtcdAddress, .. others.Select(other => other.EtcdAddress)];
        return new EtcdAccess(endpoints, Files.Trusted, Files.Certificate, Files.Key).StoreOf(cluster.Id);
    }

    internal bool IsOwn(Machine machine) => machine.Name == Member.Name;

    private static Machine[] Sort(IEnumerable<Machine> machines) => [.. machines.OrderBy(machine => machine.Name, StringComparer.Ordinal)];

    private Machine[] PresentIn(RecordSet records) => Sort(records.All(Machine.Kind).Where(IsOfThisStore));

    private bool IsOfThisStore(Machine machine) => machine.Store == Member.Store;
}
