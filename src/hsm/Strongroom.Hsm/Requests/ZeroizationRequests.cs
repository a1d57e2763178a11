using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Sessions;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Requests;

/// <summary>Decides whether an admin may zeroize this HSM. The HSM's process then destroys the keys.</summary>
public sealed class ZeroizationRequests
{
    private readonly ModuleOptions _options;
    private readonly Committer _committer;
    private readonly Journal _journal;
    private readonly QuorumGate _gate;
    private readonly MembershipRequests _membership;

    internal ZeroizationRequests(ModuleOptions options, Committer committer, Journal journal, QuorumGate gate, MembershipRequests membership)
    {
        _options = options;
        _committer = committer;
        _journal = journal;
        _gate = gate;
        _membership = membership;
    }

    /// <summary>Checks the caller's role and approvals, zeroizes the HSM if another HSM keeps the cluster's keys, and logs the result.</summary>
    /// <param name="hsm">The id of this HSM, to confirm it.</param>
    /// <param name="zeroize">Runs only for a permitted caller. It must call <see cref="ConfirmAsync"/> before it destroys anything.</param>
    public async ValueTask<Outcome<T>> RunAsync<T>(CallingInstance caller, string hsm, Func<Mandate, Task<Outcome<T>>> zeroize)
    {
        AuditSubject who = caller.Subject;
        Outcome<T> done = await _gate.RunAsync<T>(
            caller,
            Permission.ZeroizeHsm,
            async mandate => hsm == _options.Hsm ? await zeroize(mandate) : Refusals.AnotherHsm,
            operationText: hsm == _options.Hsm ? $"destroy the keys of {hsm}" : null
        );
        if (!done.IsOk)
        {
            LogResult(caller, who, done.WithoutValue());
        }

        return done;
    }

    /// <summary>Decides whether to zeroize. After OK, the event is durable and the caller must destroy the keys.</summary>
    /// <param name="mandate">The permission from <see cref="RunAsync"/>.</param>
    /// <param name="leaveResult">OK if another HSM has the keys, and no HSM relies on this one any more.</param>
    public async ValueTask<Outcome> ConfirmAsync(CallingInstance caller, Mandate mandate, Outcome leaveResult)
    {
        if (!leaveResult.IsOk)
        {
            bool isLast = leaveResult.Cause == Refusals.LastHsm || leaveResult.Cause == Refusals.LastHolder || leaveResult.Cause == Refusals.NoHsmAnswers;
            return isLast ? Refusals.LastHsmNotZeroized : leaveResult;
        }

        // The admin or an approver may have been deleted while the other HSMs were asked. So one transaction checks everything again.
        AuditSubject who = caller.Subject;
        Outcome done = (await _committer.TryCatchUpAsync(CancellationToken.None)).Cause
            ?? await _committer.TryAsync(mandate, RefuseIfLast, CancellationToken.None);
        if (!done.IsOk)
        {
            _ = await _membership.StayAsync(CancellationToken.None);
            return done;
        }

        LogResult(caller, who, done);
        await _journal.SettleAsync(caller);
        return done;
    }

    // Refuses if no other HSM would keep the keys. Success also uses Proposal.Refuse, because nothing is written.
    private Proposal<Outcome> RefuseIfLast(ISealedView view) =>
        _membership.RefuseLeaving(view, _options.Hsm) is null ? Proposal.Refuse(Outcome.Ok) : Proposal.Refuse<Outcome>(Refusals.LastHsmNotZeroized);

    private void LogResult(CallingInstance caller, AuditSubject who, Outcome done) =>
        _journal.LogManagement(caller, Events.EraseHsm.Of(who, done.Rv, $"request to zeroize {_options.Hsm}"));
}
