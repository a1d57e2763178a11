using Strongroom.Hsm.Membership;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Requests;

// The cluster's certificate and its next TLS key.
public sealed partial class MembershipRequests
{
    /// <summary>The certificate that all HSMs present to clients. Null in the same case in which <see cref="Members"/> is empty.</summary>
    public ClusterCertificate? Certificate => _membership.Certificate;

    /// <summary>The cluster's next TLS key, encrypted like <see cref="ClusterCertificate.SealedKey"/>; null if none was generated.</summary>
    public ReadOnlyMemory<byte>? NextKey => _membership.NextKey?.SealedKey;

    /// <summary>Returns the cluster's next TLS key. If there is none yet, first stores the generated one.</summary>
    public async ValueTask<Outcome<ReadOnlyMemory<byte>>> KeepNextKeyAsync(Mandate mandate, ReadOnlyMemory<byte> generated, CancellationToken cancel)
    {
        Outcome done = await _committer.TryAsync(mandate, Propose, cancel);
        if (!done.IsOk)
        {
            return done.Cause;
        }

        return NextKey is { } stored ? stored : (Outcome<ReadOnlyMemory<byte>>)Refusals.HsmsChanged;

        Proposal<Outcome> Propose(ISealedView view) =>
            _membership.NextKey is null
                ? Proposal.Write(Outcome.Ok, Change.Put(NextKeyRecord.Path, new NextKeyRecord(generated).Write()))
                : Proposal.Refuse(Outcome.Ok); // succeeds without writing
    }

    /// <summary>Replaces the certificate of all HSMs. Both certificate parameters are PEM.</summary>
    /// <param name="mandate">Permission for this change. Null while the cluster is being initialized and has no admin yet.</param>
    /// <param name="nextKey">The cluster's next key, if the certificate is for that key. It then replaces the present key.</param>
    public async ValueTask<Outcome> ReplaceCertificateAsync(
        Mandate? mandate,
        string certificate,
        string customerCa,
        ReadOnlyMemory<byte>? nextKey,
        CancellationToken cancel
    ) =>
        await _committer.TryAsync(
            mandate ?? new Mandate(_ => _state.Users.IsActive ? Refusals.AdminsDecide : null),
            _ =>
            {
                if (nextKey is not { } next)
                {
                    ClusterCertificate current = _membership.Certificate!;
                    return Proposal.Write(Outcome.Ok, Put(current with { Certificate = certificate, CustomerCa = customerCa }));
                }

                bool isStillNextKey = _membership.NextKey is { } stored && stored.SealedKey.Span.SequenceEqual(next.Span);
                return isStillNextKey
                    ? Proposal.Write(Outcome.Ok, [Put(new ClusterCertificate(next, certificate, customerCa)), Change.Delete(NextKeyRecord.Path)])
                    : Proposal.Refuse<Outcome>(Refusals.HsmsChanged);
            },
            cancel
        );

    // Deletes the next TLS key, because an HSM that left without being erased also knows it.
    private Change[] DropNextKey() => _membership.NextKey is null ? [] : [Change.Delete(NextKeyRecord.Path)];
}
