namespace Strongroom.Crypto;

/// <summary>
/// The test that every generated key pair must pass before it can be used (FIPS 140-3 IG 10.3.A): the public key verifies a signature of
/// the private key, or both sides of a key agreement get the same secret.
/// </summary>
public static class PairwiseConsistency
{
    /// <exception cref="SelfTestException">The test failed. This process must not continue.</exception>
    public static void Test(EvpKey pair) => Test(pair, pair);

    /// <summary>Tests an ML-DSA or ML-KEM key pair.</summary>
    /// <exception cref="SelfTestException">The test failed. This process must not continue.</exception>
    public static void Test(PostQuantumParameterSet set, ReadOnlySpan<byte> seed, byte[] publicKey)
    {
        var consistent = set is MlDsaParameterSet signing
            ? CanSignAndVerifyMlDsa(signing, seed, publicKey)
            : CanDecapsulate((MlKemParameterSet)set, seed, publicKey);
        if (!consistent)
        {
            throw new SelfTestException("pairwise consistency", $"a generated {set} key can't verify its own signature or decapsulate its own ciphertext");
        }
    }

    internal static void Test(EvpKey privateHalf, EvpKey publicHalf)
    {
        bool consistent;
        if (privateHalf.Raw is null) // RSA or ECDSA
        {
            var scheme = privateHalf.Curve is null ? SignatureScheme.Pkcs1(DigestAlgorithm.Sha256) : SignatureScheme.Ecdsa;
            consistent = CanSignAndVerify(privateHalf, scheme, publicHalf);
        }
        else
        {
            using var publicOnly = EvpKey.OpenRawPublic(privateHalf.Raw, publicHalf.ReadRawPublic());
            consistent =
                privateHalf.Raw == RawCurve.Ed25519 ? CanSignAndVerifyEd25519(privateHalf, publicOnly) : CanAgree(privateHalf, publicOnly, privateHalf.Raw);
        }

        if (!consistent)
        {
            throw new SelfTestException(
                "pairwise consistency",
                $"a generated key of {privateHalf.Bits} bits can't verify its own signature, or both sides of a key agreement get different secrets"
            );
        }
    }

    private static bool CanSignAndVerify(EvpKey signer, in SignatureScheme scheme, EvpKey verifier)
    {
        Span<byte> digest = stackalloc byte[32];
        Span<byte> signature = stackalloc byte[1024];
        RandomSource.Fill(digest);
        signature = signature[..signer.SignatureSize];
        signer.Sign(scheme, digest, signature);
        return verifier.Verify(scheme, digest, signature);
    }

    private static bool CanSignAndVerifyMlDsa(MlDsaParameterSet set, ReadOnlySpan<byte> seed, byte[] publicKey)
    {
        var signature = MlDsa.Sign(set, seed, context: default, deterministic: false, "pairwise"u8);
        return MlDsa.Verify(set, publicKey, context: default, "pairwise"u8, signature);
    }

    private static bool CanSignAndVerifyEd25519(EvpKey signer, EvpKey verifier)
    {
        Span<byte> data = stackalloc byte[32];
        Span<byte> signature = stackalloc byte[Ed25519.SignatureSize];
        RandomSource.Fill(data);
        signer.SignWhole(data, signature);
        return verifier.VerifyWhole(data, signature);
    }

    internal static bool CanDecapsulate(MlKemParameterSet set, ReadOnlySpan<byte> seed, byte[] publicKey)
    {
        var ciphertext = new byte[set.CiphertextSize];
        using var sent = MlKem.Encapsulate(set, publicKey, ciphertext);
        using var received = MlKem.Decapsulate(set, seed, ciphertext);
        return sent is not null && sent.Span.SequenceEqual(received.Span);
    }

    // Runs a key agreement with a temporary second key and compares the results of both sides (SP 800-56A 5.6.2.1.4).
    private static bool CanAgree(EvpKey privateHalf, EvpKey publicHalf, RawCurve curve)
    {
        Span<byte> secret = stackalloc byte[RawCurve.KeySize];
        RandomSource.FillSecret(secret);
        using var other = EvpKey.OpenRawPrivate(curve, secret);
        using var otherPublic = EvpKey.OpenRawPublic(curve, other.ReadRawPublic());
        using var mine = privateHalf.Agree(otherPublic);
        using var theirs = other.Agree(publicHalf);
        return mine is not null && theirs is not null && mine.Span.SequenceEqual(theirs.Span);
    }
}
