namespace Strongroom.HsmHost.Protocol;

/// <summary>The function with which an admin zeroizes this HSM.</summary>
internal static class Zeroizing
{
    public static ValueTask<Outcome<ZeroizeAsAdminReply>> RunAsync(Exchange exchange, ZeroizeAsAdminRequest request, CancellationToken cancel) =>
        exchange.Module.Zeroization.RunAsync(exchange.Caller, request.Hsm, mandate => exchange.Peer.Hsm.Zeroize(exchange.Caller, mandate, cancel));
}
