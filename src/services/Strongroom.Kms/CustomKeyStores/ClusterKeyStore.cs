using System.Security.Cryptography;
using System.Text;
using Strongroom.Client;
using Strongroom.Kms.CryptoOperations;
using Strongroom.Kms.HsmCalls;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Kms.CustomKeyStores;

/// <summary>
/// Keys in a customer's own cluster, which the KMS uses as the crypto user kmsuser. As in AWS, they are AES keys that can't be
/// extracted, and their label is the ARN of the KMS key. The customer sees them with every tool of the cluster.
/// </summary>
/// <param name="hsms">The cluster's HSMs, with a login as <see cref="User"/>.</param>
/// <param name="isOutdated">Returns whether the store has got other settings since this object was created.</param>
/// <param name="noteRefusal">Records that the cluster has refused the password.</param>
internal sealed class ClusterKeyStore(StandingLogin hsms, Func<Task<bool>> isOutdated, Func<Task>? noteRefusal = null) : IKeyStore
{
    public const string User = "kmsuser";

    private const ulong GcmShape = 2;
    private const ulong KeySize = 32;
    private const ulong TagBits = 128;
    private volatile bool _isLost;

    public bool IsLost => _isLost;

    public static AwsException LoginRefused(string cause) =>
        KmsErrors.InvalidState(
            $"{User} can't log in to the CloudHSM cluster any more: {cause}. Ask an admin of the cluster to set a new password for {User}. Then disconnect the key store, update its password, and connect it again."
        );

    /// <summary>Returns the material of a new key. It contains the label and id by which the key will be found in the cluster.</summary>
    public static Material NewMaterial(KeyRecord key) => new(RandomNumberGenerator.GetHexString(64, lowercase: true), Encoding.UTF8.GetBytes(key.Arn), []);

    public async Task<Material> PrepareKeyAsync(string request, string caller, KeyRecord key, CancellationToken cancel)
    {
        var material = key.Current!;
        WireAttribute[] template =
        [
            Flag(Cka.Token, true),
            Flag(Cka.Private, true),
            new(Cka.Label, material.Token),
            new(Cka.Id, Convert.FromHexString(material.Id)),
            new(Cka.ValueLen, BitConverter.GetBytes(KeySize)),
            Flag(Cka.Sensitive, true),
            Flag(Cka.Extractable, false),
            Flag(Cka.Encrypt, true),
            Flag(Cka.Decrypt, true),
            Flag(Cka.Wrap, false),
            Flag(Cka.Unwrap, false),
            Flag(Cka.Sign, false),
            Flag(Cka.Verify, false),
            Flag(Cka.Derive, false),
        ];
        await TranslateErrorsAsync(key.Arn, hsms.AskAsync(session => session.GenerateKeyAsync(new WireMechanism(Ckm.AesKeyGen, 0), template, cancel), cancel));
        return material;
    }

    public async Task<ReadOnlyMemory<byte>> EncryptAsync(KeyFleet.Sealed key, byte[] context, ReadOnlyMemory<byte> data, CancellationToken cancel)
    {
        var header = CiphertextName.Write(CiphertextName.InCluster, key.Key.Id, key.Material.Id);
        var encrypted = await UseAsync(key, Wire.Use.Encrypt, [.. header, .. context], data, cancel);
        return (byte[])[.. header, .. encrypted.Span];
    }

    public Task<ReadOnlyMemory<byte>> DecryptAsync(KeyFleet.Sealed key, byte[] context, ReadOnlyMemory<byte> ciphertext, CancellationToken cancel)
    {
        var header = ciphertext[..CiphertextName.Size];
        return UseAsync(key, Wire.Use.Decrypt, [.. header.Span, .. context], ciphertext[CiphertextName.Size..], cancel);
    }

    public Task<ReadOnlyMemory<byte>> GenerateRandomAsync(int length, CancellationToken cancel) =>
        TranslateErrorsAsync("The key store", hsms.GenerateRandomAsync(length, cancel));

    public async Task<bool> HasKeyAsync(KeyRecord key, CancellationToken cancel) =>
        await TranslateErrorsAsync(key.Arn, hsms.FindOwnAsync(LabelOf(key.Current!), cancel)) is not [];

    public async Task DeleteKeyAsync(KeyRecord key, CancellationToken cancel)
    {
        foreach (var handle in await TranslateErrorsAsync(key.Arn, hsms.FindOwnAsync(LabelOf(key.Current!), cancel)))
        {
            await TranslateErrorsAsync(key.Arn, hsms.AskAsync(session => DestroyAsync(session, handle, cancel), cancel));
        }
    }

    /// <exception cref="KeyStoreFailure">The user can't log in, or no HSM answers.</exception>
    public async Task CheckHealthAsync(CancellationToken cancel)
    {
        try
        {
            await TranslateErrorsAsync("The key store", hsms.GetSettingsAsync(cancel));
        }
        catch (AwsException refused)
        {
            throw new KeyStoreFailure(KeyStoreFailure.Internal, refused.Message);
        }
    }

    public ValueTask DisposeAsync() => hsms.DisposeAsync();

    // The material's token is the key's label: the ARN of the KMS key, or its id for keys of older versions.
    private static string LabelOf(Material material) => Encoding.UTF8.GetString(material.Token);

    private static async Task<bool> DestroyAsync(HsmSession session, ulong handle, CancellationToken cancel)
    {
        await session.DestroyObjectAsync(handle, cancel);
        return true; // The login's AskAsync needs a result.
    }

    private async Task<ReadOnlyMemory<byte>> UseAsync(
        KeyFleet.Sealed key,
        Wire.Use use,
        byte[] associatedData,
        ReadOnlyMemory<byte> data,
        CancellationToken cancel
    )
    {
        var request = Guid.Parse(key.Call.RequestId);
        var label = LabelOf(key.Material);
        var arn = key.Key.Arn;
        var mechanism = new WireMechanism(Ckm.CloudhsmAesGcm, GcmShape, Aad: associatedData, Bits: TagBits);
        var reply = await TranslateErrorsAsync(arn, hsms.PerformAsync(request, use, mechanism, label, data, cancel));
        return reply?.Data
            ?? throw KmsErrors.InvalidState(
                $"{arn} has no key in its CloudHSM cluster: the key with the label {label} was deleted there, or does not belong to {User}."
            );
    }

    // Awaits a call to the cluster, and turns its failures into AWS's errors. `subject` begins their messages.
    private async Task<T> TranslateErrorsAsync<T>(string subject, Task<T> answer)
    {
        try
        {
            return await answer;
        }
        catch (HsmRefusedException refusal)
        {
            if (refusal.Rv == Ckr.PinIncorrect && noteRefusal is not null)
            {
                await noteRefusal();
            }

            throw refusal.Rv switch
            {
                Ckr.EncryptedDataInvalid or Ckr.EncryptedDataLenRange => KmsErrors.InvalidCiphertext,
                Ckr.PinIncorrect or Ckr.PinLocked when await isOutdated() => KmsErrors.Unavailable("its key store was reconnected a moment ago"),
                Ckr.PinIncorrect or Ckr.PinLocked => LoginRefused(refusal.Cause),
                _ => KmsErrors.InvalidState($"{subject} can't be used: its CloudHSM cluster refused: {refusal.Cause}."),
            };
        }
        catch (HsmUnreachableException refusal) when (refusal.IsCertificateRefused)
        {
            // SDKs do not retry after this error. The next connection reads the certificate again.
            _isLost = true;
            throw KmsErrors.InvalidState($"{subject} can't be used: {KmsUserLogin.CertificateRefused(refusal)}");
        }
        catch (Exception lost) when (lost is HsmUnreachableException or HsmNotTrustedException or ObjectDisposedException)
        {
            _isLost = true;
            throw KmsErrors.Unavailable(lost.Message);
        }
    }

    private static WireAttribute Flag(ulong type, bool value) => new(type, new[] { value ? (byte)1 : (byte)0 });
}
