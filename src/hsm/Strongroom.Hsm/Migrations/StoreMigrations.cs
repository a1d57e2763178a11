using Strongroom.Hsm.KmsKeys;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Membership;
using Strongroom.Store;
using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.Migrations;

/// <summary>
/// Raises a store to the forms of 0.11.0, after it was opened and before the HSM serves. Each step can be interrupted and repeated, also by
/// several HSMs at once. No step waits for stopped, sealed or lost members. A step to a later format must first find that format in
/// <see cref="MembershipView.WrittenForm"/>, which rises only when every member can read it.
/// </summary>
internal sealed class StoreMigrations(ClusterView state, Committer committer, ClusterKeys keys, ITokenKeyFile tokenKeys)
{
    // The format comes first, because it locks out the programs that can't read what follows.
    private Step[] Steps =>
        [
            new(1, "raise the record format to 11", RaiseFormAsync),
            new(2, "copy the KMS's domain keys from the store to this HSM", _ => Task.FromResult(CopyDomainKeys())),
        ];

    /// <summary>Makes sure that the steps stop no running HSM. An HSM of a version before 0.11.0 that starts later refuses the store.</summary>
    /// <exception cref="OldHsmException">Such an HSM is running.</exception>
    public async Task RequireNoOldHsmAsync(
        string ownHsm,
        Func<Member, ClusterCertificate, CancellationToken, Task<bool>> runsOldProgram,
        CancellationToken cancel
    )
    {
        if (state.Membership.WrittenForm >= FormRecord.Baseline || state.Membership.Certificate is not { } certificate)
        {
            return;
        }

        // A member's record shows the program of its last start. It may have been upgraded since, so ask the member.
        Member[] suspects = [.. state.Membership.Members.Values.Where(member => member.Hsm != ownHsm && member.RecordForm < FormRecord.Baseline)];
        bool[] areOld = await Task.WhenAll(suspects.Select(member => runsOldProgram(member, certificate, cancel)));
        if (suspects.Where((_, index) => areOld[index]).MinBy(member => member.Hsm, StringComparer.Ordinal) is { } old)
        {
            throw new OldHsmException(old);
        }
    }

    /// <exception cref="StoreException">The store can't be written. The HSM must not serve.</exception>
    public async Task RunAsync(Action<string> notice, CancellationToken cancel)
    {
        foreach (Step step in Steps)
        {
            if (await step.RunAsync(cancel))
            {
                notice($"migration {step.Number} of the store is done: {step.Purpose}");
            }
        }
    }

    private async Task<bool> RaiseFormAsync(CancellationToken cancel)
    {
        if (IsRaised())
        {
            return false;
        }

        CommitResult<bool> raised = await committer.CommitAsync(
            _ => IsRaised() ? Proposal.Refuse(false) : Proposal.Write(true, FormRecord.Put(FormRecord.Baseline)),
            cancel
        );
        return raised.Status == ChangeStatus.Unknown ? throw new StoreAwayException("The store did not confirm its new record format") : raised.Value;

        bool IsRaised() => state.Membership.WrittenForm >= FormRecord.Baseline;
    }

    // Before format 4, the domain keys were in the store. They stay there until every HSM has its copy. Then TokenEpochs removes them.
    private bool CopyDomainKeys()
    {
        if (state.Kms.NewestInStore == 0)
        {
            return false;
        }

        using var secrets = new KeyTokenSecrets(state.Kms, keys, tokenKeys);
        KmsSecret[] missing = [.. state.Kms.Secrets.Values.Where(secret => secret.Epoch > 0 && !secrets.Epochs.Has(secret.Epoch))];
        foreach (KmsSecret secret in missing.OrderBy(secret => secret.Epoch))
        {
            using SecretBuffer key = secrets.Open(secret);
            secrets.Epochs.SaveToFile(secret.Epoch, key.Span);
        }

        return missing is not [];
    }

    /// <param name="RunAsync">Returns whether there was something to do.</param>
    private sealed record Step(int Number, string Purpose, Func<CancellationToken, Task<bool>> RunAsync);
}
