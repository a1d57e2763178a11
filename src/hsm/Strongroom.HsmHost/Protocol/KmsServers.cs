using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KmsState;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions that manage which KMS servers can use key tokens on this cluster.</summary>
internal static class KmsServers
{
    private const int MaxEpochs = 128;
    private const int MaxNamesLength = 1024;
    public static readonly Cause WrongKeyLength = new(Rv.ArgumentsBad, "a KMS server's public key has 32 bytes");

    public static async ValueTask<Outcome> EnrolAsync(Exchange exchange, EnrolKmsServerRequest request, CancellationToken cancel)
    {
        if (request.PublicKey.Length != InstanceKey.Size)
        {
            return WrongKeyLength;
        }

        var server = new EnrolledKmsServer(request.Name, new InstanceKey(request.PublicKey.Span));
        return await exchange.Module.KmsServers.EnrolAsync(exchange.Caller, server, cancel);
    }

    public static ValueTask<Outcome> WithdrawAsync(Exchange exchange, WithdrawKmsServerRequest request, CancellationToken cancel) =>
        exchange.Module.KmsServers.WithdrawAsync(exchange.Caller, request.Name, cancel);

    public static Outcome<ListKmsServersReply> List(Exchange exchange, ListKmsServersRequest request) =>
        exchange
            .Module.KmsServers.List(exchange.Caller)
            .Map(servers => new ListKmsServersReply([.. servers.Select(server => new WireKmsServer(server.Name, server.Key.ToArray()))]));

    public static Outcome<ListTokenEpochsReply> ListEpochs(Exchange exchange, ListTokenEpochsRequest request)
    {
        var epochs = exchange.Module.KmsServers.ListEpochs(exchange.Caller);
        if (!epochs.IsOk)
        {
            return epochs.Cause;
        }

        var newest = epochs.Value.TakeLast(MaxEpochs);
        return new ListTokenEpochsReply([
            .. newest.Select(epoch => new WireTokenEpoch(epoch.Number, ToUnixSeconds(epoch.Begun), ToUnixSeconds(epoch.Ends), JoinNames(epoch.WaitsFor))),
        ]);
    }

    private static ulong ToUnixSeconds(DateTimeOffset? time) => (ulong)(time?.ToUnixTimeSeconds() ?? 0);

    private static string JoinNames(IReadOnlyList<string> names) => ProtocolText.Cut(string.Join(", ", names), MaxNamesLength);

    public static async ValueTask<Outcome<PermitRightsReply>> PermitRightsAsync(Exchange exchange, PermitRightsRequest request, CancellationToken cancel) =>
        (await exchange.Module.Rights.PermitAsync(exchange.Caller, request.Act, cancel)).Map(isRequired => new PermitRightsReply(isRequired));
}
