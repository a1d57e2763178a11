using System.Globalization;
using Strongroom.Client;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Kms.HsmCalls;

// Translates the HSMs' failures into the errors that clients get.
internal sealed partial class KeyFleet
{
    // If the HSMs refuse an address or a parcel, clients get the HSMs' reason. An admin may have to allow the exchange first.
    private async Task<TReply> ExchangeAsync<TRequest, TReply>(TRequest request, CancellationToken cancel)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        try
        {
            return await Hsms.CallAsync<TRequest, TReply>(request, cancel);
        }
        catch (HsmRefusedException refusal) when (refusal.Rv is Ckr.ArgumentsBad or Ckr.ActionProhibited or Ckr.PinExpired or Ckr.WrappedKeyInvalid)
        {
            throw KmsErrors.Invalid(ToSentence(refusal.Cause));
        }
        catch (Exception failed) when (ToAwsError(failed) is { } error)
        {
            throw error;
        }
    }

    /// <exception cref="AwsException">The HSMs refuse the request, or can't be reached.</exception>
    public async Task<TReply> AskAsync<TRequest, TReply>(TRequest request, CancellationToken cancel)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        try
        {
            return await Hsms.CallAsync<TRequest, TReply>(request, cancel);
        }
        catch (Exception failed) when (ToAwsError(failed) is { } error)
        {
            throw error;
        }
    }

    private AwsException? ToAwsError(Exception failed) =>
        failed switch
        {
            HsmRefusedException { Rv: Ckr.EncryptedDataInvalid or Ckr.EncryptedDataLenRange } => KmsErrors.InvalidCiphertext,
            HsmRefusedException { Rv: Ckr.KeyHandleInvalid } refusal => KmsErrors.InvalidState(ToSentence(refusal.Cause)),
            HsmRefusedException { Rv: Ckr.KeyTypeInconsistent or Ckr.MechanismInvalid or Ckr.DataInvalid } refusal => KmsErrors.Unsupported(
                ToSentence(refusal.Cause)
            ),
            HsmRefusedException refusal => KmsErrors.Internal(refusal.Cause),
            HsmUnreachableException unreachable => OnUnreachable(unreachable),
            HsmNotTrustedException untrusted => OnNotTrusted(untrusted),
            ObjectDisposedException => KmsErrors.Unavailable("this server is connecting to the HSMs again"),
            _ => null,
        };

    private AwsException OnUnreachable(HsmUnreachableException unreachable)
    {
        _ = RestartKmsIfAsync(areOthers is null ? null : IsCutOffAsync);
        return KmsErrors.Unavailable(unreachable.Message);
    }

    // Whether the cluster has other HSMs now, and none of the client's HSMs answers.
    // While one of them answers, the client finds the new HSMs by itself.
    private async Task<bool> IsCutOffAsync()
    {
        if (!await areOthers!())
        {
            return false;
        }

        try
        {
            using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(5));
            await Hsms.CallAsync<GetHealthRequest, GetHealthReply>(new(), deadline.Token);
            return false;
        }
        catch (Exception failed) when (failed is HsmUnreachableException or OperationCanceledException)
        {
            return true;
        }
    }

    // Signals the KMS to restart with the cluster's current HSMs if `hasLostHsms` says so. One check runs at a time.
    private async Task RestartKmsIfAsync(Func<Task<bool>>? hasLostHsms)
    {
        if (hasLostHsms is null || Interlocked.Exchange(ref _isCheckingHsms, 1) == 1)
        {
            return;
        }

        try
        {
            if (await hasLostHsms())
            {
                _hsmsChanged.TrySetResult();
            }
        }
        catch (Exception)
        {
            // The next call that finds no HSM checks again.
        }
        finally
        {
            Volatile.Write(ref _isCheckingHsms, 0);
        }
    }

    private AwsException OnNotTrusted(HsmNotTrustedException untrusted)
    {
        _hsmsChanged.TrySetResult(); // The KMS starts again, because the cluster may have a new TLS key.
        return KmsErrors.Unavailable(untrusted.Message);
    }

    private static string ToSentence(string cause) => string.Create(CultureInfo.InvariantCulture, $"{char.ToUpperInvariant(cause[0])}{cause[1..]}.");
}
