using Strongroom.Hsm.Identifiers;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions that replace the KMS's metadata key and the identities of its servers.</summary>
internal static class KmsRotation
{
    public static async ValueTask<Outcome> BeginAsync(Exchange exchange, RotateKmsKeyRequest request, CancellationToken cancel) =>
        request.PublicKey.Length != InstanceKey.Size
            ? KmsServers.WrongKeyLength
            : await exchange.Module.KmsRotation.BeginAsync(exchange.Caller, request.Name, new(request.PublicKey.Span), cancel);

    public static ValueTask<Outcome> ScheduleAsync(Exchange exchange, ScheduleKmsRotationRequest request, CancellationToken cancel) =>
        exchange.Module.KmsRotation.ScheduleAsync(exchange.Caller, request.Days, cancel);

    public static Outcome<GetKmsRotationReply> Get(Exchange exchange, GetKmsRotationRequest request) =>
        exchange.Module.KmsRotation.Read(exchange.Caller).Map(rotation => new GetKmsRotationReply(rotation.Wanted, rotation.Reached, (ulong)rotation.Days));

    public static async ValueTask<Outcome<FollowKmsRotationReply>> FollowAsync(Exchange exchange, FollowKmsRotationRequest request, CancellationToken cancel)
    {
        var followed = await exchange.Module.KmsRotation.ReportEpochAsync(exchange.Caller, request.Reached, cancel);
        return followed.Map(orders => new FollowKmsRotationReply(orders.Epoch, orders.Reached, orders.Oldest, orders.NextKey?.ToArray(), orders.IsDue));
    }

    public static Outcome<GetMetadataKeysReply> GetKeys(Exchange exchange, GetMetadataKeysRequest request) =>
        exchange.Module.KeyTokens.GetMetadataKeys(exchange.Caller, request.Newest, exchange.Scratch).With(new GetMetadataKeysReply(exchange.Scratch.Written));

    public static async ValueTask<Outcome> ReplaceIdentityAsync(Exchange exchange, ReplaceKmsIdentityRequest request, CancellationToken cancel) =>
        request.PublicKey.Length != InstanceKey.Size
            ? KmsServers.WrongKeyLength
            : await exchange.Module.KmsRotation.ReplaceIdentityAsync(exchange.Caller, new(request.PublicKey.Span), cancel);
}
