using Strongroom.HsmHost.RootsOfTrust.Tpm;

namespace Strongroom.HsmHost.Protocol;

/// <summary>The functions that return a quote of the HSM's TPM, and that prove who has made the TPM.</summary>
internal static class Quotes
{
    // Quotes need no login. Only one runs at a time, so that the TPM stays available for the rollback counter and for zeroizing.
    private static readonly SemaphoreSlim QuoteLock = new(1);
    private static readonly TimeSpan MaxLockWait = TimeSpan.FromSeconds(5);

    private static readonly Cause NoCertificate = new(
        Rv.FunctionRejected,
        "the HSM's TPM contains no certificate of its maker for an RSA endorsement key. Get the quote without --tpm-ca"
    );
    private static readonly Cause ChallengeNotOpened = new(
        Rv.FunctionRejected,
        "the HSM's TPM can't open the challenge. Its certificate belongs to another TPM, or its endorsement hierarchy has a password"
    );

    public static ValueTask<Outcome<GetQuoteReply>> GetAsync(Exchange exchange, GetQuoteRequest request, CancellationToken cancel)
    {
        exchange.RequireAttached();
        var hsm = exchange.Peer.Hsm;
        return UseTpmAsync<GetQuoteReply>(
            hsm,
            slot =>
            {
                var quote = TpmIdentity.Quote(slot, hsm.Hsm, request.Nonce);
                return new GetQuoteReply(quote.Statement, quote.Signature, quote.Key, quote.Pcrs, hsm.Vouching.HsmCertificates);
            },
            cancel
        );
    }

    public static ValueTask<Outcome<GetTpmCertificateReply>> GetCertificateAsync(
        Exchange exchange,
        GetTpmCertificateRequest request,
        CancellationToken cancel
    ) =>
        UseTpmAsAdminAsync<GetTpmCertificateReply>(
            exchange,
            slot => slot.Use(TpmEndorsement.ReadCertificate) is { } certificate ? new GetTpmCertificateReply(certificate) : NoCertificate,
            cancel
        );

    public static ValueTask<Outcome<OpenTpmChallengeReply>> OpenChallengeAsync(Exchange exchange, OpenTpmChallengeRequest request, CancellationToken cancel) =>
        UseTpmAsAdminAsync<OpenTpmChallengeReply>(
            exchange,
            slot =>
                TpmIdentity.OpenChallenge(slot, exchange.Peer.Hsm.Hsm, request.Credential, request.Seed) is { } answer
                    ? new OpenTpmChallengeReply(answer)
                    : ChallengeNotOpened,
            cancel
        );

    private static async ValueTask<Outcome<T>> UseTpmAsAdminAsync<T>(Exchange exchange, Func<TpmSlot, Outcome<T>> use, CancellationToken cancel) =>
        exchange.Module.Cluster.MayCheckTpm(exchange.Caller) is { IsOk: false } refusal ? refusal.Cause : await UseTpmAsync(exchange.Peer.Hsm, use, cancel);

    private static async ValueTask<Outcome<T>> UseTpmAsync<T>(ServingHsm hsm, Func<TpmSlot, Outcome<T>> use, CancellationToken cancel)
    {
        if (hsm.Tpm() is not { } slot)
        {
            return new Cause(Rv.FunctionRejected, "this HSM's root of trust is not a TPM; strongroom root-of-trust set changes that");
        }

        if (!await QuoteLock.WaitAsync(MaxLockWait, cancel))
        {
            return new Cause(Rv.FunctionRejected, "the TPM is busy with other quotes; try again");
        }

        using var releasedOnExit = new Files.EnteredSemaphore(QuoteLock);
        try
        {
            return await Task.Run(() => use(slot), CancellationToken.None);
        }
        catch (TpmException)
        {
            // The cause names devices and users of the machine, and the caller may not be logged in.
            return new Cause(Rv.FunctionRejected, "the HSM's TPM does not answer, or was cleared; run strongroom doctor on its machine");
        }
    }
}
