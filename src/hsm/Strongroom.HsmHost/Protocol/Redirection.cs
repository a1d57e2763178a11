using System.Collections.Concurrent;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Sessions;

namespace Strongroom.HsmHost.Protocol;

/// <summary>
/// Decides which refusals send the client to another HSM. Clients ask another HSM after the answer "behind", and keep asking
/// until their time is over. So a lack of space is answered in this way only while another HSM may have space.
/// </summary>
/// <param name="mayOthersLog">Returns whether the audit log of another HSM may have space. It must not block.</param>
internal sealed class Redirection(Func<bool> hasOtherHsms, Func<bool> mayOthersLog)
{
    // Clients leave their home after its second answer "behind".
    private const int MaxRedirections = 2;
    private const int MaxCountedRequests = 10_000;

    public static readonly Cause Behind = new(
        (Rv)Status.Behind,
        "this HSM can't read the newest changes. Its store is slow, or lacks a majority of the machines. Run `strongroom status`"
    );

    private static readonly Cause WithoutStore = new((Rv)Status.Behind, "this HSM's store does not answer; nothing was changed");

    // Limits of one HSM that the others don't report. A full store is not among them, because all HSMs share it.
    private static readonly Cause[] OwnLimits = [KeyRefusals.ArenaFull, Refusals.TooManyQuorumTokens, Refusals.StateDiskFull];

    private readonly ConcurrentDictionary<(InstanceKey, ulong Request), int> _redirections = new();

    /// <summary>Returns the refusal as the client gets it. <c>Behind.Rv</c> makes the client try another HSM.</summary>
    /// <param name="request">The request's id, which stays the same when the client repeats it.</param>
    public Cause Apply(Cause cause, Function function, CallingInstance? caller = null, ulong request = 0)
    {
        if (!hasOtherHsms())
        {
            return cause;
        }

        // The store can fail at any point of a request, and another HSM may still reach it.
        if (cause == Refusals.StoreBusy && ProtocolRepeats.MayRepeat(function))
        {
            return WithoutStore;
        }

        // The HSM checks its log before a request has any effect, so each function can be repeated.
        if (cause == Refusals.AuditFull && mayOthersLog())
        {
            return cause with { Rv = Behind.Rv };
        }

        // At a limit of this HSM, redirect only a client that would lose no session keys or operations by leaving.
        var continuesOperation = function is Function.Update or Function.Finish;
        if (OwnLimits.Contains(cause) && !continuesOperation && caller is { HasStateToLose: false })
        {
            return CountRedirection(caller, request) <= MaxRedirections ? cause with { Rv = Behind.Rv } : cause;
        }

        return cause;
    }

    /// <summary>Returns a refusal that sends a client's Echo to another HSM, for use when the log is full.</summary>
    /// <returns>Null if no other HSM has space in its log.</returns>
    public Cause? RedirectEcho()
    {
        var answer = Apply(Refusals.AuditFull, Function.Echo);
        return answer.Rv == Behind.Rv ? answer : null;
    }

    private int CountRedirection(CallingInstance caller, ulong request)
    {
        if (_redirections.Count >= MaxCountedRequests)
        {
            _redirections.Clear();
        }

        return _redirections.AddOrUpdate((caller.Instance, request), 1, (_, count) => count + 1);
    }
}
