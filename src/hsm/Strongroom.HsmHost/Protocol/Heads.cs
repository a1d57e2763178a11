namespace Strongroom.HsmHost.Protocol;

/// <summary>The function with which the HSMs of a cluster compare what they have read from the store.</summary>
internal static class Heads
{
    public static async ValueTask<Outcome<CompareHeadsReply>> CompareAsync(Exchange exchange, CompareHeadsRequest request, CancellationToken cancel)
    {
        _ = exchange.Caller;
        try
        {
            return new CompareHeadsReply(await exchange.Peer.Hsm.Heads.AnswerAsync(request.Head, cancel));
        }
        catch (IdentityException e)
        {
            return new Cause(Rv.ArgumentsBad, e.Message);
        }
    }
}
