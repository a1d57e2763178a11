namespace Strongroom.Store.Etcd.Administration;

/// <summary>The calls with which machines manage their members of etcd. <see cref="EtcdAdministrator"/> describes them.</summary>
public interface IEtcdAdministrator : IDisposable
{
    Task<MemberStatus?> FindStatusAsync(string member, CancellationToken cancel);

    Task<ListedMember[]> ListAsync(string voter, CancellationToken cancel);

    Task AddLearnerAsync(string voter, string peerUrl, CancellationToken cancel);

    Task PromoteAsync(string voter, ulong learner, CancellationToken cancel);

    Task MoveAsync(string voter, ulong member, string peerUrl, CancellationToken cancel);

    Task RemoveAsync(string voter, ulong member, CancellationToken cancel);

    Task MoveLeaderAsync(string leader, ulong successor, CancellationToken cancel);

    Task DefragmentAsync(string voter, CancellationToken cancel);

    Task<(ulong Member, bool IsOfQuota)[]> ListAlarmsAsync(string voter, CancellationToken cancel);

    Task EndAlarmAsync(string voter, ulong member, bool isOfQuota, CancellationToken cancel);
}
