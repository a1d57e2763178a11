using Strongroom.Pkcs11;

namespace Strongroom.Client.Keys;

/// <summary>A key of the cluster, with the login that may use it.</summary>
internal sealed class HsmKey(StandingLogin login, ulong handle)
{
    public StandingLogin Login => login;

    public ulong Handle => handle;

    /// <exception cref="CryptographicException">The HSM refuses, or no HSM answers. The message contains the reason.</exception>
    public Task<byte[]> PerformAsync(Use use, WireMechanism mechanism, ReadOnlyMemory<byte> data, CancellationToken cancel) =>
        AskAsync(async session => (await session.PerformAsync(use, mechanism, handle, data, cancel).ConfigureAwait(false)).Data.ToArray(), cancel);

    /// <summary>Decrypts a ciphertext that does not fit into one request.</summary>
    /// <exception cref="CryptographicException">The HSM refuses, or no HSM answers. The message contains the reason.</exception>
    public Task<byte[]> DecryptInPartsAsync(WireMechanism mechanism, ReadOnlyMemory<byte> data, CancellationToken cancel) =>
        AskAsync(
            async shared =>
            {
                try
                {
                    return await DecryptInPartsAsync(shared.Client, mechanism, data, cancel).ConfigureAwait(false);
                }
                catch (Exception lost)
                    when (lost is HsmUnreachableException { MayHaveTakenEffect: true } or HsmRefusedException { Rv: Ckr.OperationNotInitialized })
                {
                    // Another HSM can't continue the operation, so it starts again.
                    return await DecryptInPartsAsync(shared.Client, mechanism, data, cancel).ConfigureAwait(false);
                }
            },
            cancel
        );

    private async Task<byte[]> DecryptInPartsAsync(HsmClient client, WireMechanism mechanism, ReadOnlyMemory<byte> data, CancellationToken cancel)
    {
        const ulong Decrypt = (ulong)Use.Decrypt;

        // A session can have only one open decryption, so this one needs its own session.
        var session = await client.OpenSessionAsync(readWrite: false, cancel).ConfigureAwait(false);
        await using var closing = session.ConfigureAwait(false);
        var plaintext = new FrameBuffer();
        try
        {
            await client.CallAsync<BeginRequest, BeginReply>(new(session.Id, Decrypt, mechanism, handle), cancel).ConfigureAwait(false);
            FinishReply last;
            do
            {
                for (var at = 0; at < data.Length; at += ProtocolLimits.Data)
                {
                    var part = data[at..Math.Min(data.Length, at + ProtocolLimits.Data)];
                    Keep((await client.CallAsync<UpdateRequest, UpdateReply>(new(session.Id, Decrypt, part), cancel).ConfigureAwait(false)).Data);
                }

                last = await client.CallAsync<FinishRequest, FinishReply>(new(session.Id, Decrypt), cancel).ConfigureAwait(false);
                Keep(last.Data);
            } while (last.Again);

            return plaintext.Written.ToArray();
        }
        finally
        {
            plaintext.Wipe();
        }

        void Keep(ReadOnlyMemory<byte> output) => System.Buffers.BuffersExtensions.Write(plaintext, output.Span);
    }

    private async Task<byte[]> AskAsync(Func<HsmSession, Task<byte[]>> ask, CancellationToken cancel)
    {
        try
        {
            return await login.AskAsync(ask, cancel).ConfigureAwait(false);
        }
        catch (Exception failed) when (failed is HsmRefusedException or HsmUnreachableException or HsmNotTrustedException)
        {
            throw new CryptographicException(failed.Message, failed);
        }
    }
}
