using Grpc.Core;

namespace Strongroom.Store.Etcd.Gate;

/// <summary>Keeps room in etcd for the HSMs. In a full etcd, admins could not withdraw the server that has filled it. Thread-safe.</summary>
/// <param name="maxUsedBytes">While etcd uses more, the gate's callers can't store records.</param>
internal sealed class GateQuota(long maxUsedBytes)
{
    public const string ReservedMessage = "the rest of etcd's quota is reserved for the HSMs; docs/reference/clusters.md says what to do";

    // Asking etcd before each write would slow the KMS down. A record counts as at least one page of etcd's database.
    private const long CheckAfterBytes = 16 << 20;
    private const long PageBytes = 4096;

    private long _uncheckedBytes = CheckAfterBytes;

    /// <summary>Counts the bytes that the transaction stores, and checks etcd's size after each 16 MiB.</summary>
    /// <exception cref="RpcException">There is no room, or the member does not answer.</exception>
    public async Task RequireRoomAsync(TxnRequest txn, MemberConnection member, CallOptions options)
    {
        var puts = txn.Success.Concat(txn.Failure).Where(operation => operation.RequestPut is not null);
        var bytes = puts.Sum(put => put.CalculateSize() + PageBytes);
        if (bytes == 0 || Interlocked.Add(ref _uncheckedBytes, bytes) < CheckAfterBytes)
        {
            return;
        }

        var status = await member.Maintenance.StatusAsync(new(), options);
        if (status.DbSizeInUse > maxUsedBytes)
        {
            throw new RpcException(new(StatusCode.ResourceExhausted, ReservedMessage));
        }

        Interlocked.Exchange(ref _uncheckedBytes, 0);
    }
}
