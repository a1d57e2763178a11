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
    private EvpKey? _question;

    /// <summary>Returns the members that lack the key of an epoch.</summary>
    public IEnumerable<string> Lacking(ulong epoch) =>
        state.Membership.Members.Keys.Where(member => !(state.Kms.Holders.GetValueOrDefault(member)?.Newest >= epoch)).Order(StringComparer.Ordinal);

    /// <summary>Whether this HSM's record says that it has stored the key of an epoch.</summary>
    public bool HasConfirmed(ulong epoch) => !Lacking(epoch).Contains(hsm);

    /// <summary>Takes the next step to get all keys, and updates this HSM's record for the others.</summary>
    /// <returns>Whether a step was taken.</returns>
    public async ValueTask<bool> FollowAsync(CancellationToken cancel)
    {
        KeyHolder own = state.Kms.Holders.GetValueOrDefault(hsm) ?? new KeyHolder(hsm, 0, default, default);
        if (!_held.HasNewest && _question is { } question && own.Asks.Span.SequenceEqual(question.ReadPoint()))
        {
            return Take(question, own.Answer);
        }

        KeyHolder wanted;
        if (_held.HasNewest)
        {
            Forget();
            wanted = new KeyHolder(hsm, state.Kms.NewestEpoch, default, default);
        }
        else
        {
            _question ??= EvpKey.GenerateEc(EcCurve.P384);
            wanted = new KeyHolder(hsm, _held.Newest, _question.ReadPoint(), default);
        }

        return !IsSame(own, wanted) && await WriteAsync(wanted, _ => true, cancel);
    }

    /// <summary>Sends the keys to an HSM that requests them.</summary>
    /// <returns>Whether a request was answered.</returns>
    public async ValueTask<bool> AnswerAsync(CancellationToken cancel)
    {
        if (
            !_held.HasNewest
            || state.Kms.Holders.Values.FirstOrDefault(other =>
                other is { Asks.IsEmpty: false, Answer.IsEmpty: true } && other.Hsm != hsm && state.Membership.Members.ContainsKey(other.Hsm)
            )
                is not { } asking
        )
        {
            return false;
        }

        using SecretBuffer? all = keys.Copy();
        return all is not null
            && await WriteAsync(
                asking with
                {
                    Answer = KeyEnvelope.Seal(asking.Asks.Span, Purpose(asking.Hsm), all.Span),
                },
                now => now is { Answer.IsEmpty: true } && now.Asks.Span.SequenceEqual(asking.Asks.Span),
                cancel
            );
    }

    public void Dispose() => Forget();

    private static bool IsSame(KeyHolder one, KeyHolder other) =>
        one.Newest == other.Newest && one.Asks.Span.SequenceEqual(other.Asks.Span) && one.Answer.Span.SequenceEqual(other.Answer.Span);

    private string Purpose(string receiver) => $"kms epochs of {cluster} for {receiver}";

    private bool Take(EvpKey question, ReadOnlyMemory<byte> answer)
    {
        if (answer.IsEmpty)
        {
            return false;
        }

        // If a new epoch has started meanwhile, or the answer can't be decrypted, a new request is needed.
        using (SecretBuffer? sent = KeyEnvelope.TryOpen(question, Purpose(hsm), answer.Span))
        {
            if (sent is not null)
            {
                keys.Keep(sent.Span);
            }
        }

        Forget();
        return true;
    }

    private void Forget()
    {
        _question?.Dispose();
        _question = null;
    }

    private async ValueTask<bool> WriteAsync(KeyHolder holder, Func<KeyHolder?, bool> isDue, CancellationToken cancel)
    {
        string path = KmsRecords.PathOfHolder(holder.Hsm);
        bool written = false;
        Outcome done = await committer.TryAsync(
            view =>
            {
                KeyHolder? now = view.Version(path) is null ? null : state.Kms.Holders.GetValueOrDefault(holder.Hsm);
                written = isDue(now);
                return written ? Proposal.Write(Outcome.Ok, Change.Put(path, KmsRecords.Write(holder))) : Proposal.Refuse(Outcome.Ok);
            },
            cancel
        );
        return done.IsOk && written;
    }
}
