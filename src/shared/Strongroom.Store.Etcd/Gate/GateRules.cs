using System.Text;
using Google.Protobuf;

namespace Strongroom.Store.Etcd.Gate;

/// <summary>Decides which calls an <see cref="EtcdGate"/> passes on: those that name only keys of one store.</summary>
internal sealed class GateRules(string name)
{
    private readonly byte[] _prefix = Encoding.UTF8.GetBytes(name + "/");

    /// <summary>Drops the fields that only etcd knows, such as the end of a deleted range. Otherwise they would reach etcd unchecked.</summary>
    public static MessageParser<GateCall> Parser { get; } = GateCall.Parser.WithDiscardUnknownFields(true);

    public bool Allows(GateCall call) =>
        EtcdLocation.IsAddress(call.Member)
        && call switch
        {
            { Range: { } range } => IsInStore(range.Key, range.RangeEnd),
            { Txn: { } txn } => txn.Compare.All(compare => IsInStore(compare.Key, compare.RangeEnd)) && txn.Success.Concat(txn.Failure).All(Allows),
            { Watch.CreateRequest: { } watch } => IsInStore(watch.Key, watch.RangeEnd),
            // A compaction removes only history. The KMS needs it, or etcd would fill up while the HSMs are idle.
            { Compaction: not null } or { MemberList: not null } or { Status: not null } => true,
            _ => false,
        };

    private bool Allows(RequestOp operation) =>
        operation switch
        {
            { RequestRange: { } range } => IsInStore(range.Key, range.RangeEnd),
            { RequestPut: { } put } => IsInStore(put.Key),
            { RequestDeleteRange: { } delete } => IsInStore(delete.Key),
            _ => false,
        };

    // Checking both ends is enough: if they have the store's prefix, so does every key between them.
    private bool IsInStore(ByteString key, ByteString end) => IsInStore(key) && (end.IsEmpty || IsInStore(end));

    private bool IsInStore(ByteString key) => key.Span.StartsWith(_prefix);
}
