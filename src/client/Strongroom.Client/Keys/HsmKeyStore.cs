using System.Formats.Asn1;
using System.Text;
using Strongroom.Pkcs11;

namespace Strongroom.Client.Keys;

/// <summary>
/// Finds and creates the keys of one crypto user by their labels, and returns them as .NET's own types. One object is enough for the whole
/// program. It is thread-safe. It logs in again and changes to another HSM automatically.
/// The user's own keys are preferred to keys that other users share with it. If two keys have the same kind and label, the call fails.
/// </summary>
public sealed class HsmKeyStore : IAsyncDisposable
{
    private static readonly byte[] DefaultExponent = [1, 0, 1];
    private readonly StandingLogin _login;
    private readonly LabelledKeys _labelled;

    private HsmKeyStore(StandingLogin login) => (_login, _labelled) = (login, new LabelledKeys(login));

    /// <summary>Logs in.</summary>
    /// <param name="options">How to reach the cluster. <see cref="HsmClientOptions.FromFile"/> reads this from a file.</param>
    /// <param name="user">Name of a crypto user.</param>
    /// <param name="password">The user's password.</param>
    /// <exception cref="HsmRefusedException">The password is wrong, or the user is locked.</exception>
    /// <exception cref="HsmUnreachableException">No HSM answers.</exception>
    public static async Task<HsmKeyStore> OpenAsync(HsmClientOptions options, string user, string password, CancellationToken cancel = default)
    {
        var secret = Encoding.UTF8.GetBytes(password);
        var client = new HsmClient(options with { HasOwnThreads = true });
        try
        {
            await client.LoginAsync(UserType.User, user, secret, cancel).ConfigureAwait(false);
            return new HsmKeyStore(new StandingLogin(client, user, secret));
        }
        catch
        {
            await client.DisposeAsync().ConfigureAwait(false);
            throw;
        }
        finally
        {
            CryptographicOperations.ZeroMemory(secret);
        }
    }

    /// <summary>Returns an RSA key.</summary>
    /// <exception cref="KeyNotFoundException">The user has no RSA key with this label.</exception>
    /// <exception cref="CryptographicException">Several RSA keys have this label.</exception>
    public async Task<HsmRsa> GetRsaAsync(string label, CancellationToken cancel = default) =>
        await RsaAsync(await _labelled.FindAsync(label, Cko.PrivateKey, Ckk.Rsa, cancel).ConfigureAwait(false), cancel).ConfigureAwait(false);

    /// <summary>Returns an elliptic-curve key of NIST for signatures.</summary>
    /// <exception cref="KeyNotFoundException">The user has no elliptic-curve key pair with this label.</exception>
    /// <exception cref="CryptographicException">Several elliptic-curve keys have this label.</exception>
    public async Task<HsmECDsa> GetECDsaAsync(string label, CancellationToken cancel = default) =>
        await ECDsaAsync(await _labelled.FindAsync(label, Cko.PrivateKey, Ckk.Ec, cancel).ConfigureAwait(false), cancel).ConfigureAwait(false);

    /// <summary>Returns an elliptic-curve key of NIST for key agreement.</summary>
    /// <exception cref="KeyNotFoundException">See <see cref="GetECDsaAsync"/>.</exception>
    /// <exception cref="CryptographicException">See <see cref="GetECDsaAsync"/>.</exception>
    public async Task<HsmECDiffieHellman> GetECDiffieHellmanAsync(string label, CancellationToken cancel = default) =>
        await ECDiffieHellmanAsync(await _labelled.FindAsync(label, Cko.PrivateKey, Ckk.Ec, cancel).ConfigureAwait(false), cancel).ConfigureAwait(false);

    /// <summary>Returns an AES key.</summary>
    /// <exception cref="KeyNotFoundException">The user has no AES key with this label.</exception>
    /// <exception cref="CryptographicException">Several AES keys have this label.</exception>
    public async Task<HsmAesGcm> GetAesGcmAsync(string label, CancellationToken cancel = default) =>
        new(new HsmKey(_login, await _labelled.FindAsync(label, Cko.SecretKey, Ckk.Aes, cancel).ConfigureAwait(false)));

    /// <summary>Creates an RSA key for signing and decrypting. It can't be exported from the HSMs.</summary>
    /// <exception cref="CryptographicException">The user already has an RSA key with this label.</exception>
    public async Task<HsmRsa> CreateRsaAsync(string label, int keySize, CancellationToken cancel = default)
    {
        WireAttribute[] publicKey =
        [
            Flag(Cka.Verify),
            Flag(Cka.Encrypt),
            new(Cka.ModulusBits, BitConverter.GetBytes((ulong)keySize)),
            new(Cka.PublicExponent, DefaultExponent),
        ];
        return await RsaAsync(
                await CreatePairAsync(label, Ckm.RsaPkcsKeyPairGen, Ckk.Rsa, publicKey, [Cka.Sign, Cka.Decrypt], cancel).ConfigureAwait(false),
                cancel
            )
            .ConfigureAwait(false);
    }

    /// <summary>Creates an elliptic-curve key of NIST for signing. It can't be exported from the HSMs.</summary>
    /// <exception cref="CryptographicException">The user already has an elliptic-curve key with this label.</exception>
    public async Task<HsmECDsa> CreateECDsaAsync(string label, ECCurve curve, CancellationToken cancel = default) =>
        await ECDsaAsync(
                await CreatePairAsync(label, Ckm.EcKeyPairGen, Ckk.Ec, [Flag(Cka.Verify), new(Cka.EcParams, OidOf(curve))], [Cka.Sign], cancel)
                    .ConfigureAwait(false),
                cancel
            )
            .ConfigureAwait(false);

    /// <summary>Creates an elliptic-curve key of NIST for key agreement. It can't be exported from the HSMs.</summary>
    /// <exception cref="CryptographicException">See <see cref="CreateECDsaAsync"/>.</exception>
    public async Task<HsmECDiffieHellman> CreateECDiffieHellmanAsync(string label, ECCurve curve, CancellationToken cancel = default) =>
        await ECDiffieHellmanAsync(
                await CreatePairAsync(label, Ckm.EcKeyPairGen, Ckk.Ec, [new(Cka.EcParams, OidOf(curve))], [Cka.Derive], cancel).ConfigureAwait(false),
                cancel
            )
            .ConfigureAwait(false);

    /// <summary>Creates an AES-256 key for encrypting and decrypting. It can't be exported from the HSMs.</summary>
    /// <exception cref="CryptographicException">The user already has an AES key with this label.</exception>
    public async Task<HsmAesGcm> CreateAesGcmAsync(string label, CancellationToken cancel = default)
    {
        WireAttribute[] template =
        [
            Name(label),
            Flag(Cka.Token),
            Flag(Cka.Private),
            Flag(Cka.Extractable, false),
            new(Cka.ValueLen, BitConverter.GetBytes(32UL)),
        ];
        return new HsmAesGcm(
            new HsmKey(
                _login,
                await _labelled
                    .CreateAsync(
                        label,
                        Cko.SecretKey,
                        Ckk.Aes,
                        [Cka.Encrypt, Cka.Decrypt],
                        async (session, noUses) =>
                            [await session.GenerateKeyAsync(new WireMechanism(Ckm.AesKeyGen, 0), [.. template, .. noUses], cancel).ConfigureAwait(false)],
                        cancel
                    )
                    .ConfigureAwait(false)
            )
        );
    }

    /// <summary>Returns all keys that the user owns or that are shared with it. Public keys are not included.</summary>
    public async Task<IReadOnlyList<HsmKeyDescription>> ListAsync(CancellationToken cancel = default)
    {
        var keys = new List<HsmKeyDescription>();
        foreach (var objectClass in (ulong[])[Cko.PrivateKey, Cko.SecretKey])
        {
            foreach (var handle in await _login.FindAsync([new(Cka.Class, BitConverter.GetBytes(objectClass))], cancel).ConfigureAwait(false))
            {
                var values = await ReadAsync(handle, [Cka.Label, Cka.KeyType], cancel).ConfigureAwait(false);
                keys.Add(
                    new HsmKeyDescription(
                        Encoding.UTF8.GetString(values[0]),
                        BitConverter.ToUInt64(values[1]) switch
                        {
                            Ckk.Rsa => HsmKeyKind.Rsa,
                            Ckk.Ec => HsmKeyKind.EllipticCurve,
                            Ckk.Aes => HsmKeyKind.Aes,
                            _ => HsmKeyKind.Other,
                        }
                    )
                );
            }
        }

        return keys;
    }

    /// <summary>Deletes all of the user's own keys with a label, including public keys.</summary>
    /// <exception cref="KeyNotFoundException">The user has no key with this label.</exception>
    public async Task DeleteAsync(string label, CancellationToken cancel = default)
    {
        var isFound = false;
        foreach (var objectClass in (ulong[])[Cko.PublicKey, Cko.PrivateKey, Cko.SecretKey])
        {
            foreach (var handle in await _login.FindOwnAsync([new(Cka.Class, BitConverter.GetBytes(objectClass)), Name(label)], cancel).ConfigureAwait(false))
            {
                await _login
                    .AskAsync(
                        async session =>
                        {
                            await session.DestroyObjectAsync(handle, cancel).ConfigureAwait(false);
                            return true;
                        },
                        cancel
                    )
                    .ConfigureAwait(false);
                isFound = true;
            }
        }

        if (!isFound)
        {
            throw new KeyNotFoundException($"The user has no key with the label {label}.");
        }
    }

    /// <summary>Logs out.</summary>
    public ValueTask DisposeAsync() => _login.DisposeAsync();

    private Task<ulong> CreatePairAsync(string label, ulong mechanism, ulong type, WireAttribute[] publicKey, ulong[] uses, CancellationToken cancel) =>
        _labelled.CreateAsync(
            label,
            Cko.PrivateKey,
            type,
            uses,
            async (session, noUses) =>
            {
                var made = await session
                    .GenerateKeyPairAsync(
                        new WireMechanism(mechanism, 0),
                        [.. publicKey, Name(label), Flag(Cka.Token)],
                        [.. noUses, Name(label), Flag(Cka.Token), Flag(Cka.Private), Flag(Cka.Extractable, false)],
                        cancel
                    )
                    .ConfigureAwait(false);
                return [made.PrivateHandle, made.PublicHandle];
            },
            cancel
        );

    private async Task<HsmRsa> RsaAsync(ulong handle, CancellationToken cancel)
    {
        var values = await ReadAsync(handle, [Cka.Modulus, Cka.PublicExponent], cancel).ConfigureAwait(false);
        return new HsmRsa(new HsmKey(_login, handle), new RSAParameters { Modulus = values[0], Exponent = values[1] });
    }

    private async Task<HsmECDsa> ECDsaAsync(ulong handle, CancellationToken cancel) =>
        new(new HsmKey(_login, handle), await ReadCurveKeyAsync(handle, cancel).ConfigureAwait(false));

    private async Task<HsmECDiffieHellman> ECDiffieHellmanAsync(ulong handle, CancellationToken cancel) =>
        new(new HsmKey(_login, handle), await ReadCurveKeyAsync(handle, cancel).ConfigureAwait(false));

    // Reads the public key from the private key object, because any user can create a public key with the same label.
    private async Task<ECParameters> ReadCurveKeyAsync(ulong privateKey, CancellationToken cancel)
    {
        using var read = ECDsa.Create();
        read.ImportSubjectPublicKeyInfo((await ReadAsync(privateKey, [Cka.PublicKeyInfo], cancel).ConfigureAwait(false))[0], out _);
        return read.ExportParameters(includePrivateParameters: false);
    }

    private async Task<byte[][]> ReadAsync(ulong handle, ulong[] types, CancellationToken cancel) =>
        [
            .. (await _login.AskAsync(session => session.GetAttributesAsync(handle, types, cancel), cancel).ConfigureAwait(false)).Select(result =>
                result.Value?.ToArray() ?? throw new CryptographicException("The HSM did not return the public key.")
            ),
        ];

    private static byte[] OidOf(ECCurve curve)
    {
        var der = new AsnWriter(AsnEncodingRules.DER);
        der.WriteObjectIdentifier(curve.Oid?.Value ?? throw new CryptographicException("HSMs support only named curves."));
        return der.Encode();
    }

    private static WireAttribute Name(string label) => new(Cka.Label, Encoding.UTF8.GetBytes(label));

    private static WireAttribute Flag(ulong type, bool value = true) => new(type, new[] { value ? (byte)1 : (byte)0 });
}
