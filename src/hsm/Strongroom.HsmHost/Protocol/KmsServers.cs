using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KmsState;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions that manage which KMS servers can use key tokens on this cluster.</summary>
internal static class KmsServers
{
    private const int MaxEpochs = 128;
    private const int MaxNames = 1024;
    public static readonly Cause KeyLength = new(Rv.ArgumentsBad, "a KMS server's public key has 32 bytes");

    public static async ValueTask<Outcome<EnrolKmsServerReply>> EnrolAsync(Exchange exchange, EnrolKmsServerRequest request, CancellationToken cancel) =>
        request.PublicKey.Length != InstanceKey.Size
            ? KeyLength
            : (
                await exchange.Module.KmsServers.EnrolAsync(
                    exchange.Caller,
                    new EnrolledKmsServer(request.Name, new InstanceKey(request.PublicKey.Span)),
                    cancel
                )
            ).With(new EnrolKmsServerReply());

    public static async ValueTask<Outcome<WithdrawKmsServerReply>> WithdrawAsync(
        Exchange exchange,
        WithdrawKmsServerRequest request,
        CancellationToken cancel
    ) => (await exchange.Module.KmsServers.WithdrawAsync(exchange.Caller, request.Name, cancel)).With(new WithdrawKmsServerReply());

    public static Outcome<ListKmsServersReply> List(Exchange exchange, ListKmsServersRequest request)
    {
        var servers = exchange.Module.KmsServers.List(exchange.Caller);
        return servers.IsOk
            ? new ListKmsServersReply([.. servers.Value.Select(server => new WireKmsServer(server.Name, server.Key.ToArray()))])
            : servers.Cause;
    }

    public static Outcome<ListTokenEpochsReply> ListEpochs(Exchange exchange, ListTokenEpochsRequest request) =>
        exchange
            .Module.KmsServers.ListEpochs(exchange.Caller)
            .Then(epochs =>
                (Outcome<ListTokenEpochsReply>)
                    new ListTokenEpochsReply([
                        .. epochs
                            .TakeLast(MaxEpochs)
                            .Select(epoch => new WireTokenEpoch(epoch.Number, Seconds(epoch.Begun), Seconds(epoch.Ends), Names(epoch.WaitsFor))),
                    ])
            );

    private static ulong Seconds(DateTimeOffset? time) => (ulong)(time?.ToUnixTimeSeconds() ?? 0);

    private static string Names(IReadOnlyList<string> names)
    {
        var all = string.Join(", ", names);
        return all.Length > MaxNames ? all[..MaxNames] : all;
    }

    public static async ValueTask<Outcome<PermitRightsReply>> PermitRightsAsync(Exchange exchange, PermitRightsRequest request, CancellationToken cancel) =>
        (await exchange.Module.Rights.PermitAsync(exchange.Caller, request.Act, cancel)).Then<PermitRightsReply>(isRequired => new PermitRightsReply(
            isRequired
        ));
}
