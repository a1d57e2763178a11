using Google.Protobuf;

namespace Strongroom.Store.Etcd;

/// <summary>Creates the requests that the store sends to etcd. Each one is a single transaction.</summary>
internal static class Transactions
{
    /// <summary>Creates an empty store if there is none.</summary>
    public static TxnRequest CreateStore(EtcdKeys keys) =>
        new() { Compare = { IsAbsent(keys.CommitMarker) }, Success = { Put(keys.CommitMarker, ByteString.Empty) } };

    public static RangeRequest Queue(EtcdKeys keys) => new() { Key = keys.Writers, RangeEnd = keys.WritersEnd };

    /// <summary>Adds a writer's key to the queue of writers, and then reads the whole queue.</summary>
    public static TxnRequest Queue(EtcdKeys keys, ByteString place) =>
        new()
        {
            Success =
            {
                Put(place, ByteString.Empty),
                new RequestOp { RequestRange = Queue(keys) },
            },
        };

    /// <summary>Commits if the compares are true and the queue is empty. Otherwise enters the queue, and reads it.</summary>
    public static TxnRequest CommitOrQueue(EtcdKeys keys, StoreTransaction transaction, ByteString place)
    {
        var request = CompareOnly(keys, transaction);
        request.Compare.Add(IsAbsent(keys.Writers, keys.WritersEnd));
        AddOperations(request, keys, transaction);
        var enterQueue = Queue(keys, place).Success;
        request.Failure.Add(enterQueue);
        return request;
    }

    /// <summary>Commits if the compares are true. The same transaction removes the writer's place from the queue.</summary>
    public static TxnRequest Commit(EtcdKeys keys, StoreTransaction transaction, ByteString place)
    {
        var request = CompareOnly(keys, transaction);
        AddOperations(request, keys, transaction);
        request.Success.Add(Delete(place));
        return request;
    }

    /// <summary>Checks whether the compares are true. Writes nothing, so it costs etcd no more than a read.</summary>
    public static TxnRequest CompareOnly(EtcdKeys keys, StoreTransaction transaction)
    {
        var request = new TxnRequest();
        request.Compare.AddRange(
            transaction.Compares.Select(compare => new Compare
            {
                Target = Compare.Types.Target.Mod,
                Key = keys.Record(compare.Path),
                ModRevision = compare.Modified.Value,
            })
        );
        return request;
    }

    public static TxnRequest LeaveQueue(ByteString place) => new() { Success = { Delete(place) } };

    private static void AddOperations(TxnRequest request, EtcdKeys keys, StoreTransaction transaction)
    {
        request.Success.Add(Put(keys.CommitMarker, ByteString.Empty)); // This key's revision marks the newest commit.
        foreach (var operation in transaction.Operations)
        {
            var key = keys.Record(operation.Path);
            request.Success.Add(operation.Value is { } value ? Put(key, UnsafeByteOperations.UnsafeWrap(value)) : Delete(key));
        }
    }

    private static Compare IsAbsent(ByteString key, ByteString? rangeEnd = null) =>
        new()
        {
            Target = Compare.Types.Target.Create,
            Key = key,
            RangeEnd = rangeEnd ?? ByteString.Empty,
            CreateRevision = 0,
        };

    private static RequestOp Put(ByteString key, ByteString value) =>
        new()
        {
            RequestPut = new() { Key = key, Value = value },
        };

    private static RequestOp Delete(ByteString key) => new() { RequestDeleteRange = new() { Key = key } };
}
