namespace Strongroom.Crypto;

/// <summary>An asymmetric key in libcrypto. It is thread-safe.</summary>
public sealed unsafe partial class EvpKey : SafeHandle
{
    private EvpKey(nint key, EcCurve? curve)
        : base(0, ownsHandle: true)
    {
        SetHandle(key);
        Curve = curve;
        Bits = LibCrypto.EVP_PKEY_get_bits(key);
        SignatureSize = curve is null ? LibCrypto.EVP_PKEY_get_size(key) : 2 * curve.Size;
    }

    /// <summary>The curve of an EC key; null for others.</summary>
    public EcCurve? Curve { get; }

    /// <summary>Length of the modulus or of the curve's order, in bits.</summary>
    public int Bits { get; }

    /// <summary>Length of a signature in bytes: as long as the RSA modulus, or twice as long as the curve's order.</summary>
    public int SignatureSize { get; }

    public override bool IsInvalid => handle == 0;

    /// <summary>Reads a number by its libcrypto name ("n", "e", "d", "rsa-factor1", "priv"…), little-endian.</summary>
    /// <param name="length">Length of the result, in bytes. 0: as long as the number needs.</param>
    /// <exception cref="CryptoException">The key does not have this number, or the number is longer.</exception>
    public SecretBuffer ReadNumber(string name, int length = 0)
    {
        using var lease = new Lease(this);
        nint number = 0;
        LibCrypto.Must(LibCrypto.EVP_PKEY_get_bn_param(handle, name, &number), $"EVP_PKEY_get_bn_param({name})");
        using var numberOwner = new NativeOwner(number, LibCrypto.BN_clear_free);
        using var buffer = SecretBuffer.Allocate(length > 0 ? length : (LibCrypto.BN_num_bits(number) + 7) / 8);
        if (LibCrypto.BN_bn2lebinpad(number, buffer.Pointer, buffer.Length) < 0)
        {
            throw new CryptoException($"The key's {name} is longer than {length} bytes.");
        }

        return buffer.Move();
    }

    /// <summary>Returns the public point of an EC key, uncompressed: 04, followed by two coordinates.</summary>
    public byte[] ReadPoint()
    {
        var curve = Curve ?? throw new InvalidOperationException("Only EC keys have a point.");
        var point = ReadImportedPoint(curve);
        if (point.Length == curve.PointSize)
        {
            return point;
        }

        // The point is compressed, so build it from its coordinates. ReadNumber returns them little-endian.
        using var x = ReadNumber("qx", curve.Size);
        using var y = ReadNumber("qy", curve.Size);
        x.Span.Reverse();
        y.Span.Reverse();
        return [4, .. x.Span, .. y.Span];
    }

    private bool HasCompressedPoint() => ReadImportedPoint(Curve!).Length < Curve!.PointSize;

    // Returns the public point as it was imported: compressed or uncompressed.
    private byte[] ReadImportedPoint(EcCurve curve)
    {
        using var lease = new Lease(this);
        var point = new byte[curve.PointSize];
        nuint length = 0;
        fixed (byte* output = point)
        {
            // "pub" can't be used here: before version 3.0.8 libcrypto returns it compressed, and later versions return it in the form of
            // the imported file.
            var result = LibCrypto.EVP_PKEY_get_octet_string_param(handle, "encoded-pub-key", output, (nuint)point.Length, &length);
            LibCrypto.Must(result, "EVP_PKEY_get_octet_string_param(encoded-pub-key)");
        }

        return (int)length == point.Length ? point : point[..(int)length];
    }

    /// <summary>Returns the public key as X.509 SubjectPublicKeyInfo in DER.</summary>
    public byte[] SubjectPublicKeyInfo()
    {
        using var lease = new Lease(this);
        byte* encoded = null;
        var length = LibCrypto.i2d_PUBKEY(handle, &encoded);
        LibCrypto.Must(length, "i2d_PUBKEY");
        var copy = new ReadOnlySpan<byte>(encoded, length).ToArray();
        LibCrypto.CRYPTO_free((nint)encoded, 0, 0);
        return copy;
    }

    /// <summary>Returns the private key as PKCS#8 PrivateKeyInfo in DER.</summary>
    public SecretBuffer ToPkcs8()
    {
        using var lease = new Lease(this);
        var info = LibCrypto.Must(LibCrypto.EVP_PKEY2PKCS8(handle), "EVP_PKEY2PKCS8");

        // Freeing also clears the private bytes (its callback calls ASN1_STRING_clear_free).
        using var infoOwner = new NativeOwner(info, LibCrypto.PKCS8_PRIV_KEY_INFO_free);
        var length = LibCrypto.i2d_PKCS8_PRIV_KEY_INFO(info, null);
        LibCrypto.Must(length, "i2d_PKCS8_PRIV_KEY_INFO");
        using var buffer = SecretBuffer.Allocate(length);
        var output = buffer.Pointer;
        LibCrypto.Must(LibCrypto.i2d_PKCS8_PRIV_KEY_INFO(info, &output), "i2d_PKCS8_PRIV_KEY_INFO");
        return buffer.Move();
    }

    /// <summary>Checks that a private key's primes are prime, and that its numbers or point and scalar match.</summary>
    /// <remarks>Ed25519 and X25519 keys always pass. RSA takes tens of milliseconds.</remarks>
    public bool IsConsistent() => Raw is not null || RunKeyCheck(static context => LibCrypto.EVP_PKEY_check(context));

    /// <summary>Checks that a public key is valid: the point is on the curve and has the correct order.</summary>
    public bool IsPublicKeyValid() => RunKeyCheck(static context => LibCrypto.EVP_PKEY_public_check(context));

    private bool RunKeyCheck(Func<nint, int> check)
    {
        using var lease = new Lease(this);
        var context = NewContext();
        var valid = check(context) == 1;
        LibCrypto.ERR_clear_error();
        LibCrypto.EVP_PKEY_CTX_free(context);
        return valid;
    }

    // The caller holds a lease, and frees the context.
    private nint NewContext() =>
        LibCrypto.Must(LibCrypto.EVP_PKEY_CTX_new_from_pkey(LibCrypto.Context, handle, LibCrypto.Properties), "EVP_PKEY_CTX_new_from_pkey");

    protected override bool ReleaseHandle()
    {
        FreeIdleContexts();
        LibCrypto.EVP_PKEY_free(handle);
        return true;
    }

    // Keeps the native key alive during a call, even if another thread disposes the key.
    private readonly ref struct Lease
    {
        private readonly EvpKey _key;

        public Lease(EvpKey key)
        {
            var taken = false;
            key.DangerousAddRef(ref taken);
            _key = key;
        }

        public void Dispose() => _key.DangerousRelease();
    }
}
