using Strongroom.Hsm.ClusterKeyRotation;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions that replace the cluster key.</summary>
internal static class ClusterRotation
{
    public static async ValueTask<Outcome<RotateClusterKeyReply>> RotateAsync(Exchange exchange, RotateClusterKeyRequest request, CancellationToken cancel)
    {
        var begun = await exchange.Module.Rotation.RotateAsync(exchange.Caller, cancel);
        return begun.IsOk ? new RotateClusterKeyReply(begun.Value) : begun.Cause;
    }

    public static async ValueTask<Outcome<EndLoginsReply>> EndLoginsAsync(Exchange exchange, EndLoginsRequest request, CancellationToken cancel)
    {
        var begun = await exchange.Module.Rotation.RotateAsync(exchange.Caller, cancel, endsLogins: true);
        return begun.IsOk ? new EndLoginsReply(begun.Value) : begun.Cause;
    }

    public static ValueTask<Outcome> ScheduleAsync(Exchange exchange, ScheduleClusterRotationRequest request, CancellationToken cancel) =>
        exchange.Module.Rotation.ScheduleAsync(exchange.Caller, request.Days, cancel);

    public static Outcome<GetClusterRotationReply> Get(Exchange exchange, GetClusterRotationRequest request)
    {
        exchange.RequireAttached();
        var status = exchange.Module.Rotation.Status;
        return new GetClusterRotationReply(
            status.Epoch,
            (ulong)status.RecordsLeft,
            (ulong)status.OldKeys,
            RotationStatus.Seconds(status.KeptUntil),
            string.Join(", ", status.Lacking),
            status.WaitsForTokenEpoch,
            RotationStatus.Seconds(status.Next)
        );
    }
}
