using Strongroom.Hsm;
using Strongroom.Hsm.Membership;

namespace Strongroom.HsmHost.Membership;

/// <summary>The check that an HSM makes before it destroys its keys: another HSM has the keys, stays in the cluster, and answers now.</summary>
internal sealed class Leaving(string hsm, HardwareIdentity identity, ClusterIdentity cluster, Module module)
{
    /// <summary>Begins to leave. From now on, no other HSM relies on this one.</summary>
    /// <returns>A refusal if this HSM must stay. Then the others rely on it as before.</returns>
    public async Task<Outcome> BeginAsync(CancellationToken cancel)
    {
        var staying = await module.Membership.LeaveAsync(cancel);
        if (!staying.IsOk)
        {
            return staying.Cause;
        }

        // An HSM on a busy machine may not answer in time, so ask again before refusing.
        if (await AnyAnswersAsync(staying.Value, cancel) || await AnyAnswersAsync(staying.Value, cancel))
        {
            return Outcome.Ok;
        }

        var stayed = await module.Membership.StayAsync(cancel);
        return stayed.IsOk ? Refusals.NoHsmAnswers : stayed;
    }

    private async Task<bool> AnyAnswersAsync(IReadOnlyList<Member> staying, CancellationToken cancel)
    {
        if (module.Membership.Certificate is not { Certificate.Length: > 0 } certificate)
        {
            return false;
        }

        var question = new HeadQuestion(hsm, identity, cluster);
        var answers = await Task.WhenAll(staying.Select(member => question.AskAsync(member, certificate, module.NewestId, cancel)));
        return answers.Any(answer => answer is { LacksOther: false });
    }
}
