using Strongroom.Deployment.Disk.Machines;
using Strongroom.Store;
using Strongroom.Store.Etcd.Administration;

namespace Strongroom.Deployment.Machines.Etcd;

/// <summary>The members of etcd at one moment: etcd's own list, and the answer of each machine's member.</summary>
/// <param name="Voter">HOST:PORT of a voter that reaches a majority. Null if there is none, and then the list is empty.</param>
/// <param name="Answers">By the machines' names. Members that don't answer are missing.</param>
internal sealed record MemberView(string? Voter, ListedMember[] Listed, IReadOnlyDictionary<string, MemberStatus> Answers)
{
    private const ulong MaxEntriesBehind = 1000;
    private static readonly TimeSpan NextVoterAfter = TimeSpan.FromSeconds(0.4);

    public int Voters => Listed.Count(member => !member.IsLearner);

    /// <summary>How many more voters can fail before etcd stops. Negative if it has stopped.</summary>
    public int Spare => Voter is null ? -1 : Answers.Values.Count(IsWorkingVoter) - (Voters / 2) - 1;

    /// <summary>The time that a new member gets to copy the store, at 2 MiB a second.</summary>
    public TimeSpan CopyTime => TimeSpan.FromSeconds(Answers.Values.Select(member => member.Bytes).DefaultIfEmpty().Max() >> 21);

    /// <summary>Answers in place of etcd. Only tests set it, because they run several machines in one process.</summary>
    public static IEtcdAdministrator? Simulated { get; set; }

    public static IEtcdAdministrator Connect(MemberFiles files) => Simulated ?? new EtcdAdministrator(files.Trusted, files.Certificate, files.Key);

    /// <summary>Asks each machine's member for its status, and then a voter for etcd's list of members.</summary>
    public static async Task<MemberView> ReadAsync(IEtcdAdministrator etcd, IReadOnlyCollection<Machine> machines, CancellationToken cancel)
    {
        var trusted = machines.Where(machine => machine.Stage != MachineStage.Leaving);
        var replies = await Task.WhenAll(trusted.Select(async machine => (Machine: machine, Status: await etcd.FindStatusAsync(machine.EtcdAddress, cancel))));
        var answers = replies.Where(reply => reply.Status is not null).ToDictionary(reply => reply.Machine.Name, reply => reply.Status!);
        var withoutList = new MemberView(Voter: null, Listed: [], answers);

        // Ask the leader for the list first. If a voter is slow, ask the next one too, and take the first answer.
        List<Task<MemberView?>> listings = [];
        var voters = replies.Where(reply => reply.Status is { IsLearner: false, Leader: not 0 });
        foreach (var (voter, _) in voters.OrderByDescending(reply => reply.Status!.IsLeader))
        {
            var listing = withoutList.TryListAsync(etcd, voter, cancel);
            listings.Add(listing);
            var isInTime = await Task.WhenAny(listing, Task.Delay(NextVoterAfter, cancel)) == listing;
            if (isInTime && await listing is { } quickView)
            {
                return quickView;
            }
        }

        // No voter has answered in time, so wait for the late ones.
        await foreach (var view in Task.WhenEach(listings))
        {
            if (await view is { } lateView)
            {
                return lateView;
            }
        }

        return withoutList;
    }

    /// <exception cref="StoreAwayException">No voter reaches a majority.</exception>
    public string RequireVoter() => Voter ?? throw new StoreAwayException("most members of etcd don't answer");

    public ListedMember? Find(Machine machine) => Array.Find(Listed, member => member.PeerUrl == machine.PeerUrl);

    public bool IsVoting(Machine machine) => Answers.GetValueOrDefault(machine.Name) is { } status && IsWorkingVoter(status);

    /// <summary>Whether etcd keeps its majority without this machine. Losing a voter takes one spare voter.</summary>
    public bool HasMajorityWithout(Machine machine) => Spare >= (IsVoting(machine) ? 1 : 0);

    /// <summary>Whether a machine's member has answered, and is at most MaxEntriesBehind behind the leader.</summary>
    public bool HasCaughtUp(Machine machine) =>
        Answers.GetValueOrDefault(machine.Name) is { Leader: not 0 } status
        && status.Id == Find(machine)?.Id
        && Answers.Values.Any(other => other.IsLeader && other.Applied <= status.Applied + MaxEntriesBehind);

    /// <summary>Returns the first of these machines that can lead at once.</summary>
    public Machine? FindSuccessor(IEnumerable<Machine> candidates) => candidates.FirstOrDefault(machine => IsVoting(machine) && HasCaughtUp(machine));

    /// <summary>If the machine's member leads etcd, moves the lead to another voter.</summary>
    /// <remarks>Otherwise, writes would wait for an election when that member stops.</remarks>
    /// <param name="successor">Null stands for any voter.</param>
    public async Task HandOverLeadAsync(IEtcdAdministrator etcd, Machine machine, CancellationToken cancel, Machine? successor = null)
    {
        var next = successor is null ? Answers.Values.FirstOrDefault(other => IsWorkingVoter(other) && !other.IsLeader) : Answers[successor.Name];
        if (Answers.GetValueOrDefault(machine.Name) is { IsLeader: true } && next is not null)
        {
            try
            {
                await etcd.MoveLeaderAsync(machine.EtcdAddress, next.Id, cancel);
            }
            catch (StoreAwayException)
            {
                // The handover only saves time. Without it, the others elect a leader.
            }
        }
    }

    /// <summary>Removes a machine's member, if etcd lists it.</summary>
    public async Task RemoveAsync(IEtcdAdministrator etcd, Machine machine, IEnumerable<Machine> machines, CancellationToken cancel)
    {
        RequireVoter();
        if (Find(machine) is { } member)
        {
            await HandOverLeadAsync(etcd, machine, cancel);
            var other = machines.FirstOrDefault(candidate => candidate.Name != machine.Name && IsVoting(candidate))
                ?? throw new StoreAwayException("no other voter of etcd answers");
            await etcd.RemoveAsync(other.EtcdAddress, member.Id, cancel);
        }
    }

    private async Task<MemberView?> TryListAsync(IEtcdAdministrator etcd, Machine voter, CancellationToken cancel)
    {
        try
        {
            return new(voter.EtcdAddress, await etcd.ListAsync(voter.EtcdAddress, cancel), Answers);
        }
        catch (StoreAwayException)
        {
            return null; // The voter has lost its majority since it answered.
        }
    }

    private bool IsWorkingVoter(MemberStatus status) => status.Leader != 0 && Listed.Any(member => member.Id == status.Id && !member.IsLearner);
}
