namespace Strongroom.HsmHost.Protocol;

/// <summary>Decides which refusals send the client to another HSM.</summary>
internal static class Redirection
{
    public static readonly Cause Behind = new((Rv)Status.Behind, "this HSM is behind what the client has seen");

    private static readonly Cause WithoutStore = new((Rv)Status.Behind, "this HSM's store does not answer; nothing was changed");

    /// <summary>Returns the refusal as the client gets it. The store can fail at any point of a request, and another HSM may still reach it.</summary>
    /// <param name="version">The client's version of the protocol. Version 1 has only the return values of PKCS#11.</param>
    public static Cause Apply(Cause cause, Function function, ulong version, bool hasOtherHsms) =>
        version <= 1 ? (cause.Rv == Behind.Rv ? cause with { Rv = Rv.FunctionFailed } : cause)
        : cause == Refusals.StoreBusy && hasOtherHsms && ProtocolRepeats.MayRepeat(function) ? WithoutStore
        : cause;
}
