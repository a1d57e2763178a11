namespace Strongroom.Hsm.Sessions;

/// <summary>A request in <see cref="KeptReplies"/>, whose lock guards it.</summary>
public sealed class KeptReply
{
    internal KeptReply(KeptReplies owner, ulong request, ulong function, ReplyKind kind)
    {
        Owner = owner;
        Request = request;
        Function = function;
        Kind = kind;
    }

    public KeptReplies Owner { get; }

    public ReplyKind Kind { get; }

    internal ulong Request { get; }

    internal ulong Function { get; }

    internal bool IsSecret => Kind != ReplyKind.Change;

    internal bool IsRunning => Length == 0;

    /// <summary>False if the reply tells the client to try again.</summary>
    internal bool IsFinal { get; set; } = true;

    /// <summary>Pinned if the reply is secret, so that the garbage collector leaves no copy.</summary>
    internal byte[] Buffer { get; set; } = [];

    internal int Length { get; set; }

    /// <summary>The bytes that count towards <see cref="SessionLimits.KeptOutput"/>.</summary>
    internal int Charged { get; set; }

    internal int Sweeps { get; set; }

    /// <summary>Exists only if a repetition waits for the request.</summary>
    internal TaskCompletionSource? Ended { get; set; }
}
