using System.Runtime.InteropServices;
using Strongroom.Client.Connections;
using Strongroom.Pkcs11;

namespace Strongroom.Client.Keys;

/// <summary>A key of the cluster, with the login that may use it. Call it on <see cref="OwnThreads"/>. Failures are a <see cref="CryptographicException"/>.</summary>
internal sealed class HsmKey(StandingLogin login, ulong handle, string label)
{
    public ulong Handle => handle;

    public string Label => label;

    public static CryptographicException NotExportable() =>
        new(
            "The private key can't be exported from the HSMs. So CopyWithPrivateKey and CreateSelfSigned don't work. "
                + "Pass the key and its certificate separately, and create certificates with an X509SignatureGenerator. For TLS, use the OpenSSL engine cloudhsm."
        );

    public Task<byte[]> PerformAsync(Use use, WireMechanism mechanism, ReadOnlyMemory<byte> data, CancellationToken cancel) =>
        UseAsync(use, mechanism, session => session.PerformAsync(use, mechanism, handle, data, cancel), static reply => CopyAndClear(reply.Data), cancel);

    /// <summary>Decrypts a ciphertext that does not fit into one request.</summary>
    public Task<byte[]> DecryptInPartsAsync(WireMechanism mechanism, ReadOnlyMemory<byte> data, CancellationToken cancel) =>
        UseAsync(Use.Decrypt, mechanism, session => DecryptWithRetryAsync(session.Client, mechanism, data, cancel), cancel);

    /// <param name="length">In bytes.</param>
    public Task<byte[]> DeriveSecretAsync(WireMechanism mechanism, ulong length, CancellationToken cancel) =>
        UseAsync(Use.Derive, mechanism, session => DeriveAsync(session, mechanism, length, cancel), cancel);

    private async Task<byte[]> DeriveAsync(HsmSession session, WireMechanism mechanism, ulong length, CancellationToken cancel)
    {
        var request = new DeriveSecretRequest(session.Id, mechanism, handle, length);
        var reply = await session.Client.CallAsync<DeriveSecretRequest, DeriveSecretReply>(request, cancel).InContext();
        return CopyAndClear(reply.Secret);
    }

    private async Task<byte[]> DecryptWithRetryAsync(HsmClient client, WireMechanism mechanism, ReadOnlyMemory<byte> data, CancellationToken cancel)
    {
        var giveUp = new Deadline(client.ReachWithin);
        try
        {
            return await DecryptInPartsAsync(client, mechanism, data, cancel).InContext();
        }
        catch (Exception lost) when (IsOperationLost(lost))
        {
            // Another HSM can't continue the operation, so it starts again.
            return await DecryptInPartsAsync(client, mechanism, data, cancel).InContext();
        }

        bool IsOperationLost(Exception failure) =>
            failure is HsmUnreachableException unreachable
                ? unreachable.MayHaveTakenEffect && !giveUp.IsOver
                : failure is HsmRefusedException { Rv: Ckr.OperationNotInitialized };
    }

    private async Task<byte[]> DecryptInPartsAsync(HsmClient client, WireMechanism mechanism, ReadOnlyMemory<byte> data, CancellationToken cancel)
    {
        const ulong Decrypt = (ulong)Use.Decrypt;

        // A session can have only one open decryption, so this one needs its own session.
        var session = await client.OpenSessionAsync(readWrite: false, cancel).InContext();
        var plaintext = new FrameBuffer();
        try
        {
            await client.CallAsync<BeginRequest, BeginReply>(new(session.Id, Decrypt, mechanism, handle), cancel).InContext();
            FinishReply finished;
            do
            {
                for (var offset = 0; offset < data.Length; offset += ProtocolLimits.Data)
                {
                    var part = data[offset..Math.Min(data.Length, offset + ProtocolLimits.Data)];
                    var updated = await client.CallAsync<UpdateRequest, UpdateReply>(new(session.Id, Decrypt, part), cancel).InContext();
                    AppendPlaintext(updated.Data);
                }

                finished = await client.CallAsync<FinishRequest, FinishReply>(new(session.Id, Decrypt), cancel).InContext();
                AppendPlaintext(finished.Data);
            } while (finished.Again); // The HSM has verified a long input, and decrypts it in a second pass.

            return plaintext.Written.ToArray();
        }
        finally
        {
            plaintext.Wipe();
            _ = CloseQuietlyAsync(session);
        }

        void AppendPlaintext(ReadOnlyMemory<byte> output) => System.Buffers.BuffersExtensions.Write(plaintext, output.Span);
    }

    // Closes a session and ignores failures. Callers don't await this, because closing is slow during an outage.
    private static async Task CloseQuietlyAsync(HsmSession session) => await session.DisposeAsync().AsTask().InContextQuietly();

    private static byte[] CopyAndClear(ReadOnlyMemory<byte> output)
    {
        var copy = output.ToArray();
        CryptographicOperations.ZeroMemory(MemoryMarshal.AsMemory(output).Span);
        return copy;
    }

    private Task<byte[]> UseAsync(Use use, WireMechanism mechanism, Func<HsmSession, Task<byte[]>> ask, CancellationToken cancel) =>
        UseAsync(use, mechanism, ask, static output => output, cancel);

    // Runs a call under the login, measures it, and turns its failures into a CryptographicException.
    private Task<byte[]> UseAsync<T>(Use use, WireMechanism mechanism, Func<HsmSession, Task<T>> ask, Func<T, byte[]> outputOf, CancellationToken cancel) =>
        Telemetry.MeasureAsync(Enum.GetName(use)!, label, async () =>
        {
            try
            {
                return outputOf(await login.AskAsync(ask, cancel).InContext());
            }
            catch (Exception failed) when (failed is HsmRefusedException or HsmUnreachableException or HsmNotTrustedException)
            {
                throw ToCryptographicException(failed, isGcmDecryption: mechanism.Shape == (ulong)Shape.Gcm && use == Use.Decrypt);
            }
        });

    // Existing applications catch CryptographicException and read its inner exception, so every result keeps both.
    private static CryptographicException ToCryptographicException(Exception failed, bool isGcmDecryption)
    {
        if (failed is not HsmRefusedException refusal || refusal.Rv == Ckr.DeviceError)
        {
            return new HsmKeyUnavailableException(failed.Message, failed);
        }

        var isBadInput = refusal.Rv is Ckr.EncryptedDataInvalid or Ckr.EncryptedDataLenRange or Ckr.AeadDecryptFailed;
        if (isGcmDecryption && isBadInput)
        {
            return new AuthenticationTagMismatchException(failed.Message, failed);
        }

        var isBadArgument = refusal.Rv is Ckr.ArgumentsBad or Ckr.MechanismParamInvalid;
        if (isBadArgument || Spreading.IsAboutData(refusal))
        {
            return new CryptographicException(failed.Message, failed);
        }

        return new HsmKeyRefusedException(refusal);
    }
}
