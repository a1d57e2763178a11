using Strongroom.Hsm.Outcomes;
using Strongroom.Node.Trust.Tpm;
using Strongroom.Wire;

namespace Strongroom.Node.Data;

/// <summary>The function that returns a quote of the HSM's TPM.</summary>
internal static class Quotes
{
    // Quotes need no login. Only one runs at a time, so that the TPM stays available for the rollback counter and for zeroizing.
    private static readonly SemaphoreSlim Turn = new(1);
    private static readonly TimeSpan WaitForTurn = TimeSpan.FromSeconds(5);

    public static async ValueTask<Outcome<GetQuoteReply>> GetAsync(Exchange exchange, GetQuoteRequest request, CancellationToken cancel)
    {
        _ = exchange.Caller;
        var hsm = exchange.Peer.Hsm;
        if (hsm.Tpm() is not { } slot)
        {
            return new Cause(Rv.FunctionRejected, "this HSM's root of trust is not a TPM; strongroom hsm set-root-of-trust changes that");
        }

        if (!await Turn.WaitAsync(WaitForTurn, cancel).ConfigureAwait(false))
        {
            return new Cause(Rv.FunctionRejected, "the TPM is busy with other quotes; try again");
        }

        try
        {
            var quote = await Task.Run(() => TpmIdentity.Quote(slot, hsm.Hsm, request.Nonce), CancellationToken.None).ConfigureAwait(false);
            return new GetQuoteReply(quote.Statement, quote.Signature, quote.Key, quote.Pcrs, hsm.Vouching.HsmCertificates);
        }
        catch (TpmException)
        {
            // The cause names devices and users of the machine, and the caller is not logged in.
            return new Cause(Rv.FunctionRejected, "the HSM's TPM does not answer, or was cleared; run strongroom doctor on its machine");
        }
        finally
        {
            Turn.Release();
        }
    }
}
