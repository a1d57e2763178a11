using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Requests;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions that copy users and keys between a cluster and its clones.</summary>
internal static class Replicas
{
    public static Outcome<SendReplicaReply> Send(Exchange exchange, SendReplicaRequest request)
    {
        var sent =
            request.Key == 0
                ? exchange.Module.Replicas.SendUser(exchange.Caller, (Strongroom.Hsm.Identifiers.Role)request.Role, request.User)
                : exchange.Module.Replicas.SendKey(exchange.Caller, new ObjectHandle(request.Key));
        return sent.IsOk ? new SendReplicaReply(sent.Value.Path, sent.Value.Content) : sent.Cause;
    }

    public static async ValueTask<Outcome<ReceiveReplicaReply>> ReceiveAsync(Exchange exchange, ReceiveReplicaRequest request, CancellationToken cancel)
    {
        var taken = await exchange.Module.Replicas.ReceiveAsync(exchange.Caller, new Replica(request.Path, request.Content), cancel);
        return taken.IsOk ? new ReceiveReplicaReply(taken.Value.Value) : taken.Cause;
    }
}
