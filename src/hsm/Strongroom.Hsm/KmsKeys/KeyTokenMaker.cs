using System.Buffers.Binary;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Time;
using Strongroom.Pkcs11;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.KmsKeys;

/// <summary>Creates key tokens, for new keys and for imported key material. Only this cluster can unwrap the imported key material.</summary>
internal sealed class KeyTokenMaker(KeyTokenSecrets secrets, Clock clock, ClusterMode mode)
{
    /// <summary>In place of a wrapping algorithm, for the material of a seed file.</summary>
    public const string NotWrapped = "NONE";

    private const int ExpirySize = sizeof(long);

    // The same time as in AWS.
    private static readonly TimeSpan ImportTokenLifetime = TimeSpan.FromHours(24);

    public Outcome<MadeToken> Make(KmsKeyId id, string spec, string usage) =>
        FindAllowedSpec(spec, usage)
            .Then<MadeToken>(kind =>
            {
                using KeyMaterial key = kind.Generate();
                return Seal(id, kind, usage, key);
            });

    /// <summary>
    /// Generates a key pair for an import. It returns the public key, with which the customer wraps key material, and a token. The token
    /// contains the private key and is valid for 24 hours.
    /// </summary>
    public Outcome<ImportKey> BeginImport(KmsKeyId id, string wrappingSpec)
    {
        if (KeySpec.Find(wrappingSpec) is not { Type: KeyType.Rsa } keySpec)
        {
            return Refusals.KmsKeySpec;
        }

        using KeyMaterial pair = keySpec.Generate();
        using SecretBuffer encoded = pair.Encode();
        using SecretBuffer content = SecretBuffer.Allocate(ExpirySize + encoded.Length);
        DateTimeOffset until = DateTimeOffset.FromUnixTimeSeconds((clock.Wall + ImportTokenLifetime).ToUnixTimeSeconds());
        BinaryPrimitives.WriteInt64BigEndian(content.Span, until.ToUnixTimeSeconds());
        encoded.Span.CopyTo(content.Span[ExpirySize..]);
        return new ImportKey(secrets.SealImport(id.ToString(), content.Span), PublicKeyOf(pair), until);
    }

    /// <summary>Unwraps imported key material and returns it as a token.</summary>
    /// <param name="importToken">The token from <see cref="BeginImport"/>.</param>
    /// <param name="algorithm">The wrapping algorithm, with AWS's name. NONE for a test key, which is not wrapped and has no import token.</param>
    public Outcome<MadeToken> FinishImport(
        KmsKeyId id,
        ReadOnlyMemory<byte> importToken,
        string algorithm,
        ReadOnlyMemory<byte> wrapped,
        string spec,
        string usage
    )
    {
        if (algorithm == NotWrapped && importToken.IsEmpty)
        {
            return Import(id, spec, usage, kind => KeyImport.FromUnwrapped(kind.Class, kind.Type, wrapped.Span, mode));
        }

        Outcome<KeyMaterial> opened = OpenImportToken(id, importToken);
        if (!opened.IsOk)
        {
            return opened.Cause;
        }

        using KeyMaterial unwrappingKey = opened.Value;
        return Import(id, spec, usage, kind => Unwrap(kind, unwrappingKey, algorithm, wrapped.Span));
    }

    /// <summary>Returns the SubjectPublicKeyInfo of a key pair; empty for symmetric and HMAC keys.</summary>
    public static ReadOnlyMemory<byte> PublicKeyOf(KeyMaterial key) =>
        Array.Find(key.PublicAttributes(), attribute => attribute.Type == AttributeType.PublicKeyInfo).Value;

    /// <summary>Returns the key spec with this name, if the cluster's mode allows it and it has this usage.</summary>
    public Outcome<KeySpec> FindAllowedSpec(string spec, string usage) =>
        KeySpec.Find(spec) is { } keySpec && keySpec.Row.AlgorithmsFor(usage).Length > 0 && IsAllowed(keySpec) ? keySpec : Refusals.KmsKeySpec;

    private bool IsAllowed(KeySpec kind) => mode != ClusterMode.Fips || kind.IsApproved;

    private Outcome<MadeToken> Import(KmsKeyId id, string spec, string usage, Func<KeySpec, Outcome<KeyMaterial>> readKey)
    {
        Outcome<KeySpec> keySpec = FindAllowedSpec(spec, usage);
        Outcome<KeyMaterial> imported = keySpec.Then(readKey);
        if (!imported.IsOk)
        {
            return imported.Cause;
        }

        using KeyMaterial key = imported.Value;
        return keySpec.Value.Fits(key) ? Seal(id, keySpec.Value, usage, key) : Refusals.KmsImportWrong;
    }

    private MadeToken Seal(KmsKeyId id, KeySpec spec, string usage, KeyMaterial key)
    {
        var token = new KeyToken(id, spec, usage, MaterialIdOf(id, key), key);
        using SecretBuffer encoded = token.Encode();
        return new MadeToken(secrets.Seal(id.ToString(), encoded.Span), token.MaterialId, PublicKeyOf(key));
    }

    // The same material of the same key always gets the same id. The id does not help an attacker to guess the material.
    private byte[] MaterialIdOf(KmsKeyId id, KeyMaterial key)
    {
        Span<byte> name = stackalloc byte[KmsKeyId.Size];
        id.Write(name);
        byte[] materialId = new byte[KeyToken.MaterialIdSize];
        using SecretBuffer secret = secrets.Derive("material id");
        using SecretBuffer encoded = key.Encode();
        HmacSha256.Compute(secret.Span, name, materialId, encoded.Span);
        return materialId;
    }

    private Outcome<KeyMaterial> OpenImportToken(KmsKeyId id, ReadOnlyMemory<byte> importToken)
    {
        try
        {
            using SecretBuffer content = secrets.Epochs.Imports.OpenSecret(id.ToString(), importToken);
            var until = DateTimeOffset.FromUnixTimeSeconds(BinaryPrimitives.ReadInt64BigEndian(content.Span));
            return until > clock.Wall ? KeyEncoding.Open(content.Span[ExpirySize..]) : Refusals.KmsImportExpired;
        }
        catch (Exception failure) when (failure is FormatException or UnknownEpochException)
        {
            return Refusals.KmsImportToken;
        }
    }

    private Outcome<KeyMaterial> Unwrap(KeySpec keySpec, KeyMaterial unwrappingKey, string algorithm, ReadOnlySpan<byte> wrapped)
    {
        (ulong hash, ulong mgf) = algorithm.EndsWith("SHA_1", StringComparison.Ordinal) ? (Ckm.Sha1, Ckg.Mgf1Sha1) : (Ckm.Sha256, Ckg.Mgf1Sha256);
        var oaep = new MechanismCall(Ckm.RsaPkcsOaep, ParameterShape.Oaep, Hash: hash, Mgf: mgf);
        var rsaAes = new MechanismCall(Ckm.RsaAesKeyWrap, ParameterShape.RsaAesWrap, Bits: 256, Hash: hash, Mgf: mgf);
        MechanismCall? chosen = algorithm switch
        {
            "RSAES_OAEP_SHA_1" or "RSAES_OAEP_SHA_256" when keySpec.Type != KeyType.Rsa => oaep,
            "RSA_AES_KEY_WRAP_SHA_1" or "RSA_AES_KEY_WRAP_SHA_256" => rsaAes,
            _ => null,
        };
        if (chosen is not { } call)
        {
            return Refusals.KmsAlgorithm;
        }

        Mechanism mechanism = MechanismCatalog.Find(call.Number, Use.Unwrap)!;
        Outcome<KeyMaterial> key = mechanism.Unwrap(call, unwrappingKey, wrapped, new KeyTarget(keySpec.Class, keySpec.Type), mode);
        return key.IsOk ? key : Refusals.KmsImportWrong;
    }
}
