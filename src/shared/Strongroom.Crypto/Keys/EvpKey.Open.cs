using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace Strongroom.Crypto;

public sealed unsafe partial class EvpKey
{
    /// <summary>Generates an RSA key pair (FIPS 186-5 A.1) and tests it.</summary>
    /// <param name="exponent">The public exponent, little-endian: odd, at least 65537.</param>
    /// <exception cref="SelfTestException">The new key can't verify its own signature.</exception>
    public static EvpKey GenerateRsa(int bits, ReadOnlySpan<byte> exponent)
    {
        var size = (uint)bits;
        fixed (byte* e = exponent)
        {
            var parameters = stackalloc OsslParam[] { OsslParam.UInt32("bits"u8, &size), OsslParam.Number("e"u8, e, exponent.Length), OsslParam.End };
            return Generate("RSA", parameters, curve: null);
        }
    }

    /// <summary>Generates an EC key pair (FIPS 186-5 A.2) and tests it.</summary>
    /// <exception cref="SelfTestException">The new key can't verify its own signature.</exception>
    public static EvpKey GenerateEc(EcCurve curve)
    {
        var parameters = stackalloc OsslParam[] { OsslParam.Text("group"u8, curve.NativeName, curve.Name.Length), OsslParam.End };
        return Generate("EC", parameters, curve);
    }

    /// <summary>Opens an RSA public key. All numbers are little-endian, as OSSL_PARAM needs them.</summary>
    public static EvpKey OpenRsaPublic(ReadOnlySpan<byte> n, ReadOnlySpan<byte> e)
    {
        fixed (byte* pn = n)
        fixed (byte* pe = e)
        {
            var parameters = stackalloc OsslParam[] { OsslParam.Number("n"u8, pn, n.Length), OsslParam.Number("e"u8, pe, e.Length), OsslParam.End };
            return FromData("RSA", LibCrypto.SelectPublicKey, parameters, curve: null);
        }
    }

    /// <summary>Opens an RSA private key (little-endian). Only <see cref="IsConsistent"/> checks the numbers.</summary>
    public static EvpKey OpenRsaPrivate(
        ReadOnlySpan<byte> n,
        ReadOnlySpan<byte> e,
        ReadOnlySpan<byte> d,
        ReadOnlySpan<byte> p,
        ReadOnlySpan<byte> q,
        ReadOnlySpan<byte> dp,
        ReadOnlySpan<byte> dq,
        ReadOnlySpan<byte> qi
    )
    {
        fixed (byte* pn = n)
        fixed (byte* pe = e)
        fixed (byte* pd = d)
        fixed (byte* pp = p)
        fixed (byte* pq = q)
        fixed (byte* pdp = dp)
        fixed (byte* pdq = dq)
        fixed (byte* pqi = qi)
        {
            var parameters = stackalloc OsslParam[]
            {
                OsslParam.Number("n"u8, pn, n.Length),
                OsslParam.Number("e"u8, pe, e.Length),
                OsslParam.Number("d"u8, pd, d.Length),
                OsslParam.Number("rsa-factor1"u8, pp, p.Length),
                OsslParam.Number("rsa-factor2"u8, pq, q.Length),
                OsslParam.Number("rsa-exponent1"u8, pdp, dp.Length),
                OsslParam.Number("rsa-exponent2"u8, pdq, dq.Length),
                OsslParam.Number("rsa-coefficient1"u8, pqi, qi.Length),
                OsslParam.End,
            };
            return FromData("RSA", LibCrypto.SelectKeyPair, parameters, curve: null);
        }
    }

    /// <summary>Opens an EC public key.</summary>
    /// <param name="point">Uncompressed. Refused if it is not on the curve.</param>
    public static EvpKey OpenEcPublic(EcCurve curve, ReadOnlySpan<byte> point)
    {
        fixed (byte* pub = point)
        {
            var parameters = stackalloc OsslParam[]
            {
                OsslParam.Text("group"u8, curve.NativeName, curve.Name.Length),
                OsslParam.Octets("pub"u8, pub, point.Length),
                OsslParam.End,
            };
            return FromData("EC", LibCrypto.SelectPublicKey, parameters, curve);
        }
    }

    /// <summary>Opens an EC public key from outside the HSM. Returns false if the point is not on the curve.</summary>
    /// <param name="point">Uncompressed or compressed.</param>
    public static bool TryOpenEcPublic(EcCurve curve, ReadOnlySpan<byte> point, [NotNullWhen(true)] out EvpKey? key)
    {
        try
        {
            key = OpenEcPublic(curve, point);
        }
        catch (CryptoException)
        {
            key = null; // libcrypto does not say why it fails; here the only possible reason is an invalid point
            return false;
        }

        if (key.IsPublicKeyValid())
        {
            return true;
        }

        key.Dispose();
        key = null;
        return false;
    }

    /// <summary>Opens an EC private key. Only <see cref="IsConsistent"/> checks that point and scalar match.</summary>
    /// <param name="scalar">Little-endian.</param>
    /// <param name="point">Uncompressed.</param>
    public static EvpKey OpenEcPrivate(EcCurve curve, ReadOnlySpan<byte> scalar, ReadOnlySpan<byte> point)
    {
        fixed (byte* priv = scalar)
        fixed (byte* pub = point)
        {
            var parameters = stackalloc OsslParam[]
            {
                OsslParam.Text("group"u8, curve.NativeName, curve.Name.Length),
                OsslParam.Octets("pub"u8, pub, point.Length),
                OsslParam.Number("priv"u8, priv, scalar.Length),
                OsslParam.End,
            };
            return FromData("EC", LibCrypto.SelectKeyPair, parameters, curve);
        }
    }

    /// <summary>Opens an unencrypted PKCS#8 PrivateKeyInfo in DER.</summary>
    /// <returns>Null if the data is not such a structure, has bytes after it, or is for an unsupported algorithm or curve. The numbers are
    /// not checked; see <see cref="IsConsistent"/>.</returns>
    public static EvpKey? FromPkcs8(ReadOnlySpan<byte> der)
    {
        nint info = 0;
        nint key = 0;
        try
        {
            fixed (byte* start = der)
            {
                var position = start;
                info = LibCrypto.d2i_PKCS8_PRIV_KEY_INFO(0, &position, der.Length);
                var isWhollyRead = info != 0 && position == start + der.Length;
                key = isWhollyRead ? LibCrypto.EVP_PKCS82PKEY_ex(info, LibCrypto.Context, LibCrypto.Properties) : 0;
            }

            if (key == 0)
            {
                return null;
            }

            var isRsa = LibCrypto.EVP_PKEY_is_a(key, "RSA") == 1;
            var curve = LibCrypto.EVP_PKEY_is_a(key, "EC") == 1 ? CurveOf(key) : null;
            var raw = RawCurveOf(key);
            if (!isRsa && curve is null && raw is null)
            {
                return null;
            }

            if (curve is not null)
            {
                // Without this, SubjectPublicKeyInfo would contain the point in the form of the imported file. It would then change when
                // the key is opened again from the store.
                LibCrypto.Must(LibCrypto.EVP_PKEY_set_utf8_string_param(key, "point-format", "uncompressed"), "EVP_PKEY_set_utf8_string_param(point-format)");
            }

            var opened = new EvpKey(key, curve) { Raw = raw };
            key = 0; // EvpKey owns it now, so the finally block must not free it.
            return curve is null ? opened : WithUncompressedPoint(opened, curve);
        }
        finally
        {
            LibCrypto.ERR_clear_error();
            LibCrypto.EVP_PKEY_free(key);
            LibCrypto.PKCS8_PRIV_KEY_INFO_free(info);
        }
    }

    // libcrypto exports a point in the form in which it was imported. So a key with a compressed point is opened again
    // from its numbers, and the original is disposed. Returns null if the numbers do not fit the curve.
    private static EvpKey? WithUncompressedPoint(EvpKey key, EcCurve curve)
    {
        if (!key.HasCompressedPoint())
        {
            return key;
        }

        using (key)
        {
            try
            {
                using var scalar = key.ReadNumber("priv", curve.Size);
                return OpenEcPrivate(curve, scalar.Span, key.ReadPoint());
            }
            catch (CryptoException)
            {
                return null;
            }
        }
    }

    private static RawCurve? RawCurveOf(nint key)
    {
        if (LibCrypto.EVP_PKEY_is_a(key, RawCurve.Ed25519.Name) == 1)
        {
            return RawCurve.Ed25519;
        }

        return LibCrypto.EVP_PKEY_is_a(key, RawCurve.X25519.Name) == 1 ? RawCurve.X25519 : null;
    }

    private static EcCurve? CurveOf(nint key)
    {
        const int MaxLength = 64;
        var name = stackalloc byte[MaxLength];
        nuint length = 0;
        return LibCrypto.EVP_PKEY_get_utf8_string_param(key, "group", name, MaxLength, &length) == 1
            ? EcCurve.FromGroupName(Encoding.ASCII.GetString(name, (int)length))
            : null;
    }

    private static EvpKey FromData(string algorithm, int selection, OsslParam* parameters, EcCurve? curve)
    {
        var context = LibCrypto.Must(LibCrypto.EVP_PKEY_CTX_new_from_name(LibCrypto.Context, algorithm, LibCrypto.Properties), "EVP_PKEY_CTX_new_from_name");
        using var contextOwner = new NativeOwner(context, LibCrypto.EVP_PKEY_CTX_free);
        nint key = 0;
        LibCrypto.Must(LibCrypto.EVP_PKEY_fromdata_init(context), "EVP_PKEY_fromdata_init");
        LibCrypto.Must(LibCrypto.EVP_PKEY_fromdata(context, &key, selection, parameters), "EVP_PKEY_fromdata");
        return new EvpKey(key, curve);
    }

    private static EvpKey Generate(string algorithm, OsslParam* parameters, EcCurve? curve)
    {
        RandomSource.Stir();
        var context = LibCrypto.Must(LibCrypto.EVP_PKEY_CTX_new_from_name(LibCrypto.Context, algorithm, LibCrypto.Properties), "EVP_PKEY_CTX_new_from_name");
        using var contextOwner = new NativeOwner(context, LibCrypto.EVP_PKEY_CTX_free);
        nint key = 0;
        LibCrypto.Must(LibCrypto.EVP_PKEY_keygen_init(context), "EVP_PKEY_keygen_init");
        LibCrypto.Must(LibCrypto.EVP_PKEY_CTX_set_params(context, parameters), "EVP_PKEY_CTX_set_params");
        LibCrypto.Must(LibCrypto.EVP_PKEY_generate(context, &key), "EVP_PKEY_generate");
        var generated = new EvpKey(key, curve);
        PairwiseConsistency.Test(generated);
        return generated;
    }
}
