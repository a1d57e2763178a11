using System.Security.Cryptography;
using System.Text;
using Strongroom.Deployment.Setup;
using Strongroom.Devices.Pkcs11;

namespace Strongroom.Devices.ExternalKeys;

/// <summary>
/// An RSA key in a PKCS#11 token. The secret is encrypted in software, because some devices have no operations with public keys. A wrapped secret is the
/// index of its scheme, followed by the ciphertext.
/// </summary>
internal sealed class DeviceKey(KeyUse use) : IExternalKey
{
    // Stored data refers to this order. OAEP does not depend on the collision resistance of its hash, and SoftHSM 2.6 offers only SHA-1.
    private static readonly (RSAEncryptionPadding Padding, Pkcs11Mechanism Mechanism)[] Schemes =
    [
        (RSAEncryptionPadding.OaepSHA256, Pkcs11Mechanism.OaepSha256),
        (RSAEncryptionPadding.OaepSHA1, Pkcs11Mechanism.OaepSha1),
    ];

    private readonly Pkcs11Uri _uri = new(use.Key);

    public Task<byte[]> WrapAsync(byte[] secret, CancellationToken cancel) => Task.FromResult(LogInAndUseKey((token, key) => Wrap(token, key, secret)));

    public Task<byte[]> UnwrapAsync(byte[] wrapped, CancellationToken cancel) =>
        wrapped is [var scheme, ..] && scheme < Schemes.Length
            ? Task.FromResult(LogInAndUseKey((token, key) => Unwrap(token, key, wrapped)))
            : throw new RefusalException("The secret was encrypted with a scheme that this release does not know.", "Install a newer release.");

    // If pcscd refuses a client, its module finds no token and reports no error.
    internal static RefusalException TokenAbsentError(string[] presentTokens)
    {
        const string Connect = "Connect the device, and check the module's variables in --external-key-env.";
        return presentTokens is []
            ? new(
                "The token is absent. The module finds none.",
                $"{Connect} For a smart card, polkit must let the HSM's user use pcscd: docs/reference/unsealing.md"
            )
            : new($"The token is absent. The module finds {string.Join(", ", presentTokens.Take(4))}.", Connect);
    }

    private static byte[] Unwrap(Pkcs11Token token, ulong key, byte[] wrapped)
    {
        try
        {
            var scheme = Schemes[wrapped[0]];
            return token.Decrypt(scheme.Mechanism, key, wrapped[1..]);
        }
        catch (Pkcs11Exception refused) when (!refused.IsTokenLost)
        {
            throw new RefusalException($"{refused.Message}.", "Check whether the key was replaced, or its permissions were changed.");
        }
    }

    // Encrypts with the first OAEP scheme that the token can decrypt. The result begins with the scheme's index.
    private static byte[] Wrap(Pkcs11Token token, ulong key, byte[] secret)
    {
        using var rsa = ReadPublicKey(token, key);
        var cause = "it returns a wrong result";
        foreach (var (index, scheme) in Schemes.Index())
        {
            try
            {
                var encrypted = rsa.Encrypt(secret, scheme.Padding);
                if (CryptographicOperations.FixedTimeEquals(token.Decrypt(scheme.Mechanism, key, encrypted), secret))
                {
                    return [(byte)index, .. encrypted];
                }
            }
            catch (Pkcs11Exception refused) when (!refused.IsTokenLost)
            {
                cause = refused.Message;
            }
        }

        throw new RefusalException($"The key does not decrypt with RSA-OAEP: {cause}.", "Use a key that allows CKM_RSA_PKCS_OAEP with SHA-256 or SHA-1.");
    }

    private static RSA ReadPublicKey(Pkcs11Token token, ulong key)
    {
        var values = token.Read(key, Ck.Attribute.Modulus, Ck.Attribute.PublicExponent);
        var modulus = values[Ck.Attribute.Modulus].AsSpan().TrimStart((byte)0).ToArray();
        if (modulus.Length * 8 is < 2048 or > 8192)
        {
            throw new RefusalException("The key is not an RSA key of 2048 to 8192 bits.", "Generate such a key in the token.");
        }

        // Before PKCS#11 2.40, a private key may hide its exponent. Assume 65537: Wrap's test fails if that is wrong.
        var exponent = values[Ck.Attribute.PublicExponent];
        return RSA.Create(new RSAParameters { Modulus = modulus, Exponent = exponent is [] ? [1, 0, 1] : exponent });
    }

    private byte[] LogInAndUseKey(Func<Pkcs11Token, ulong, byte[]> operation)
    {
        KeyProcess.SetVariables(use.ReadVariables());
        var pin = use.ReadPrivate(_uri.PinFile).Split('\n')[0].TrimEnd('\r');
        if (pin is "")
        {
            throw new RefusalException($"The first line of {_uri.PinFile} is empty.", "Write the PIN there.");
        }

        using var guard = new PinGuard(use.Layout) { IsUnattended = use.IsUnattended };
        using var token = new Pkcs11Token(use.RequireVisible(_uri.Module));
        var chosenToken = ChooseToken(token.ListTokens());
        token.OpenSession(chosenToken);
        guard.SendPinIfSafe(chosenToken, pin, _uri.PinFile, () => token.LogIn(Encoding.UTF8.GetBytes(pin)));
        return token.Find(_uri.ToTemplate()) switch
        {
            [var key] => operation(token, key),
            [] => throw new RefusalException("The token has no such private key.", "Check id and object in the URI."),
            var keys => throw new RefusalException($"The token has {keys.Count} such private keys.", "Name one with id in the URI."),
        };
    }

    private PresentToken ChooseToken(List<PresentToken> tokens) =>
        tokens.FindAll(_uri.Matches) switch
        {
            [{ Manufacturer: "Strongroom" } own] when use.IsTrial && OwnKeyServices.HasToken(use.Layout, own.Serial) => throw new RefusalException(
                "The token is a cluster of this deployment, which can't unseal itself.",
                "Use a device or another deployment."
            ),
            [var only] => only,
            [] => throw TokenAbsentError([.. tokens.Select(token => $"'{token.Label}' with the serial {token.Serial}")]),
            var several => throw new RefusalException($"{several.Count} tokens match.", "Name one with serial in the URI."),
        };
}
