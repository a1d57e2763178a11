using Google.Protobuf;
using Google.Protobuf.Reflection;
using Strongroom.Store.Etcd;
using Strongroom.Store.Etcd.Gate;
using Strongroom.Store.Etcd.Protocol;

namespace Strongroom.Store.Tests.Etcd;

public sealed class GateRulesTests
{
    private static readonly ByteString Own = ByteString.CopyFromUtf8("c-kms/records/a");

    [Theory]
    [InlineData("c-kms/records/b", true)]
    [InlineData("c-kms/writers0", true)]
    [InlineData("c/records/a", false)]
    [InlineData("c-kms", false)]
    [InlineData("c-kms0", false)]
    [InlineData("c-kms2/records", false)]
    [InlineData("\0", false)]
    public void Every_key_of_a_call_must_belong_to_the_store(string text, bool isAllowed)
    {
        var key = ByteString.CopyFromUtf8(text);
        RangeRequest[] ranges = [new() { Key = key }, new() { Key = key, RangeEnd = Own }, new() { Key = Own, RangeEnd = key }];
        RequestOp[] operations =
        [
            new() { RequestPut = new() { Key = key } },
            new() { RequestDeleteRange = new() { Key = key } },
            .. ranges.Select(range => new RequestOp { RequestRange = range }),
        ];
        var harmless = new RequestOp { RequestPut = new() { Key = Own } };
        GateCall[] calls =
        [
            .. ranges.Select(range => new GateCall { Range = range }),
            .. ranges.Select(range => new GateCall
            {
                Watch = new()
                {
                    CreateRequest = new() { Key = range.Key, RangeEnd = range.RangeEnd },
                },
            }),
            .. ranges.Select(range => new GateCall
            {
                Txn = new()
                {
                    Compare =
                    {
                        new Compare { Key = range.Key, RangeEnd = range.RangeEnd },
                    },
                },
            }),
            .. operations.Select(operation => new GateCall { Txn = new() { Success = { harmless, operation } } }),
            .. operations.Select(operation => new GateCall { Txn = new() { Failure = { harmless, operation } } }),
        ];
        Assert.All(calls, call => Assert.Equal(isAllowed, Allows(call)));
    }

    [Fact]
    public void Unknown_calls_and_operations_are_refused()
    {
        var nested = RequestOp.Parser.ParseFrom([0x22, 0]); // etcd's request_txn
        Assert.DoesNotContain([new GateCall(), new() { Watch = new() }, new() { Txn = new() { Success = { nested } } }], Allows);
    }

    [Fact]
    public void The_end_of_a_deleted_range_does_not_reach_etcd()
    {
        var plain = Transactions.LeaveQueue(Own);
        var wide = plain.Clone();
        wide.Success[0].RequestDeleteRange.MergeFrom(new byte[] { 0x12, 1, 0 }); // range_end: all later keys
        Assert.NotEqual(plain.ToByteArray(), wide.ToByteArray());
        Assert.Equal(plain.ToByteArray(), GateRules.Parser.ParseFrom(new GateCall { Txn = wide }.ToByteArray()).Txn.ToByteArray());
    }

    /// <summary>A new field in etcd.proto passes the gate. Decide in GateRules whether it may, and then add it here.</summary>
    [Fact]
    public void The_rules_know_every_field_that_passes()
    {
        Assert.Equal(
            "member range(key range_end limit revision) txn(compare(target key create_revision mod_revision range_end) "
                + "success(request_range(key range_end limit revision) request_put(key value) request_delete_range(key)) "
                + "failure(request_range(key range_end limit revision) request_put(key value) request_delete_range(key))) "
                + "compaction(revision) watch(create_request(key range_end start_revision fragment)) member_list(linearizable) status()",
            Describe(GateCall.Descriptor)
        );

        static string Describe(MessageDescriptor message) =>
            string.Join(
                ' ',
                message
                    .Fields.InDeclarationOrder()
                    .Select(field => field.FieldType == FieldType.Message ? $"{field.Name}({Describe(field.MessageType)})" : field.Name)
            );
    }

    private static bool Allows(GateCall call) => new GateRules("c-kms").Allows(new(call) { Member = "127.0.0.1:2379" });
}
