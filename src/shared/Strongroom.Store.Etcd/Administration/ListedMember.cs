namespace Strongroom.Store.Etcd.Administration;

/// <summary>An entry of etcd's list of members.</summary>
/// <param name="Name">Empty until the member has started.</param>
public sealed record ListedMember(ulong Id, string Name, string PeerUrl, bool IsLearner);
