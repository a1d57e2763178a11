namespace Strongroom.Deployment;

/// <summary>A member of an etcd that <c>up</c> runs for a cluster, as an entry of strongroom.json.</summary>
/// <param name="Name">etcd-a, etcd-b or etcd-c.</param>
/// <param name="Address">The loopback address at which it serves HSMs and the other members.</param>
public sealed record EtcdMember(string Name, string Address);
