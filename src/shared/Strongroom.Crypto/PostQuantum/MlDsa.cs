using System.Runtime.CompilerServices;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Digests;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Crypto.Signers;

namespace Strongroom.Crypto;

/// <summary>ML-DSA and HashML-DSA (FIPS 204). libcrypto computes them from version 3.5 on, BouncyCastle otherwise.</summary>
public static class MlDsa
{
    /// <summary>Length of a message representative μ, in bytes.</summary>
    public const int RepresentativeSize = 64;

    private const int RandomSize = 32; // the random value rnd in FIPS 204, algorithm 2

    /// <summary>Signs a message of any length (FIPS 204 5.2).</summary>
    /// <param name="secretKey">The seed or the expanded key.</param>
    /// <param name="context">At most 255 bytes.</param>
    /// <param name="deterministic">True: without random bytes (3.4). False: hedged.</param>
    public static byte[] Sign(MlDsaParameterSet set, ReadOnlySpan<byte> secretKey, ReadOnlySpan<byte> context, bool deterministic, ReadOnlySpan<byte> message)
    {
        using var stream = MlDsaStream.ForSigning(set, secretKey, context, deterministic);
        stream.Update(message);
        return stream.Sign();
    }

    /// <summary>Verifies a signature (FIPS 204 5.3).</summary>
    public static bool Verify(
        MlDsaParameterSet set,
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> context,
        ReadOnlySpan<byte> message,
        ReadOnlySpan<byte> signature
    )
    {
        using var stream = MlDsaStream.ForVerifying(set, publicKey, context);
        stream.Update(message);
        return stream.Verify(signature);
    }

    /// <summary>Signs a hash (HashML-DSA, FIPS 204 5.4.1).</summary>
    /// <param name="secretKey">The seed or the expanded key.</param>
    /// <param name="context">At most 255 bytes.</param>
    /// <param name="deterministic">True: without random bytes. False: hedged.</param>
    /// <param name="hash">As long as the output of the hash function.</param>
    public static byte[] SignHash(
        MlDsaParameterSet set,
        ReadOnlySpan<byte> secretKey,
        ReadOnlySpan<byte> context,
        bool deterministic,
        DigestAlgorithm algorithm,
        ReadOnlySpan<byte> hash
    )
    {
        var message = EncodeHashMessage(context, algorithm, hash);
        using var native = NativePostQuantumKey.TryOpen(set, secretKey);
        if (native is not null)
        {
            return native.Sign(native.RepresentativeOf(message), deterministic);
        }

        var random = new byte[RandomSize]; // All zero for a deterministic signature.
        if (!deterministic)
        {
            RandomSource.FillSecret(random);
        }

        var key = set.Open(secretKey) ?? throw PostQuantumParameterSet.Malformed();
        return SignInternal(key, random, message, offset: 0, message.Length);
    }

    /// <summary>Verifies the signature of a hash (HashML-DSA, FIPS 204 5.4.1).</summary>
    public static bool VerifyHash(
        MlDsaParameterSet set,
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> context,
        DigestAlgorithm algorithm,
        ReadOnlySpan<byte> hash,
        ReadOnlySpan<byte> signature
    )
    {
        var message = EncodeHashMessage(context, algorithm, hash);
        using var native = NativePostQuantumKey.TryOpenPublic(set, publicKey);
        if (native is not null)
        {
            return signature.Length == set.SignatureSize && native.Verify(native.RepresentativeOf(message), signature);
        }

        return signature.Length == set.SignatureSize
            && set.OpenPublic(publicKey) is { } key
            && VerifyInternal(key, message, offset: 0, message.Length, signature.ToArray());
    }

    /// <summary>
    /// Signs a message representative μ that the caller has computed. μ is SHAKE256 of two parts: SHAKE256 of the public key, and the
    /// message with its context (FIPS 204 6.2, algorithm 7, line 6).
    /// </summary>
    /// <param name="secretKey">The seed or the expanded key.</param>
    /// <param name="deterministic">True: without random bytes. False: hedged.</param>
    /// <param name="representative">μ, 64 bytes.</param>
    public static byte[] SignRepresentative(MlDsaParameterSet set, ReadOnlySpan<byte> secretKey, bool deterministic, ReadOnlySpan<byte> representative)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(representative.Length, RepresentativeSize);
        using var native = NativePostQuantumKey.TryOpen(set, secretKey);
        if (native is not null)
        {
            return native.Sign(representative, deterministic);
        }

        ICipherParameters key = set.Open(secretKey) ?? throw PostQuantumParameterSet.Malformed();
        var parameters = deterministic ? key : new ParametersWithRandom(key, DrawnRandom.Instance);
        return CreateSignerForMu(set, signs: true, parameters, deterministic, representative).GenerateSignature();
    }

    /// <summary>Verifies the signature of a message representative μ (FIPS 204 6.3, algorithm 8, from line 8).</summary>
    public static bool VerifyRepresentative(
        MlDsaParameterSet set,
        ReadOnlySpan<byte> publicKey,
        ReadOnlySpan<byte> representative,
        ReadOnlySpan<byte> signature
    )
    {
        if (signature.Length != set.SignatureSize)
        {
            return false;
        }

        using var native = NativePostQuantumKey.TryOpenPublic(set, publicKey);
        if (native is not null)
        {
            return native.Verify(representative, signature);
        }

        return set.OpenPublic(publicKey) is { } key
            && CreateSignerForMu(set, signs: false, key, deterministic: true, representative).VerifySignature(signature.ToArray());
    }

    private static MLDsaSigner CreateSignerForMu(
        MlDsaParameterSet set,
        bool signs,
        ICipherParameters key,
        bool deterministic,
        ReadOnlySpan<byte> representative
    )
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(representative.Length, RepresentativeSize);
        var signer = new MLDsaSigner(set.Parameters, deterministic);
        MessageDigest(signer) = new GivenRepresentative(representative.ToArray()); // makes BouncyCastle use our μ
        signer.Init(signs, key);
        return signer;
    }

    // M' in FIPS 204, algorithm 4: 1, the length of the context, the context, the object identifier of the hash function, and the hash.
    private static byte[] EncodeHashMessage(ReadOnlySpan<byte> context, DigestAlgorithm algorithm, ReadOnlySpan<byte> hash)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(hash.Length, algorithm.Size);
        return [1, checked((byte)context.Length), .. context, .. algorithm.Oid, .. hash];
    }

    // ML-DSA.Sign_internal and Verify_internal (FIPS 204 6.2 and 6.3). BouncyCastle's public HashMLDsaSigner only supports SHA-512 and
    // always hashes the data itself. PKCS#11 has ten hash functions, and mechanisms whose input is the hash.
    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern byte[] SignInternal(MLDsaPrivateKeyParameters key, byte[] random, byte[] message, int offset, int length);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern bool VerifyInternal(MLDsaPublicKeyParameters key, byte[] message, int offset, int length, byte[] signature);

    // BouncyCastle always computes μ itself, with this hash function.
    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "m_msgRepDigest")]
    private static extern ref ShakeDigest MessageDigest(MLDsaSigner signer);

    // A SHAKE256 whose first output is the caller's μ. BouncyCastle's signer first asks for μ, and then uses the same object for its other
    // hashes.
    private sealed class GivenRepresentative(byte[] representative) : ShakeDigest(256)
    {
        private bool _hasReturnedRepresentative;

        public override int OutputFinal(byte[] output, int outOff, int outLen)
        {
            if (_hasReturnedRepresentative)
            {
                return base.OutputFinal(output, outOff, outLen);
            }

            _hasReturnedRepresentative = true;
            Reset();
            representative.CopyTo(output.AsSpan(outOff, outLen));
            return outLen;
        }
    }
}
