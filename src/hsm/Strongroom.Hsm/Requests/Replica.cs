namespace Strongroom.Hsm.Requests;

/// <summary>A user or a key that was exported for a clone of the cluster.</summary>
/// <param name="Path">Path of its record, which is the same in both clusters.</param>
/// <param name="Content">The encrypted record; see <see cref="ReplicaRequests"/>.</param>
public sealed record Replica(string Path, ReadOnlyMemory<byte> Content);
