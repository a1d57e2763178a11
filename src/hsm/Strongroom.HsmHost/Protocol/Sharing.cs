using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KeyLifecycle;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions that share keys, and that show who may use a key and when it was used.</summary>
internal static class Sharing
{
    public static async ValueTask<Outcome<ShareKeyReply>> ShareAsync(Exchange exchange, ShareKeyRequest request, CancellationToken cancel) =>
        (await exchange.Module.Keys.ShareAsync(exchange.Caller, new ObjectHandle(request.Key), request.User, cancel)).With(new ShareKeyReply());

    public static async ValueTask<Outcome<UnshareKeyReply>> UnshareAsync(Exchange exchange, UnshareKeyRequest request, CancellationToken cancel) =>
        (await exchange.Module.Keys.UnshareAsync(exchange.Caller, new ObjectHandle(request.Key), request.User, cancel)).With(new UnshareKeyReply());

    public static Outcome<GetKeyInfoReply> GetInfo(Exchange exchange, GetKeyInfoRequest request)
    {
        var info = exchange.Module.Keys.GetInfo(exchange.Caller, new ObjectHandle(request.Key));
        return info.IsOk
            ? new GetKeyInfoReply(
                info.Value.Owner,
                [.. info.Value.SharedWith.Select(name => new WireKeyUser(name))],
                (ulong)info.Value.ManageQuorum,
                (ulong)info.Value.UseQuorum
            )
            : info.Cause;
    }

    public static Outcome<GetKeyTimesReply> GetTimes(Exchange exchange, GetKeyTimesRequest request)
    {
        var info = exchange.Module.Keys.GetInfo(exchange.Caller, new ObjectHandle(request.Key));
        return info.IsOk
            ? new GetKeyTimesReply((ulong)Math.Max(0, info.Value.Created.ToUnixTimeSeconds()), (ulong?)info.Value.UnusedFor?.TotalSeconds)
            : info.Cause;
    }

    /// <summary>Converts the options for sharing and approvals of a new key.</summary>
    public static KeyTerms Terms(WireKeyUser[]? shareWith, ulong? manageQuorum, ulong? useQuorum) =>
        new([.. (shareWith ?? []).Select(user => user.Name)], (int)Math.Min(manageQuorum ?? 0, int.MaxValue), (int)Math.Min(useQuorum ?? 0, int.MaxValue));
}
