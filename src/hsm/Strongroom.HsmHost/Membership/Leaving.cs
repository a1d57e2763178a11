using Strongroom.Hsm;
using Strongroom.Hsm.Membership;

namespace Strongroom.HsmHost.Membership;

/// <summary>The check that an HSM makes before it destroys its keys: another HSM has the keys, stays in the cluster, and answers now.</summary>
internal sealed class Leaving(string hsm, HardwareIdentity identity, ClusterIdentity cluster, Module module)
{
    /// <summary>Marks this HSM as leaving, and checks that a remaining HSM answers and has its last commit.</summary>
    /// <returns>A refusal if this HSM must stay to keep the cluster's keys. The mark is then removed again.</returns>
    public async Task<Outcome> BeginAsync(CancellationToken cancel)
    {
        var remaining = await module.Membership.LeaveAsync(cancel);
        if (!remaining.IsOk)
        {
            return remaining.Cause;
        }

        // An HSM on a busy machine may not answer in time, so ask again before refusing.
        if (await AnyHasLastCommitAsync(remaining.Value, cancel) || await AnyHasLastCommitAsync(remaining.Value, cancel))
        {
            return Outcome.Ok;
        }

        var undone = await module.Membership.StayAsync(cancel);
        return undone.IsOk ? Refusals.NoHsmAnswers : undone;
    }

    private async Task<bool> AnyHasLastCommitAsync(IReadOnlyList<Member> staying, CancellationToken cancel)
    {
        if (module.Membership.Certificate is not { Certificate.Length: > 0 } certificate)
        {
            return false;
        }

        var question = new HeadQuestion(hsm, identity, cluster);
        var answers = await Task.WhenAll(staying.Select(member => question.AskAsync(member, certificate, module.NewestId, cancel)));
        return answers.Any(answer => answer is { LacksOther: false }); // That member has this HSM's last commit.
    }
}
