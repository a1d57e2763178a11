namespace Strongroom.Wire;

/// <summary>A request. It names its function and the type of its reply, so that one generic method can send every request.</summary>
/// <typeparam name="TSelf">the request</typeparam>
/// <typeparam name="TReply">its reply</typeparam>
public interface IWireRequest<TSelf, TReply> : IWireFields<TSelf>
    where TSelf : IWireRequest<TSelf, TReply>
    where TReply : IWireFields<TReply>
{
    /// <summary>The function's number.</summary>
    static abstract Function Function { get; }
}
