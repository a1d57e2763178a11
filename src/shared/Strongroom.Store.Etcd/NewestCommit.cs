namespace Strongroom.Store.Etcd;

/// <summary>The cluster's newest commit, as a linearizable read found it.</summary>
/// <param name="ReadAt">etcd's revision at that time. The revisions between the two are commits of etcd's other users.</param>
internal readonly record struct NewestCommit(Revision Commit, Revision ReadAt);
