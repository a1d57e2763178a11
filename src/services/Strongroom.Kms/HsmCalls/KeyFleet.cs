using Strongroom.Aws.Serving;
using Strongroom.Client;
using Strongroom.Crypto;
using Strongroom.Files;
using Strongroom.Kms.Throttling;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Kms.HsmCalls;

/// <summary>The HSMs that create and use the KMS's keys. Only sealed keys, and data that a client is allowed to see, pass through this class.</summary>
/// <param name="hsms">The client of the HSMs. It is disposed together with this object.</param>
/// <param name="areOthers">Whether the cluster's HSMs differ from the client's. Asked when none is reachable.</param>
/// <param name="areGone">Whether the cluster has none of the client's HSMs. Asked if a health check times out.</param>
internal sealed partial class KeyFleet(HsmClient hsms, Func<Task<bool>>? areOthers = null, Func<Task<bool>>? areGone = null) : IAsyncDisposable
{
    /// <summary>Follows the name of a PSS algorithm, to verify signatures with a salt of any length.</summary>
    public const string AnySalt = "_ANY_SALT";

    private readonly KeyPairQueue _keyPairQueue = new(TimeProvider.System);
    private readonly TaskCompletionSource _hsmsChanged = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // 1 while this object checks whether the cluster has other HSMs.
    private int _isCheckingHsms;

    /// <summary>Completes when the HSMs are not trusted (as after a new TLS key), or a restore replaced all.</summary>
    public Task HsmsChanged => _hsmsChanged.Task;

    public FleetClient Hsms { get; } = new(hsms);

    /// <summary>A key and its sealed material, for one request.</summary>
    public readonly record struct Sealed(AwsCall Call, KeyRecord Key, Material Material);

    /// <summary>Checks whether the HSMs would use keys for this KMS now. Their audit logs do not record this check.</summary>
    /// <returns>Null if they would; otherwise the cause.</returns>
    public async Task<Trouble?> FindTroubleAsync(CancellationToken cancel)
    {
        try
        {
            await KeepEpochsFromAsync(epoch: 0, cancel); // Changes nothing, but fails unless this server is enrolled.
            if (await Hsms.CallAsync<ProbeRequest, ProbeReply>(new(), cancel) is { Failure: "" })
            {
                return null;
            }

            // This HSM's audit log may be full. An echo request moves the client to an HSM with log space, if any.
            await Hsms.CallAsync<EchoRequest, EchoReply>(new(default), cancel);
            var probe = await Hsms.CallAsync<ProbeRequest, ProbeReply>(new(), cancel);
            return probe.Failure is "" ? null : new Trouble("the HSM uses no key", probe.Failure);
        }
        catch (Exception failed) when (failed is AwsException or HsmRefusedException or HsmUnreachableException or HsmNotTrustedException)
        {
            return new Trouble("the HSMs can't be used", failed.Message);
        }
        catch (OperationCanceledException)
        {
            // The HSMs may have been replaced. Check that here, because the client would notice it much later.
            _ = RestartKmsIfAsync(areGone);
            throw;
        }
    }

    /// <summary>Whether this server is enrolled. The HSMs' audit logs do not record this check.</summary>
    public async Task<bool> IsEnrolledAsync(CancellationToken cancel)
    {
        try
        {
            await Hsms.CallAsync<KeepTokensFromRequest, KeepTokensFromReply>(new(Epoch: 0), cancel); // Changes nothing.
            return true;
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.UserNotLoggedIn)
        {
            return false;
        }
        catch (Exception failed) when (ToAwsError(failed) is { } error)
        {
            throw error;
        }
    }

    /// <summary>Returns the first key with which the KMS seals its records; null if this server is not enrolled.</summary>
    public async Task<SecretBuffer?> GetMetadataKeyAsync(CancellationToken cancel)
    {
        try
        {
            var reply = await Hsms.CallAsync<GetMetadataKeyRequest, GetMetadataKeyReply>(new(), cancel);
            using var key = new ClearedBytes(reply.Key);
            return SecretBuffer.CopyOf(key.Bytes.Span);
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.UserNotLoggedIn)
        {
            return null;
        }
    }

    /// <summary>Reports the records' metadata key epoch to the HSMs, and returns which keys must be rotated.</summary>
    /// <param name="reached">The epoch of the key that seals the records' head. 0 reports nothing.</param>
    public Task<FollowKmsRotationReply> FollowRotationAsync(ulong reached, CancellationToken cancel) =>
        AskAsync<FollowKmsRotationRequest, FollowKmsRotationReply>(new(reached), cancel);

    /// <summary>Lets all further calls use another identity, once the HSMs accept it.</summary>
    public async Task SwitchAsync(HsmClientOptions next, CancellationToken cancel)
    {
        try
        {
            await Hsms.SwitchAsync(next, cancel);
        }
        catch (Exception failed) when (ToAwsError(failed) is { } error)
        {
            throw error;
        }
    }

    public async Task<Material> GenerateMaterialAsync(string request, string key, string spec, string usage, CancellationToken cancel)
    {
        var made = await _keyPairQueue.RunAsync(spec, () => AskAsync<MakeKeyTokenRequest, MakeKeyTokenReply>(new(request, key, spec, usage), cancel), cancel);
        return new Material(Convert.ToHexStringLower(made.MaterialId.Span), made.Token.ToArray(), made.PublicKey.ToArray());
    }

    public async Task<ReadOnlyMemory<byte>> EncryptAsync(Sealed key, byte[] context, ReadOnlyMemory<byte> data, CancellationToken cancel)
    {
        // This is the most frequent call, so it does without the additional task of AskAsync.
        try
        {
            var token = key.Material.Token;
            SealDataRequest request = new(key.Call.RequestId, key.Key.Id, token, context, data, Draw: 0, Reveal: false);
            return (await Hsms.CallAsync<SealDataRequest, SealDataReply>(request, cancel)).Ciphertext;
        }
        catch (Exception failed) when (ToAwsError(failed) is { } error)
        {
            throw error;
        }
    }

    /// <summary>Generates a data key and encrypts it. The plaintext is returned only if `reveal` is true.</summary>
    public async Task<(ReadOnlyMemory<byte> Ciphertext, ReadOnlyMemory<byte> Plaintext)> GenerateDataKeyAsync(
        Sealed key,
        byte[] context,
        int length,
        bool reveal,
        CancellationToken cancel
    )
    {
        var request = new SealDataRequest(key.Call.RequestId, key.Key.Id, key.Material.Token, context, Data: null, (ulong)length, reveal);
        var reply = await AskAsync<SealDataRequest, SealDataReply>(request, cancel);
        return (reply.Ciphertext, reply.Plaintext);
    }

    /// <summary>Generates a data key pair and encrypts its private key.</summary>
    public Task<SealKeyPairReply> GenerateDataKeyPairAsync(Sealed key, byte[] context, string spec, bool reveal, CancellationToken cancel) =>
        _keyPairQueue.RunAsync(
            spec,
            () => AskAsync<SealKeyPairRequest, SealKeyPairReply>(new(key.Call.RequestId, key.Key.Id, key.Material.Token, context, spec, reveal), cancel),
            cancel
        );

    public async Task<ReadOnlyMemory<byte>> DecryptAsync(Sealed key, byte[] context, ReadOnlyMemory<byte> ciphertext, CancellationToken cancel) =>
        (await AskAsync<OpenDataRequest, OpenDataReply>(new(key.Call.RequestId, key.Key.Id, key.Material.Token, context, ciphertext), cancel)).Plaintext;

    /// <summary>Decrypts data and encrypts it again with another key. The plaintext does not leave the HSM.</summary>
    public async Task<ReadOnlyMemory<byte>> ReEncryptAsync(
        Sealed from,
        byte[] context,
        ReadOnlyMemory<byte> ciphertext,
        Sealed to,
        byte[] toContext,
        CancellationToken cancel
    )
    {
        var request = new ResealDataRequest(
            from.Call.RequestId,
            from.Key.Id,
            from.Material.Token,
            context,
            ciphertext,
            to.Key.Id,
            to.Material.Token,
            toContext
        );
        return (await AskAsync<ResealDataRequest, ResealDataReply>(request, cancel)).Ciphertext;
    }

    /// <summary>Uses an asymmetric key or an HMAC key.</summary>
    public async Task<ReadOnlyMemory<byte>> UseAsync(
        Sealed key,
        Wire.Use use,
        string algorithm,
        bool isDigest,
        ReadOnlyMemory<byte> data,
        CancellationToken cancel
    )
    {
        var request = new UseKeyTokenRequest(key.Call.RequestId, key.Key.Id, key.Material.Token, (ulong)use, algorithm, isDigest, data, Array.Empty<byte>());
        return (await AskAsync<UseKeyTokenRequest, UseKeyTokenReply>(request, cancel)).Data;
    }

    public async Task<bool> VerifyAsync(
        Sealed key,
        string algorithm,
        bool isDigest,
        ReadOnlyMemory<byte> data,
        ReadOnlyMemory<byte> signature,
        CancellationToken cancel
    )
    {
        try
        {
            await Hsms.CallAsync<UseKeyTokenRequest, UseKeyTokenReply>(
                new(key.Call.RequestId, key.Key.Id, key.Material.Token, (ulong)Wire.Use.Verify, algorithm, isDigest, data, signature),
                cancel
            );
            return true;
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.MechanismInvalid && algorithm.EndsWith(AnySalt, StringComparison.Ordinal))
        {
            // FIPS mode accepts only a salt that is as long as the hash.
            var fixedSalt = algorithm[..^AnySalt.Length];
            var isValid = await VerifyAsync(key, fixedSalt, isDigest, data, signature, cancel);
            if (!isValid && CryptoOperations.PssSalt.DiffersFromHashLength(key.Material.PublicKey, fixedSalt, signature.Span))
            {
                throw KmsErrors.Unsupported("The signature's salt is not as long as the hash. FIPS mode can't verify it. Verify it with the public key.");
            }

            return isValid;
        }
        catch (HsmRefusedException refusal) when (refusal.Rv is Ckr.SignatureInvalid or Ckr.SignatureLenRange)
        {
            return false;
        }
        catch (Exception failed) when (ToAwsError(failed) is { } error)
        {
            throw error;
        }
    }

    public Task<BeginKeyImportReply> BeginImportAsync(string request, string key, string wrappingSpec, CancellationToken cancel) =>
        _keyPairQueue.RunAsync(wrappingSpec, () => AskAsync<BeginKeyImportRequest, BeginKeyImportReply>(new(request, key, wrappingSpec), cancel), cancel);

    public async Task<Material> FinishImportAsync(
        string request,
        KeyRecord key,
        ReadOnlyMemory<byte> importToken,
        string algorithm,
        ReadOnlyMemory<byte> wrapped,
        CancellationToken cancel
    )
    {
        try
        {
            FinishKeyImportRequest import = new(request, key.Id, importToken, algorithm, wrapped, key.Spec, key.Usage);
            var made = await Hsms.CallAsync<FinishKeyImportRequest, FinishKeyImportReply>(import, cancel);
            return new Material(Convert.ToHexStringLower(made.MaterialId.Span), made.Token.ToArray(), made.PublicKey.ToArray());
        }
        catch (HsmRefusedException refusal) when (refusal.Rv is Ckr.SavedStateInvalid or Ckr.PinExpired or Ckr.WrappedKeyInvalid or Ckr.WrappedKeyLenRange)
        {
            var code = refusal.Rv switch
            {
                Ckr.SavedStateInvalid => "InvalidImportTokenException",
                Ckr.PinExpired => "ExpiredImportTokenException",
                _ => KmsErrors.InvalidCiphertext.Code,
            };
            throw new AwsException(code, ToSentence(refusal.Cause));
        }
        catch (Exception failed) when (ToAwsError(failed) is { } error)
        {
            throw error;
        }
    }

    /// <summary>Imports a test key, then wipes <paramref name="material"/>.</summary>
    /// <remarks>Only TLS protects the key. Generating an RSA wrapping key per import would slow the start.</remarks>
    public async Task<Material> SeedAsync(string request, KeyRecord key, byte[] material, CancellationToken cancel)
    {
        using var clearedOnExit = new ClearedBytes(material);
        try
        {
            return await FinishImportAsync(request, key, importToken: default, "NONE", material, cancel);
        }
        catch (AwsException refused) when (refused.Code == KmsErrors.InvalidCiphertext.Code)
        {
            throw KmsErrors.Invalid($"The key material is not a key of spec {key.Spec}.");
        }
    }

    /// <summary>Seals a multi-Region key for another cluster, which admins must have enrolled.</summary>
    public async Task<ReadOnlyMemory<byte>> SendAsync(string request, KeyRecord key, byte[] details, ReadOnlyMemory<byte> address, CancellationToken cancel)
    {
        WireSealedToken[] tokens = [.. key.Materials.Select(material => new WireSealedToken(material.Token))];
        return (await ExchangeAsync<SendKeyTokensRequest, SendKeyTokensReply>(new(request, key.Id, tokens, details, address), cancel)).Parcel;
    }

    /// <summary>Imports a multi-Region key that another cluster has sealed for this one.</summary>
    public Task<ReceiveKeyTokensReply> ReceiveAsync(string request, ReadOnlyMemory<byte> parcel, CancellationToken cancel) =>
        ExchangeAsync<ReceiveKeyTokensRequest, ReceiveKeyTokensReply>(new(request, parcel), cancel);

    public async Task<ReadOnlyMemory<byte>> GenerateRandomAsync(int length, CancellationToken cancel) =>
        (await AskAsync<GenerateRandomRequest, GenerateRandomReply>(new((ulong)length), cancel)).Data;

    public ValueTask DisposeAsync() => Hsms.DisposeAsync();
}
