using Strongroom.Hsm.ClusterKeyRotation;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions that replace the cluster key.</summary>
internal static class ClusterRotation
{
    public static async ValueTask<Outcome<RotateClusterKeyReply>> RotateAsync(Exchange exchange, RotateClusterKeyRequest request, CancellationToken cancel)
    {
        var newEpoch = await exchange.Module.Rotation.RotateAsync(exchange.Caller, cancel);
        return newEpoch.IsOk ? new RotateClusterKeyReply(newEpoch.Value) : newEpoch.Cause;
    }

    public static async ValueTask<Outcome<EndLoginsReply>> EndLoginsAsync(Exchange exchange, EndLoginsRequest request, CancellationToken cancel)
    {
        var newEpoch = await exchange.Module.Rotation.RotateAsync(exchange.Caller, cancel, endsLogins: true);
        return newEpoch.IsOk ? new EndLoginsReply(newEpoch.Value) : newEpoch.Cause;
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
            RotationStatus.ToUnixSeconds(status.KeptUntil),
            string.Join(", ", status.Lacking),
            status.WaitsForTokenEpoch,
            RotationStatus.ToUnixSeconds(status.Next)
        );
    }
}
