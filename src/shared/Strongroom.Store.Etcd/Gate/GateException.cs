using Grpc.Core;

namespace Strongroom.Store.Etcd.Gate;

/// <summary>A call through a gate has failed. Only the gate sees the connection to etcd, so its explanation comes with the status.</summary>
internal sealed class GateException(StatusCode code, string detail, MemberFailure failure) : RpcException(new Status(code, detail))
{
    public MemberFailure Failure => failure;
}
