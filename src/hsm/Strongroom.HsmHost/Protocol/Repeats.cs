using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Sessions;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Answers a repeated request with the reply to its first attempt, so that it takes effect once.</summary>
internal static partial class Repeats
{
    /// <summary>Registers a request's first attempt. Then execute it and call <see cref="End"/>.</summary>
    /// <returns>False if the client has sent this request before.</returns>
    public static bool TryBegin(Exchange exchange, Keeping keeping) =>
        FindKeptReplies(exchange, keeping) is not { } replies || TryBegin(exchange, replies, keeping.Kind);

    /// <summary>Registers a request. If the client has sent it before, repeats the earlier reply instead.</summary>
    /// <returns>True if the caller must execute the request.</returns>
    public static async ValueTask<bool> BeginAsync(Exchange exchange, Keeping keeping, CancellationToken cancel)
    {
        var replies = FindKeptReplies(exchange, keeping);

        // TryBegin fails if there is an earlier attempt. If that one ends without a final reply, the loop tries again.
        while (replies is not null && !TryBegin(exchange, replies, keeping.Kind))
        {
            if (await replies.TryReplayAsync(exchange.Head.Id, (ulong)exchange.Head.Function, exchange.Output, cancel))
            {
                // The events of the first attempt may not be on disk yet.
                await exchange.Module.Audit.SettleAsync(exchange.Caller);
                return false;
            }

            if (replies.IsOutdatedPart(exchange.Head.Id, keeping.Kind))
            {
                exchange.Refuse(Refusals.PartForgotten);
                return false;
            }
        }

        return true;
    }

    /// <summary>Keeps the reply that was written since <see cref="BeginAsync"/>. It must also be called if the request got no reply.</summary>
    public static void End(Exchange exchange)
    {
        if (exchange.Kept is not { } kept)
        {
            return;
        }

        exchange.Kept = null;
        var frame = exchange.Written[kept.Start..];
        var rv = frame.IsEmpty ? Rv.GeneralError : (Rv)exchange.Reader.Reply(frame[Frames.PrefixSize..]).Rv;
        var isRefusedLogin = kept.Reply.Kind == ReplyKind.Login && rv != Rv.Ok;

        // These two answers are not final: by the next attempt, the store may work again or know the result.
        var isFinal = rv != Redirection.Behind.Rv && rv != Rv.DeviceError;
        var frameToKeep = isRefusedLogin ? ReadOnlySpan<byte>.Empty : frame.Span;
        kept.Reply.Owner.End(kept.Reply, frameToKeep, isFinal);
    }

    public static async ValueTask<Outcome<GetLostReplyReply>> GetLostReplyAsync(Exchange exchange, GetLostReplyRequest request, CancellationToken cancel)
    {
        var replies = exchange.Module.Sessions.RepliesOf(exchange.Caller, session: null)!;
        var isKnown = await replies.TryReplayAsync(request.Request, function: null, exchange.Scratch, cancel);
        return new GetLostReplyReply(isKnown ? exchange.Scratch.Written[Frames.PrefixSize..] : default);
    }

    // Returns the kept replies of the session or instance. Null if a repetition of this request can't be recognised.
    private static KeptReplies? FindKeptReplies(Exchange exchange, Keeping keeping)
    {
        // Nobody waits for the reply to a request with the id 0.
        if (exchange.Head.Id == 0)
        {
            return null;
        }

        return exchange.Module.Sessions.RepliesOf(exchange.Caller, keeping.Session is { } id ? new SessionId(id) : null);
    }

    private static bool TryBegin(Exchange exchange, KeptReplies replies, ReplyKind kind)
    {
        var reply = replies.TryBegin(exchange.Head.Id, (ulong)exchange.Head.Function, kind);
        exchange.Kept = reply is null ? null : (reply, exchange.Written.Length);
        return reply is not null;
    }
}
