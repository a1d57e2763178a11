using System.Buffers;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;

namespace Strongroom.Hsm.KmsKeys;

/// <summary>
/// An operation of KMS keys, with AWS's name for it. Encrypting data under a symmetric key is not among them. <c>KeyAlgorithm.Table.cs</c>
/// lists all of them.
/// </summary>
/// <param name="Name">For example RSASSA_PSS_SHA_256.</param>
internal sealed partial record KeyAlgorithm(string Name, KeyAlgorithm.Work Run)
{
    /// <summary>Uses a key once.</summary>
    /// <param name="key">The private or secret key.</param>
    /// <param name="data">The input; for a key agreement the other party's point.</param>
    /// <param name="output">Receives the result; for an encapsulation the ciphertext and the secret.</param>
    public delegate Outcome Work(Use use, KeyMaterial key, bool isDigest, ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature, IBufferWriter<byte> output);

    /// <summary>AWS's name for encryption with a symmetric key. It is not in the table.</summary>
    public const string Symmetric = KmsKeySpec.Symmetric;

    /// <summary>Null for AWS's algorithms. Otherwise this one only verifies, with the keys of the named algorithm.</summary>
    private string? VerifyVariantOf { get; init; }

    /// <summary>Returns the mechanism for <see cref="FipsRules"/>. Null if this algorithm is always approved.</summary>
    public Mechanisms.MechanismCall? MechanismOf(bool isDigest)
    {
        if (Name == "ED25519_PH_SHA_512")
        {
            return new(Pkcs11.Ckm.Eddsa, Bits: 1); // 1: the prehash form
        }

        if (VerifyVariantOf is not null)
        {
            return new(Pkcs11.Ckm.RsaPkcsPss, Bits: FipsRules.AnySalt);
        }

        return isDigest && Name.StartsWith("ECDSA_", StringComparison.Ordinal) ? new(Pkcs11.Ckm.Ecdsa) : null;
    }

    /// <summary>Returns the name if an algorithm has it, otherwise null. For the labels of metrics.</summary>
    public static string? FindKnownName(string name) => Array.Find(All, algorithm => algorithm.Name == name)?.Name;

    /// <summary>Returns the algorithm with this name, or null if the key can't be used for it.</summary>
    public static KeyAlgorithm? Find(string name, KeyToken token, Use use)
    {
        KeyAlgorithm? match = Array.Find(All, algorithm => algorithm.Name == name);
        // Key specs don't list the *_ANY_SALT algorithms. Such an algorithm can verify if its base algorithm is listed.
        string listedName = use == Use.Verify && match?.VerifyVariantOf is { } baseName ? baseName : name;
        return match is not null && token.Spec.Row.AlgorithmsFor(token.Usage).Contains(listedName) ? match : null;
    }

    private static Outcome ComputeOrVerifyMac(
        DigestAlgorithm hash,
        Use use,
        KeyMaterial key,
        ReadOnlySpan<byte> data,
        ReadOnlySpan<byte> mac,
        IBufferWriter<byte> output
    )
    {
        Span<byte> computed = stackalloc byte[hash.Size];
        Hmac.Compute(hash, ((SecretKey)key).Value, data, computed);
        if (use == Use.Sign)
        {
            output.Write(computed);
            return Outcome.Ok;
        }

        if (use != Use.Verify)
        {
            return Refusals.KmsAlgorithm;
        }

        bool isValid = System.Security.Cryptography.CryptographicOperations.FixedTimeEquals(computed, mac);
        return isValid ? Outcome.Ok : MechanismRefusals.SignatureInvalid;
    }

    private static Outcome SignOrVerify(
        DigestAlgorithm hash,
        SignatureScheme scheme,
        Use use,
        KeyMaterial key,
        bool isDigest,
        ReadOnlySpan<byte> data,
        ReadOnlySpan<byte> signature,
        IBufferWriter<byte> output
    )
    {
        EvpKey evp = ((AsymmetricKey)key).Evp;
        Span<byte> digest = stackalloc byte[hash.Size];
        if (!isDigest)
        {
            Digest.Compute(hash, data, digest);
        }
        else if (data.Length == hash.Size)
        {
            data.CopyTo(digest);
        }
        else
        {
            return MechanismRefusals.DataLength;
        }

        // AWS encodes ECDSA signatures in DER.
        bool isEcdsa = scheme.Kind == SignatureKind.Ecdsa;
        Span<byte> rawSignature = stackalloc byte[evp.SignatureSize]; // for ECDSA, this is r followed by s
        if (use == Use.Sign)
        {
            evp.Sign(scheme, digest, rawSignature);
            Span<byte> der = stackalloc byte[isEcdsa ? EcdsaSignature.MaxDerSize(rawSignature.Length / 2) : 0];
            output.Write(isEcdsa ? der[..EcdsaSignature.ToDer(rawSignature, der)] : rawSignature);
            return Outcome.Ok;
        }

        if (use != Use.Verify)
        {
            return Refusals.KmsAlgorithm;
        }

        bool isWellFormed = isEcdsa
            ? EcdsaSignature.TryFromDer(signature, rawSignature)
            : signature.Length == rawSignature.Length && signature.TryCopyTo(rawSignature);
        return isWellFormed && evp.Verify(scheme, digest, rawSignature) ? Outcome.Ok : MechanismRefusals.SignatureInvalid;
    }

    private static Outcome SignOrVerifyEd25519(
        Use use,
        KeyMaterial key,
        bool isDigest,
        ReadOnlySpan<byte> data,
        ReadOnlySpan<byte> signature,
        IBufferWriter<byte> output
    )
    {
        EvpKey evp = ((RawKey)key).Evp;
        if (isDigest || use is not (Use.Sign or Use.Verify))
        {
            return Refusals.KmsAlgorithm;
        }

        if (use == Use.Verify)
        {
            bool isValid = signature.Length == Ed25519.SignatureSize && evp.VerifyWhole(data, signature);
            return isValid ? Outcome.Ok : MechanismRefusals.SignatureInvalid;
        }

        evp.SignWhole(data, output.GetSpan(Ed25519.SignatureSize)[..Ed25519.SignatureSize]);
        output.Advance(Ed25519.SignatureSize);
        return Outcome.Ok;
    }

    // As in AWS, the input must be a SHA-512 digest. Ed25519ph treats it as the message, and so hashes it again.
    private static Outcome SignOrVerifyEd25519ph(
        Use use,
        KeyMaterial key,
        bool isDigest,
        ReadOnlySpan<byte> data,
        ReadOnlySpan<byte> signature,
        IBufferWriter<byte> output
    )
    {
        EvpKey evp = ((RawKey)key).Evp;
        if (!isDigest || use is not (Use.Sign or Use.Verify))
        {
            return Refusals.KmsAlgorithm;
        }

        if (data.Length != DigestAlgorithm.Sha512.Size)
        {
            return MechanismRefusals.DataLength;
        }

        if (use == Use.Verify)
        {
            return Ed25519Variant.Verify(evp.ReadRawPublic(), Ed25519Form.Prehash, default, data, signature) ? Outcome.Ok : MechanismRefusals.SignatureInvalid;
        }

        using SecretBuffer seed = evp.ReadRawPrivate();
        Ed25519Variant.Sign(seed.Span, Ed25519Form.Prehash, default, data, output.GetSpan(Ed25519.SignatureSize)[..Ed25519.SignatureSize]);
        output.Advance(Ed25519.SignatureSize);
        return Outcome.Ok;
    }

    private static Outcome SignOrVerifyMlDsa(
        Use use,
        KeyMaterial key,
        bool isDigest,
        ReadOnlySpan<byte> data,
        ReadOnlySpan<byte> signature,
        IBufferWriter<byte> output
    )
    {
        var mlDsa = (PostQuantumKey)key;
        var set = (MlDsaParameterSet)mlDsa.Set;
        if (isDigest && data.Length != MlDsa.RepresentativeSize)
        {
            return MechanismRefusals.DataLength;
        }

        if (use == Use.Sign)
        {
            byte[] newSignature = isDigest
                ? MlDsa.SignRepresentative(set, mlDsa.Secret, deterministic: false, data)
                : MlDsa.Sign(set, mlDsa.Secret, default, deterministic: false, data);
            output.Write(newSignature);
            return Outcome.Ok;
        }

        if (use != Use.Verify)
        {
            return Refusals.KmsAlgorithm;
        }

        bool isValid = isDigest
            ? MlDsa.VerifyRepresentative(set, mlDsa.PublicKey, data, signature)
            : MlDsa.Verify(set, mlDsa.PublicKey, default, data, signature);
        return isValid ? Outcome.Ok : MechanismRefusals.SignatureInvalid;
    }

    private static Outcome RunOaep(DigestAlgorithm hash, Use use, KeyMaterial key, ReadOnlySpan<byte> data, IBufferWriter<byte> output)
    {
        var rsa = (RsaKey)key;
        RsaEncryption scheme = RsaEncryption.Oaep(hash, hash, default);
        return use switch
        {
            Use.Encrypt => Mechanisms.Rsa.RsaCipher.Encrypt(scheme, rsa, data, output, MechanismRefusals.DataLength).WithoutValue(),
            Use.Decrypt => Mechanisms.Rsa.RsaCipher.Decrypt(scheme, rsa, data, output).WithoutValue(),
            _ => Refusals.KmsAlgorithm,
        };
    }

    private static Outcome DeriveEcdhSecret(Use use, KeyMaterial key, ReadOnlySpan<byte> point, IBufferWriter<byte> output)
    {
        var ec = (EcKey)key;
        if (use != Use.Derive)
        {
            return Refusals.KmsAlgorithm;
        }

        if (!EvpKey.TryOpenEcPublic(ec.Curve, point, out EvpKey? peer))
        {
            return MechanismRefusals.PeerInvalid;
        }

        using EvpKey peerKey = peer;
        using SecretBuffer? secret = ec.Evp.Agree(peerKey);
        if (secret is null)
        {
            return MechanismRefusals.PeerInvalid;
        }

        output.Write(secret.Span);
        return Outcome.Ok;
    }

    private static Outcome RunMlKem(Use use, KeyMaterial key, ReadOnlySpan<byte> ciphertext, IBufferWriter<byte> output)
    {
        var mlKem = (PostQuantumKey)key;
        var set = (MlKemParameterSet)mlKem.Set;
        if (use == Use.Encapsulate)
        {
            Span<byte> newCiphertext = output.GetSpan(set.CiphertextSize)[..set.CiphertextSize];
            using SecretBuffer shared = MlKem.Encapsulate(set, mlKem.PublicKey, newCiphertext)
                ?? throw new CryptoException("A stored ML-KEM key has no valid public key.");
            output.Advance(set.CiphertextSize);
            output.Write(shared.Span);
            return Outcome.Ok;
        }

        if (use != Use.Decapsulate)
        {
            return Refusals.KmsAlgorithm;
        }

        if (ciphertext.Length != set.CiphertextSize)
        {
            return MechanismRefusals.EncryptedDataLength;
        }

        using SecretBuffer secret = MlKem.Decapsulate(set, mlKem.Secret, ciphertext);
        output.Write(secret.Span);
        return Outcome.Ok;
    }
}
