using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KeyLifecycle;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions that share keys, and that show who may use a key and when it was used.</summary>
internal static class Sharing
{
    public static ValueTask<Outcome> ShareAsync(Exchange exchange, ShareKeyRequest request, CancellationToken cancel) =>
        exchange.Module.Keys.ShareAsync(exchange.Caller, new ObjectHandle(request.Key), request.User, cancel);

    public static ValueTask<Outcome> UnshareAsync(Exchange exchange, UnshareKeyRequest request, CancellationToken cancel) =>
        exchange.Module.Keys.UnshareAsync(exchange.Caller, new ObjectHandle(request.Key), request.User, cancel);

    public static Outcome<GetKeyInfoReply> GetInfo(Exchange exchange, GetKeyInfoRequest request) =>
        exchange
            .Module.Keys.GetInfo(exchange.Caller, new ObjectHandle(request.Key))
            .Map(key => new GetKeyInfoReply(
                key.Owner,
                [.. key.SharedWith.Select(name => new WireKeyUser(name))],
                (ulong)key.ManageQuorum,
                (ulong)key.UseQuorum
            ));

    public static Outcome<GetKeyTimesReply> GetTimes(Exchange exchange, GetKeyTimesRequest request) =>
        exchange
            .Module.Keys.GetInfo(exchange.Caller, new ObjectHandle(request.Key))
            .Map(key => new GetKeyTimesReply((ulong)Math.Max(0, key.Created.ToUnixTimeSeconds()), (ulong?)key.UnusedFor?.TotalSeconds));

    public static KeyTerms ToKeyTerms(WireKeyUser[]? shareWith, ulong? manageQuorum, ulong? useQuorum)
    {
        var userNames = (shareWith ?? []).Select(user => user.Name);
        return new([.. userNames], ToInt(manageQuorum), ToInt(useQuorum));

        static int ToInt(ulong? quorum) => (int)Math.Min(quorum ?? 0, int.MaxValue);
    }
}
