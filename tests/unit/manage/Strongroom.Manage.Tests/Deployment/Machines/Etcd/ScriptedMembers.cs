using Strongroom.Deployment.Machines;
using Strongroom.Store;
using Strongroom.Store.Etcd.Administration;

namespace Strongroom.Manage.Tests.Deployment.Machines.Etcd;

/// <summary>The members a, b, c and so on of an etcd, with the ids 1, 2, 3 and so on. It records all changes.</summary>
internal sealed class ScriptedMembers : IEtcdAdministrator
{
    /// <param name="states">One word for each: leader, voter, learner, behind, alone, cut, silent or unlisted.</param>
    public ScriptedMembers(string states)
    {
        var words = states.Split(' ');
        var leader = (ulong)(Array.IndexOf(words, "leader") + 1);
        All = [.. words.Select((_, at) => MachineFolder.Named((char)('a' + at)))];
        foreach (var (at, word) in words.Index())
        {
            var (id, machine) = ((ulong)(at + 1), All[at]);
            if (word != "unlisted")
            {
                Listed.Add(new(id, machine.Name, machine.PeerUrl, word == "learner"));
            }

            if (word is not ("silent" or "unlisted"))
            {
                var applied = word == "behind" ? 3999UL : 5000UL;
                Answers[machine.EtcdAddress] = new(id, word == "alone" ? 0 : leader, word == "learner", applied, 0, 0);
            }

            if (word == "cut")
            {
                CutOff.Add(machine.EtcdAddress);
            }
        }
    }

    public Machine[] All { get; }

    public List<ListedMember> Listed { get; } = [];

    public Dictionary<string, MemberStatus> Answers { get; } = [];

    /// <summary>The members that still name a leader, but refuse each request that needs a majority.</summary>
    public HashSet<string> CutOff { get; } = [];

    public List<(ulong Member, bool IsOfQuota)> Alarms { get; } = [];

    public List<string> Changes { get; } = [];

    /// <summary>Runs during each defragmentation.</summary>
    public Func<Task> Defragment { get; set; } = () => Task.CompletedTask;

    /// <summary>Runs each time that a member is asked for its status.</summary>
    public Action BeforeStatus { get; set; } = () => { };

    public bool RefusesAlarmList { get; set; }

    public void Change(int at, Func<MemberStatus, MemberStatus> change) => Answers[All[at].EtcdAddress] = change(Answers[All[at].EtcdAddress]);

    public Task<MemberStatus?> FindStatusAsync(string member, CancellationToken cancel)
    {
        BeforeStatus();
        return Task.FromResult(Answers.GetValueOrDefault(member));
    }

    public Task<ListedMember[]> ListAsync(string voter, CancellationToken cancel) =>
        CutOff.Contains(voter) ? throw new StoreAwayException("no majority") : Task.FromResult(Listed.ToArray());

    public Task AddLearnerAsync(string voter, string peerUrl, CancellationToken cancel)
    {
        Listed.Add(new(99, "", peerUrl, IsLearner: true));
        return NoteAsync(voter, $"adds {peerUrl}");
    }

    public Task PromoteAsync(string voter, ulong learner, CancellationToken cancel) => NoteAsync(voter, $"promotes {learner}");

    public Task MoveAsync(string voter, ulong member, string peerUrl, CancellationToken cancel) => NoteAsync(voter, $"moves {member} to {peerUrl}");

    public Task RemoveAsync(string voter, ulong member, CancellationToken cancel)
    {
        Listed.RemoveAll(one => one.Id == member);
        return NoteAsync(voter, $"removes {member}");
    }

    public Task MoveLeaderAsync(string leader, ulong successor, CancellationToken cancel) => NoteAsync(leader, $"hands over to {successor}");

    public Task DefragmentAsync(string voter, CancellationToken cancel) => Task.WhenAll(NoteAsync(voter, "defragments"), Defragment());

    public Task<(ulong Member, bool IsOfQuota)[]> ListAlarmsAsync(string voter, CancellationToken cancel) =>
        RefusesAlarmList ? throw new StoreAwayException("no majority") : Task.FromResult(Alarms.ToArray());

    public Task EndAlarmAsync(string voter, ulong member, bool isOfQuota, CancellationToken cancel)
    {
        Alarms.Remove((member, isOfQuota));
        return NoteAsync(voter, $"ends the alarm of {member}");
    }

    public void Dispose() { }

    private Task NoteAsync(string address, string change)
    {
        if (CutOff.Contains(address))
        {
            throw new StoreAwayException("no majority");
        }

        Changes.Add($"{All.Single(machine => machine.EtcdAddress == address).Name} {change}");
        return Task.CompletedTask;
    }
}

/// <summary>These tests replace etcd for the whole process, so no other test may run beside them.</summary>
[CollectionDefinition(nameof(ReplacedEtcd), DisableParallelization = true)]
public sealed class ReplacedEtcd;
