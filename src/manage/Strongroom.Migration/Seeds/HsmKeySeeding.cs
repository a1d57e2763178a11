using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Client;
using Strongroom.Files;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Migration.Seeds;

/// <summary>Creates one key of a seed file in the HSM, unless it exists.</summary>
internal sealed class HsmKeySeeding(HsmSession session, HsmSeedKey key, CancellationToken cancel)
{
    private const ulong X509 = 0; // CKC_X_509

    private static readonly byte[] Exponent = [1, 0, 1];
    private static readonly byte[] Ed25519 = [6, 3, 0x2B, 0x65, 0x70];

    // Once the key is found or stored, this is its real id. The public key and the certificate get that one.
    private byte[] _id = key.IdBytes ?? KeyPairId.CreateProvisional();

    private ulong Class => key.SecretLength is null ? Cko.PrivateKey : Cko.SecretKey;

    private WireAttribute Label => new(Cka.Label, Encoding.UTF8.GetBytes(key.Label));

    private WireAttribute SizeAttribute =>
        key switch
        {
            { SecretLength: { } length } => NumberAttribute(Cka.ValueLen, (ulong)length),
            { KmsSpec.RsaBits: { } bits } => NumberAttribute(Cka.ModulusBits, (ulong)bits),
            _ => new(Cka.EcParams, key.KmsSpec!.Curve?.Oid ?? Ed25519),
        };

    public async Task RunAsync(bool checkOnly)
    {
        var material = key.ReadMaterial();
        using var clearedOnExit = new ClearedBytes(material);
        var handle = await EnsureKeyAsync(material, checkOnly);
        if (Class == Cko.PrivateKey && !checkOnly)
        {
            _id = await ReadValueAsync(handle, Cka.Id);
            await EnsurePublicKeyAsync(handle);
            await EnsureCertificateAsync();
        }
    }

    private static WireAttribute TrueAttribute(ulong type) => new(type, new byte[] { 1 });

    private static WireAttribute NumberAttribute(ulong type, ulong value) => new(type, BitConverter.GetBytes(value));

    private WireAttribute[] IdentityTemplate(ulong objectClass) =>
        [NumberAttribute(Cka.Class, objectClass), NumberAttribute(Cka.KeyType, key.Kind.Type), Label, new(Cka.Id, _id)];

    private IEnumerable<WireAttribute> UsageAttributes(bool publicKey) =>
        key.UsesOf(publicKey).Select(use => new WireAttribute(use.Type, BitConverter.GetBytes(use.IsOn)));

    // The public key is visible without a login, because OpenSSH lists keys before it logs in.
    private WireAttribute[] PublicTemplate() =>
        [.. IdentityTemplate(Cko.PublicKey), TrueAttribute(Cka.Token), new(Cka.Private, new byte[] { 0 }), .. UsageAttributes(publicKey: true)];

    private async Task<WireAttribute[]> ReadAsync(ulong handle, params ulong[] types)
    {
        var results = await session.GetAttributesAsync(handle, types, cancel);
        return [.. types.Zip(results, (type, result) => new WireAttribute(type, result.Value.GetValueOrDefault()))];
    }

    private async Task<byte[]> ReadValueAsync(ulong handle, ulong type) => (await ReadAsync(handle, type))[0].Value.GetValueOrDefault().ToArray();

    private async Task<bool> MatchesAsync(ulong handle, params WireAttribute[] template) => (await session.FindAsync(template, cancel)).Contains(handle);

    // Returns the handle of the secret or private key, or 0 if it is missing and must not be created.
    private async Task<ulong> EnsureKeyAsync(byte[]? material, bool checkOnly)
    {
        WireAttribute[] template = [.. IdentityTemplate(Class), TrueAttribute(Cka.Token), .. UsageAttributes(publicKey: false)];
        if (await session.FindAsync([NumberAttribute(Cka.Class, Class), Label, TrueAttribute(Cka.Token)], cancel) is [var found, ..])
        {
            _id = key.IdBytes ?? await ReadValueAsync(found, Cka.Id);
            return await RequireSameAsync(found, material);
        }

        if (checkOnly)
        {
            return 0;
        }

        return material is null ? await GenerateAsync(template) : await ImportAsync(material, template);
    }

    // Returns the existing key if it matches the seed. The seed's material is imported as a session key to compare it.
    private async Task<ulong> RequireSameAsync(ulong existing, byte[]? material)
    {
        var fingerprintType = Class == Cko.SecretKey ? Cka.CheckValue : Cka.PublicKeyInfo;
        var hasSameSize = key.KmsSpec?.RsaBits is { } bits
            ? (await ReadValueAsync(existing, Cka.Modulus)).Length == bits / 8
            : await MatchesAsync(existing, SizeAttribute);
        var hasSameMaterial = true;
        if (material is not null)
        {
            var existingValue = await ReadValueAsync(existing, fingerprintType);
            var temporary = await ImportAsync(material, IdentityTemplate(Class));
            hasSameMaterial = Enumerable.SequenceEqual(existingValue, await ReadValueAsync(temporary, fingerprintType));
        }

        return hasSameSize && hasSameMaterial && await MatchesAsync(existing, IdentityTemplate(Class))
            ? existing
            : throw new RefusalException(
                $"The HSM has the key {key} with another spec, id or material than the seed file.",
                "Delete that key, or use another label."
            );
    }

    private async Task<ulong> GenerateAsync(WireAttribute[] template)
    {
        var mechanism = new WireMechanism(key.Kind.Generation, Shape: 0);
        WireAttribute[] size = key.Kind.Type == Ckk.Rsa ? [SizeAttribute, new(Cka.PublicExponent, Exponent)] : [SizeAttribute];
        return Class == Cko.SecretKey
            ? await session.GenerateKeyAsync(mechanism, [.. template, .. size], cancel)
            : (await session.GenerateKeyPairAsync(mechanism, [.. PublicTemplate(), .. size], template, cancel)).PrivateHandle;
    }

    // Imports through a temporary AES key, because the HSM reads PKCS#8 only when it unwraps a key.
    private async Task<ulong> ImportAsync(byte[] material, WireAttribute[] template)
    {
        using var aes = Aes.Create();
        var transportKey = await session.CreateObjectAsync(
            [NumberAttribute(Cka.Class, Cko.SecretKey), NumberAttribute(Cka.KeyType, Ckk.Aes), new(Cka.Value, aes.Key), TrueAttribute(Cka.Unwrap)],
            cancel
        );
        var handle = await session.UnwrapKeyAsync(new(Ckm.AesKeyWrapKwp, 0), transportKey, aes.EncryptKeyWrapPadded(material), template, cancel);
        await session.DestroyObjectAsync(transportKey, cancel);
        return handle;
    }

    private async Task EnsureCertificateAsync()
    {
        WireAttribute[] names = [NumberAttribute(Cka.Class, Cko.Certificate), Label, new(Cka.Id, _id), TrueAttribute(Cka.Token)];
        if (key.Certificate is not null && await session.FindAsync(names, cancel) is [])
        {
            using var certificate = X509Certificate2.CreateFromPem(key.Certificate);
            WireAttribute[] content =
            [
                NumberAttribute(Cka.CertificateType, X509),
                new(Cka.Subject, certificate.SubjectName.RawData),
                new(Cka.Issuer, certificate.IssuerName.RawData),
                new(Cka.Value, certificate.RawData),
            ];
            await session.CreateObjectAsync([.. names, .. content], cancel);
        }
    }

    private async Task EnsurePublicKeyAsync(ulong privateKey)
    {
        var values = await ReadAsync(privateKey, key.Kind.Type == Ckk.Rsa ? [Cka.Modulus, Cka.PublicExponent] : [Cka.EcParams, Cka.EcPoint]);
        if (await session.FindAsync([.. IdentityTemplate(Cko.PublicKey), .. values], cancel) is [])
        {
            await session.CreateObjectAsync([.. PublicTemplate(), .. values], cancel);
        }
    }
}
