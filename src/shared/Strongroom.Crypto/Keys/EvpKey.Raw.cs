using System.Diagnostics.CodeAnalysis;
using BouncyCastle25519 = Org.BouncyCastle.Math.EC.Rfc8032.Ed25519;

namespace Strongroom.Crypto;

public sealed unsafe partial class EvpKey
{
    /// <summary>The curve of an Ed25519 or X25519 key; null for others.</summary>
    public RawCurve? Raw { get; private init; }

    /// <summary>Generates an Ed25519 or X25519 key pair and tests it.</summary>
    /// <exception cref="SelfTestException">The new key can't verify its own signature, or a key agreement with it gives two different
    /// secrets.</exception>
    public static EvpKey GenerateRaw(RawCurve curve)
    {
        using var seed = SecretBuffer.Allocate(RawCurve.KeySize);
        RandomSource.FillSecret(seed.Span);
        var generated = OpenRawPrivate(curve, seed.Span);
        PairwiseConsistency.Test(generated);
        return generated;
    }

    /// <summary>Opens a private key and computes its public key.</summary>
    /// <param name="seed">32 bytes, as in RFC 8032 and RFC 7748.</param>
    public static EvpKey OpenRawPrivate(RawCurve curve, ReadOnlySpan<byte> seed)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(seed.Length, RawCurve.KeySize);
        fixed (byte* start = seed)
        {
            var key = LibCrypto.EVP_PKEY_new_raw_private_key_ex(LibCrypto.Context, curve.Name, null, start, RawCurve.KeySize);
            return new EvpKey(LibCrypto.Must(key, "EVP_PKEY_new_raw_private_key_ex"), curve: null) { Raw = curve };
        }
    }

    /// <summary>Opens a public key.</summary>
    /// <param name="point">32 bytes.</param>
    public static EvpKey OpenRawPublic(RawCurve curve, ReadOnlySpan<byte> point)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(point.Length, RawCurve.KeySize);
        fixed (byte* start = point)
        {
            var key = LibCrypto.EVP_PKEY_new_raw_public_key_ex(LibCrypto.Context, curve.Name, null, start, RawCurve.KeySize);
            return new EvpKey(LibCrypto.Must(key, "EVP_PKEY_new_raw_public_key_ex"), curve: null) { Raw = curve };
        }
    }

    /// <summary>
    /// Opens a public key that was received from outside the HSM. libcrypto accepts any 32 bytes. So for Ed25519 we check with BouncyCastle
    /// that they are a point of the correct order (SP 800-186 D.1.3.2).
    /// X25519 accepts any 32 bytes by design (RFC 7748 5), except for a few that give the shared secret zero with every private key.
    /// libcrypto detects these when it computes a shared secret.
    /// </summary>
    /// <param name="point">32 bytes.</param>
    /// <param name="key">The opened key, or null if the bytes are not a valid public key.</param>
    public static bool TryOpenRawPublic(RawCurve curve, ReadOnlySpan<byte> point, [NotNullWhen(true)] out EvpKey? key)
    {
        key = null;
        if (curve == RawCurve.Ed25519 && !BouncyCastle25519.ValidatePublicKeyFull(point.ToArray(), 0))
        {
            return false;
        }

        var opened = OpenRawPublic(curve, point);
        if (curve == RawCurve.X25519)
        {
            // The text only serves as a 32-byte key. Every private key detects a point of low order.
            using var anyPrivateKey = OpenRawPrivate(curve, "any private key finds low orders"u8);
            using var secret = anyPrivateKey.Agree(opened);
            if (secret is null)
            {
                opened.Dispose();
                return false;
            }
        }

        key = opened;
        return true;
    }

    /// <summary>Returns the 32 bytes of the public key.</summary>
    public byte[] ReadRawPublic()
    {
        using var lease = new Lease(this);
        var point = new byte[RawCurve.KeySize];
        nuint length = RawCurve.KeySize;
        fixed (byte* output = point)
        {
            LibCrypto.Must(LibCrypto.EVP_PKEY_get_raw_public_key(handle, output, &length), "EVP_PKEY_get_raw_public_key");
        }

        return point;
    }

    /// <summary>Returns the 32 bytes of the private key.</summary>
    public SecretBuffer ReadRawPrivate()
    {
        using var lease = new Lease(this);
        using var seed = SecretBuffer.Allocate(RawCurve.KeySize);
        nuint length = 0;

        // Don't use EVP_PKEY_get_raw_private_key. It frees a copy of the key without clearing it, and malloc does not
        // overwrite the last 8 bytes of a freed block.
        var result = LibCrypto.EVP_PKEY_get_octet_string_param(handle, "priv", seed.Pointer, RawCurve.KeySize, &length);
        LibCrypto.Must(result, "EVP_PKEY_get_octet_string_param(priv)");
        return seed.Move();
    }

    /// <summary>Signs with Ed25519 (RFC 8032 5.1.6). The input is the data, of any length, not its hash.</summary>
    /// <param name="signature">Receives 64 bytes.</param>
    public void SignWhole(ReadOnlySpan<byte> data, Span<byte> signature)
    {
        using var lease = new Lease(this);
        Ed25519.SignWith(handle, properties: null, data, signature);
    }

    /// <summary>Verifies an Ed25519 signature (RFC 8032 5.1.7).</summary>
    /// <param name="signature">Any length.</param>
    public bool VerifyWhole(ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature)
    {
        using var lease = new Lease(this);
        return signature.Length == SignatureSize && Ed25519.VerifyWith(handle, properties: null, data, signature);
    }
}
