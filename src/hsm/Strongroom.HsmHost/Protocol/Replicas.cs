using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Requests;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions that copy users and keys between a cluster and its clones.</summary>
internal static class Replicas
{
    /// <summary>Exports a key for a clone of the cluster, or a user if the request names no key.</summary>
    public static async ValueTask<Outcome<SendReplicaReply>> SendAsync(Exchange exchange, SendReplicaRequest request, CancellationToken cancel)
    {
        var sent =
            request.Key == 0
                ? await exchange.Module.Replicas.SendUserAsync(exchange.Caller, (Strongroom.Hsm.Identifiers.Role)request.Role, request.User, cancel)
                : await exchange.Module.Replicas.SendKeyAsync(exchange.Caller, new ObjectHandle(request.Key), cancel);
        return sent.IsOk ? new SendReplicaReply(sent.Value.Path, sent.Value.Content) : sent.Cause;
    }

    public static async ValueTask<Outcome<ReceiveReplicaReply>> ReceiveAsync(Exchange exchange, ReceiveReplicaRequest request, CancellationToken cancel)
    {
        var received = await exchange.Module.Replicas.ReceiveAsync(exchange.Caller, new Replica(request.Path, request.Content), cancel);
        return received.IsOk ? new ReceiveReplicaReply(received.Value.Value) : received.Cause;
    }
}
