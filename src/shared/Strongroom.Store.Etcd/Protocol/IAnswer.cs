namespace Strongroom.Store.Etcd.Protocol;

/// <summary>Every answer has this header. It says which etcd answered, and at which revision.</summary>
internal interface IAnswer
{
    ResponseHeader Header { get; }
}

internal sealed partial class RangeResponse : IAnswer;

internal sealed partial class TxnResponse : IAnswer;

internal sealed partial class CompactionResponse : IAnswer;
