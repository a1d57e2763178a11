using System.Text;

namespace Strongroom.Crypto;

/// <summary>
/// The known-answer tests that run before an HSM serves (FIPS 140-3 7.10). They test every approved algorithm once, through the code that
/// also serves requests. They show that this libcrypto follows the standards, but do not make it a validated module.
/// </summary>
public static partial class SelfTests
{
    private const string Verified = "01";
    private const string AesPlaintext = "6BC1BEE22E409F96E93D7E117393172A";

    private static readonly byte[] CbcKey = Convert.FromHexString("603DEB1015CA71BE2B73AEF0857D77811F352C073B6108D72D9810A30914DFF4");
    private static readonly byte[] CountingBytes = [.. Enumerable.Range(0, 32).Select(value => (byte)value)];
    private static readonly byte[] TwentyZeros = new byte[20];
    private static readonly byte[] CcmKey = Convert.FromHexString("404142434445464748494A4B4C4D4E4F");
    private static readonly byte[] CcmNonce = Convert.FromHexString("10111213141516");

    /// <summary>Whether a FIPS provider is loaded. It ran its own tests when it was loaded.</summary>
    public static bool FipsProvider => Binding.LibCrypto.FipsProvider;

    /// <summary>libcrypto's version, for logs.</summary>
    public static string LibraryVersion => Binding.LibCrypto.Version;

    /// <summary>Runs all tests, and returns their number. JIT compilation adds 0.3 s for ML-DSA and ML-KEM.</summary>
    /// <exception cref="SelfTestException">A test failed. The message names it. The process must not serve.</exception>
    public static int Run()
    {
        var tests = All.Where(test => !(FipsProvider && test.IsTooWeakForFips)).ToArray();
        foreach (var test in tests)
        {
            test.Run();
        }

        return tests.Length;
    }

    private static byte[] EncodeBoolean(bool isVerified) => [isVerified ? (byte)1 : (byte)0];

    private static byte[] Hash(DigestAlgorithm algorithm) => Hash(algorithm, "abc"u8);

    private static byte[] Hash(DigestAlgorithm algorithm, ReadOnlySpan<byte> data)
    {
        var output = new byte[algorithm.Size];
        Digest.Compute(algorithm, data, output);
        return output;
    }

    private static byte[] ComputeHmac(DigestAlgorithm algorithm)
    {
        var output = new byte[algorithm.Size];
        Hmac.Compute(algorithm, "Jefe"u8, "what do ya want for nothing?"u8, output);
        return output;
    }

    private static byte[] DeriveWithHkdf()
    {
        var key = new byte[22];
        var output = new byte[42];
        Array.Fill(key, (byte)0x0B);
        Hkdf.Derive(key, CountingBytes.AsSpan(0, 13), Convert.FromHexString("F0F1F2F3F4F5F6F7F8F9"), output);
        return output;
    }

    private static byte[] DeriveWithPbkdf2()
    {
        var output = new byte[64];
        PasswordDerivation.Pbkdf2(DigestAlgorithm.Sha256, "passwd"u8, "salt"u8, iterations: 1, output);
        return output;
    }

    private static byte[] DeriveWithScrypt()
    {
        var output = new byte[64];
        PasswordDerivation.Scrypt(password: default, salt: default, n: 16, r: 1, p: 1, output);
        return output;
    }

    private static byte[] Encrypted(CipherAlgorithm algorithm, byte[] key, ReadOnlySpan<byte> iv, string plaintext)
    {
        var output = new byte[48];
        var length = BlockCipher.Encrypt(algorithm, key, iv, padding: false, Convert.FromHexString(plaintext), output);
        return output[..length];
    }

    private static byte[] CbcEncrypted() => Encrypted(CipherAlgorithm.AesCbc, CbcKey, CountingBytes.AsSpan(0, 16), AesPlaintext);

    private static byte[] CbcDecrypted()
    {
        var output = new byte[48];
        var ciphertext = Convert.FromHexString("F58C4C04D6E5F1BA779EABFB5F7BFBD6");
        BlockCipher.TryDecrypt(CipherAlgorithm.AesCbc, CbcKey, CountingBytes.AsSpan(0, 16), padding: false, ciphertext, output, out var length);
        return output[..length];
    }

    private static byte[] GcmSealed()
    {
        var output = new byte[32];
        Aead.Seal(key: new byte[32], nonce: new byte[12], associated: default, plaintext: new byte[16], output);
        return output;
    }

    private static byte[] GcmOpened()
    {
        var output = new byte[16];
        var ciphertext = Convert.FromHexString("CEA7403D4D606B6E074EC5D3BAF39D18D0D1C8A799996BF0265B98B5D48AB919");
        return Aead.TryOpen(key: new byte[32], nonce: new byte[12], associated: [], ciphertext, output) ? output : [];
    }

    private static byte[] CtrEncrypted()
    {
        var counter = Convert.FromHexString("F0F1F2F3F4F5F6F7F8F9FAFBFCFDFEFF");
        return Encrypted(CipherAlgorithm.AesCtr, CbcKey, counter, AesPlaintext);
    }

    private static byte[] CcmSealed()
    {
        var output = new byte[8];
        Ccm.Seal(CcmKey, CcmNonce, associated: CountingBytes.AsSpan(0, 8), plaintext: [0x20, 0x21, 0x22, 0x23], output);
        return output;
    }

    private static byte[] CcmOpened()
    {
        var output = new byte[4];
        return Ccm.TryOpen(CcmKey, CcmNonce, CountingBytes.AsSpan(0, 8), Convert.FromHexString("7162015B4DAC255D"), output) ? output : [];
    }

    private static byte[] CmacComputed()
    {
        var output = new byte[16];
        using var mac = MacStream.AesCmac(CbcKey);
        mac.Update(Convert.FromHexString(AesPlaintext));
        mac.Finish(output);
        return output;
    }

    private static byte[] Wrapped() =>
        Encrypted(CipherAlgorithm.AesWrap, CountingBytes, iv: default, "00112233445566778899AABBCCDDEEFF000102030405060708090A0B0C0D0E0F");

    private static byte[] WrappedPadded()
    {
        var key = Convert.FromHexString("5840DF6E29B02AF1AB493B705BF16EA1AE8338F4DCC176A8");
        return Encrypted(CipherAlgorithm.AesWrapPad, key, iv: default, "C37B7E6492584340BED12207808941155068F738");
    }

    private static byte[] RsaSigned()
    {
        var hash = Hash(DigestAlgorithm.Sha256, TwentyZeros);
        var signature = new byte[256];
        using var key = EvpKey.FromPkcs8(Convert.FromHexString(RsaPrivateKey));
        key?.Sign(SignatureScheme.Pkcs1(DigestAlgorithm.Sha256), hash, signature);
        return signature;
    }

    private static byte[] PssVerified()
    {
        var hash = Hash(DigestAlgorithm.Sha256, TwentyZeros);
        var modulus = Convert.FromHexString(PssPublicModulus);
        Array.Reverse(modulus); // EvpKey takes little-endian numbers.
        using var key = EvpKey.OpenRsaPublic(modulus, e: [1, 0, 1]); // 65537
        var scheme = SignatureScheme.Pss(DigestAlgorithm.Sha256, DigestAlgorithm.Sha256, 32);
        return EncodeBoolean(key.Verify(scheme, hash, Convert.FromHexString(PssSignature)));
    }

    private static byte[] EcdsaVerified(EcCurve curve, DigestAlgorithm algorithm, string coordinates, string signature)
    {
        var hash = Hash(algorithm, "sample"u8);
        using var key = EvpKey.OpenEcPublic(curve, [4, .. Convert.FromHexString(coordinates)]); // 4: uncompressed
        return EncodeBoolean(key.Verify(SignatureScheme.Ecdsa, hash, Convert.FromHexString(signature)));
    }

    private static byte[] EcPairGenerated()
    {
        using var key = EvpKey.GenerateEc(EcCurve.P256); // Throws if the pairwise consistency test fails.
        return EncodeBoolean(isVerified: true);
    }

    private static byte[] Ed25519Signed()
    {
        var signature = new byte[64];
        Ed25519.Sign(Convert.FromHexString("4CCD089B28FF96DA9DB6C346EC114E0F5B8A319F35ABA624DA8CF6ED4FB8A6FB"), Encoding.ASCII.GetBytes("r"), signature);
        return signature;
    }
}
