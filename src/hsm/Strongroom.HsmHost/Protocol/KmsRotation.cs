using Strongroom.Hsm.Identifiers;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions that replace the KMS's metadata key and the identities of its servers.</summary>
internal static class KmsRotation
{
    public static async ValueTask<Outcome<RotateKmsKeyReply>> BeginAsync(Exchange exchange, RotateKmsKeyRequest request, CancellationToken cancel) =>
        request.PublicKey.Length != InstanceKey.Size
            ? KmsServers.KeyLength
            : (await exchange.Module.KmsRotation.BeginAsync(exchange.Caller, request.Name, new(request.PublicKey.Span), cancel)).With(new RotateKmsKeyReply());

    public static async ValueTask<Outcome<ScheduleKmsRotationReply>> ScheduleAsync(
        Exchange exchange,
        ScheduleKmsRotationRequest request,
        CancellationToken cancel
    ) => (await exchange.Module.KmsRotation.ScheduleAsync(exchange.Caller, request.Days, cancel)).With(new ScheduleKmsRotationReply());

    public static Outcome<GetKmsRotationReply> Get(Exchange exchange, GetKmsRotationRequest request) =>
        exchange
            .Module.KmsRotation.Read(exchange.Caller)
            .Then<GetKmsRotationReply>(rotation => new GetKmsRotationReply(rotation.Wanted, rotation.Reached, (ulong)rotation.Days));

    public static async ValueTask<Outcome<FollowKmsRotationReply>> FollowAsync(Exchange exchange, FollowKmsRotationRequest request, CancellationToken cancel) =>
        (await exchange.Module.KmsRotation.FollowAsync(exchange.Caller, request.Reached, cancel)).Then<FollowKmsRotationReply>(
            orders => new FollowKmsRotationReply(orders.Epoch, orders.Reached, orders.Oldest, orders.NextKey?.ToArray(), orders.IsDue)
        );

    public static Outcome<GetMetadataKeysReply> GetKeys(Exchange exchange, GetMetadataKeysRequest request) =>
        exchange.Module.KeyTokens.GetMetadataKeys(exchange.Caller, request.Newest, exchange.Scratch).With(new GetMetadataKeysReply(exchange.Scratch.Written));

    public static async ValueTask<Outcome<ReplaceKmsIdentityReply>> ReplaceIdentityAsync(
        Exchange exchange,
        ReplaceKmsIdentityRequest request,
        CancellationToken cancel
    ) =>
        request.PublicKey.Length != InstanceKey.Size
            ? KmsServers.KeyLength
            : (await exchange.Module.KmsRotation.ReplaceIdentityAsync(exchange.Caller, new(request.PublicKey.Span), cancel)).With(
                new ReplaceKmsIdentityReply()
            );
}
