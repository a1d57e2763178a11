using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Membership;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.KmsKeys;

/// <summary>
/// Distributes the domain keys to every HSM. An HSM that lacks some writes a new public key into its record, and keeps the private key only
/// in memory. Another HSM writes the domain keys beside it, encrypted for that public key. So nobody can decrypt them later, even with a
/// copy of the store and all files of an HSM.
/// </summary>
internal sealed class TokenKeyExchange(string cluster, string hsm, ClusterView state, KeyTokenKeys keys, Committer committer) : IDisposable
{
    private readonly HeldEpochs _held = new(state.Kms, keys);
    private EvpKey? _requestKey;

    public IEnumerable<string> ListMembersLacking(ulong epoch) =>
        state.Membership.Members.Keys.Where(member => !state.Kms.HasKey(member, epoch)).Order(StringComparer.Ordinal);

    /// <summary>Whether this HSM's record says that it has stored the key of an epoch.</summary>
    public bool HasConfirmed(ulong epoch) => !ListMembersLacking(epoch).Contains(hsm);

    /// <summary>Asks other HSMs for missing domain keys, reads their answer, or reports which keys it has.</summary>
    /// <returns>Whether a step was taken.</returns>
    public async ValueTask<bool> RequestOrReportAsync(CancellationToken cancel)
    {
        KeyHolder stored = state.Kms.Holders.GetValueOrDefault(hsm) ?? new(hsm, Newest: 0, Asks: default, Answer: default);
        // If keys are missing and the store already has this HSM's current request, look for the answer.
        if (!_held.HasNewest && _requestKey is { } requestKey && stored.Asks.Span.SequenceEqual(requestKey.ReadPoint()))
        {
            return TakeAnswer(requestKey, stored.Answer);
        }

        KeyHolder wanted;
        if (_held.HasNewest)
        {
            ForgetRequestKey();
            wanted = new KeyHolder(hsm, state.Kms.NewestEpoch, Asks: default, Answer: default);
        }
        else
        {
            _requestKey ??= EvpKey.GenerateEc(EcCurve.P384);
            wanted = new KeyHolder(hsm, _held.Newest, Asks: _requestKey.ReadPoint(), Answer: default);
        }

        return !IsSame(stored, wanted) && await CommitIfDueAsync(wanted, isDue: _ => true, cancel);
    }

    /// <summary>Sends the domain keys to one HSM that has asked for them. Returns whether it did.</summary>
    public async ValueTask<bool> AnswerAsync(CancellationToken cancel)
    {
        if (!_held.HasNewest || state.Kms.Holders.Values.FirstOrDefault(WaitsForAnswer) is not { } requester)
        {
            return false;
        }

        using SecretBuffer? domainKeys = keys.ReadFile();
        if (domainKeys is null)
        {
            return false;
        }

        KeyHolder answered = requester with { Answer = KeyEnvelope.Seal(requester.Asks.Span, Purpose(requester.Hsm), domainKeys.Span) };
        return await CommitIfDueAsync(answered, IsStillAsking, cancel);

        bool IsStillAsking(KeyHolder? current) => current is { Answer.IsEmpty: true } && current.Asks.Span.SequenceEqual(requester.Asks.Span);

        bool WaitsForAnswer(KeyHolder other) =>
            other is { Asks.IsEmpty: false, Answer.IsEmpty: true } && other.Hsm != hsm && state.Membership.Members.ContainsKey(other.Hsm);
    }

    public void Dispose() => ForgetRequestKey();

    private static bool IsSame(KeyHolder one, KeyHolder other) =>
        one.Newest == other.Newest && one.Asks.Span.SequenceEqual(other.Asks.Span) && one.Answer.Span.SequenceEqual(other.Answer.Span);

    private string Purpose(string receiver) => $"kms epochs of {cluster} for {receiver}";

    // Stores the domain keys from another HSM's answer. Returns false if there is no answer yet.
    private bool TakeAnswer(EvpKey requestKey, ReadOnlyMemory<byte> answer)
    {
        if (answer.IsEmpty)
        {
            return false;
        }

        // The request key is used only once. If keys are still missing after this, the next step asks again.
        using (SecretBuffer? sent = KeyEnvelope.TryOpen(requestKey, Purpose(hsm), answer.Span))
        {
            if (sent is not null)
            {
                keys.SaveToFile(sent.Span);
            }
        }

        ForgetRequestKey();
        return true;
    }

    private void ForgetRequestKey()
    {
        _requestKey?.Dispose();
        _requestKey = null;
    }

    private async ValueTask<bool> CommitIfDueAsync(KeyHolder holder, Func<KeyHolder?, bool> isDue, CancellationToken cancel)
    {
        string path = KmsRecords.PathOfHolder(holder.Hsm);
        bool wasDue = false;
        Outcome done = await committer.TryAsync(
            view =>
            {
                bool exists = view.Version(path) is not null; // also makes the commit depend on the record
                KeyHolder? current = exists ? state.Kms.Holders.GetValueOrDefault(holder.Hsm) : null;
                wasDue = isDue(current);
                return wasDue ? Proposal.Write(Outcome.Ok, Change.Put(path, KmsRecords.Write(holder))) : Proposal.Refuse(Outcome.Ok);
            },
            cancel
        );
        return done.IsOk && wasDue;
    }
}
