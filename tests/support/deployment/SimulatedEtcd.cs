using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Store;
using Strongroom.Store.Etcd.Administration;

namespace Strongroom.Tests;

/// <summary>
/// Answers for the members of etcd. The product starts and stops the script etcd/etcd as it would the real program. A member answers while its process
/// runs, and its etcd has a leader while most voters do. Certificates and replication are not simulated.
/// </summary>
internal sealed class SimulatedEtcd : IEtcdAdministrator
{
    private readonly Lock _lock = new();

    // By the name that each member's database contains.
    private readonly Dictionary<string, List<ListedMember>> _lists = [];

    // By HOST:PORT. Searching all processes for each call would be slow.
    private readonly Dictionary<string, int> _processes = [];
    private ulong _lastId;

    /// <summary>Whether the member at this IP address runs without reaching the others.</summary>
    public Func<string, bool> IsCutOff { get; init; } = _ => false;

    /// <summary>Runs a member for the supervisor, with the open ports that other machines try.</summary>
    public static async Task RunMemberAsync(ChildProgram program, CancellationToken stop)
    {
        var address = IPAddress.Parse(new Uri(OptionOf(program.Arguments, "listen-client-urls")!).Host);
        using TcpListener clients = new(address, MemberProgram.ClientPort);
        using TcpListener peers = new(address, MemberProgram.PeerPort);
        clients.Start();
        peers.Start();
        await new SupervisedProcess(program, TimeProvider.System, NullLogger.Instance).RunAsync(stop);
    }

    /// <summary>Returns the folder for the stores of a member's etcd; null if the member does not run.</summary>
    public string? FindStoreFolder(string member)
    {
        lock (_lock)
        {
            return FindRunning(member)?.StoreFolder;
        }
    }

    public Task<MemberStatus?> FindStatusAsync(string member, CancellationToken cancel)
    {
        lock (_lock)
        {
            return Task.FromResult(FindStatus(member));
        }
    }

    public Task<ListedMember[]> ListAsync(string voter, CancellationToken cancel) => AskAsync(voter, list => list.ToArray());

    public Task AddLearnerAsync(string voter, string peerUrl, CancellationToken cancel) => AskAsync(voter, list =>
        {
            if (list.Exists(member => member.IsLearner || member.PeerUrl == peerUrl))
            {
                throw new StoreAwayException("too many learner members, or the peer's URL exists");
            }

            list.Add(new(++_lastId, "", peerUrl, IsLearner: true));
            return true;
        });

    public Task PromoteAsync(string voter, ulong learner, CancellationToken cancel) =>
        AskAsync(voter, list => Change(list, learner, member => member with { IsLearner = false }));

    public Task MoveAsync(string voter, ulong member, string peerUrl, CancellationToken cancel) =>
        AskAsync(voter, list => Change(list, member, moved => moved with { PeerUrl = peerUrl }));

    public Task RemoveAsync(string voter, ulong member, CancellationToken cancel) => AskAsync(voter, list => list.RemoveAll(one => one.Id == member));

    // The oldest voter that runs is always the leader.
    public Task MoveLeaderAsync(string leader, ulong successor, CancellationToken cancel) => Task.CompletedTask;

    public Task<(ulong Member, bool IsOfQuota)[]> ListAlarmsAsync(string voter, CancellationToken cancel) => AskAsync(voter, _ => Array.Empty<(ulong, bool)>());

    public Task DefragmentAsync(string voter, CancellationToken cancel) => throw new NotSupportedException();

    public Task EndAlarmAsync(string voter, ulong member, bool isOfQuota, CancellationToken cancel) => throw new NotSupportedException();

    // All callers share this object.
    public void Dispose() { }

    private static string? OptionOf(IEnumerable<string> words, string name) =>
        words.FirstOrDefault(word => word.StartsWith($"--{name}=", StringComparison.Ordinal))?.Split('=', 2)[1];

    private static ListedMember Change(List<ListedMember> list, ulong id, Func<ListedMember, ListedMember> change)
    {
        var index = list.FindIndex(member => member.Id == id);
        list[index] = index >= 0 ? change(list[index]) : throw new StoreAwayException("member not found");
        return list[index];
    }

    private Task<T> AskAsync<T>(string voter, Func<List<ListedMember>, T> answer) =>
        Task.Run(() =>
        {
            lock (_lock)
            {
                if (FindStatus(voter) is not { IsLearner: false, Leader: not 0 } status)
                {
                    throw new StoreAwayException($"etcd at {voter} does not run, does not vote, or has no leader");
                }

                return answer(_lists.Values.Single(list => list.Exists(member => member.Id == status.Id)));
            }
        });

    private MemberStatus? FindStatus(string address)
    {
        if (FindRunning(address) is not { } running)
        {
            return null;
        }

        // A member without a name only reads a copy of a database.
        if (running.Name is null)
        {
            return new(Id: 1, Leader: 1, IsLearner: false, Applied: 1, Bytes: 0, UsedBytes: 0);
        }

        if (running.IsNew && !_lists.ContainsKey(running.Etcd))
        {
            _lists[running.Etcd] = [new(++_lastId, running.Name, running.PeerUrl!, IsLearner: false)];
        }

        var list = _lists.GetValueOrDefault(running.Etcd, []);
        if (list.Find(member => member.Name == running.Name || member.PeerUrl == running.PeerUrl) is not { } listed)
        {
            return null;
        }

        Change(list, listed.Id, member => member with { Name = running.Name });
        var voters = list.FindAll(member => !member.IsLearner);
        var working = voters.FindAll(member => IsConnected(member) && (member.Id == listed.Id || Runs(member, running.Etcd)));
        var leader = IsConnected(listed) && working.Count > voters.Count / 2 ? working[0].Id : 0;
        return new(listed.Id, leader, listed.IsLearner, Applied: 1, Bytes: 0, UsedBytes: 0);
    }

    private bool IsConnected(ListedMember member) => !IsCutOff(new Uri(member.PeerUrl).Host);

    private bool Runs(ListedMember member, string etcd) => FindRunning(MemberProgram.ClientAddress(new Uri(member.PeerUrl).Host))?.Etcd == etcd;

    private RunningMember? FindRunning(string address)
    {
        var option = $"--listen-client-urls=https://{address}";
        string[] words = _processes.TryGetValue(address, out var known) ? ProcFiles.ReadCommandLine(known).Split('\0') : [];
        if (!words.Contains(option))
        {
            using var process = ProcessHandle.FindByCommandLine("etcd", [option]);
            words = process?.CommandLine ?? [];
            _processes[address] = process?.Id ?? 0;
        }

        if (words.SkipWhile(word => word != "--data-dir").ElementAtOrDefault(1) is not { } data)
        {
            return null;
        }

        var etcd = OptionOf(words, "initial-cluster-token") ?? File.ReadAllText(Path.Combine(data, "member", "snap", "db"));

        // The data is in SITE/MACHINE/clusters/CLUSTER/machine/DATA.
        return new(etcd, Path.GetFullPath($"{data}/../../../../../etcd-{etcd}"))
        {
            Name = OptionOf(words, "name"),
            PeerUrl = OptionOf(words, "initial-advertise-peer-urls"),
            IsNew = OptionOf(words, "initial-cluster-state") == "new",
        };
    }

    private sealed record RunningMember(string Etcd, string StoreFolder)
    {
        public string? Name { get; init; }

        public string? PeerUrl { get; init; }

        public bool IsNew { get; init; }
    }
}
