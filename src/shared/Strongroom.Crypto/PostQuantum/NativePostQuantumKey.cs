using static Strongroom.Crypto.Binding.LibCrypto;

namespace Strongroom.Crypto;

/// <summary>
/// An ML-DSA or ML-KEM key in libcrypto 3.5 or later. If a key does not open here, the caller uses BouncyCastle. That happens with an older
/// libcrypto, and for imported keys that BouncyCastle has accepted although libcrypto's stricter checks refuse them.
/// </summary>
internal sealed unsafe class NativePostQuantumKey : SafeHandle
{
    private readonly PostQuantumParameterSet _set;

    private NativePostQuantumKey(nint key, PostQuantumParameterSet set)
        : base(0, ownsHandle: true)
    {
        SetHandle(key);
        _set = set;
    }

    /// <summary>Whether libcrypto has both algorithms. With a FIPS module: whether the module has them.</summary>
    public static bool IsAvailable { get; } = HasKeyType("ML-DSA-44") && HasKeyType("ML-KEM-512") && CanSign("ML-DSA-44");

    /// <summary>Whether BouncyCastle may be used for a key that does not open here. It must not replace a FIPS module that has the algorithm.</summary>
    public static bool MayFallBack => !(IsAvailable && FipsProvider);

    public override bool IsInvalid => handle == 0;

    /// <summary>Opens a seed or an expanded private key. Null if it is malformed, or libcrypto is too old.</summary>
    public static NativePostQuantumKey? TryOpen(PostQuantumParameterSet set, ReadOnlySpan<byte> secret)
    {
        if (secret.Length == set.SeedSize)
        {
            return TryOpen(set, "seed"u8, secret, SelectKeyPair);
        }

        return secret.Length == set.PrivateKeySize ? TryOpen(set, "priv"u8, secret, SelectKeyPair) : null;
    }

    public static NativePostQuantumKey? TryOpenPublic(PostQuantumParameterSet set, ReadOnlySpan<byte> key) =>
        key.Length == set.PublicKeySize ? TryOpen(set, "pub"u8, key, SelectPublicKey) : null;

    public byte[] ReadPublic() => ReadParameter("pub", _set.PublicKeySize);

    /// <summary>Returns the expanded private key in pinned memory, which the caller must clear.</summary>
    public byte[] ReadPrivate() => ReadParameter("priv", _set.PrivateKeySize);

    /// <summary>Starts the hash whose result is the message representative μ (FIPS 204, algorithm 7, line 6). The caller adds M'.</summary>
    public DigestStream StartRepresentative()
    {
        Span<byte> keyHash = stackalloc byte[MlDsa.RepresentativeSize];
        Digest.Compute(DigestAlgorithm.Shake256, ReadPublic(), keyHash);
        var stream = new DigestStream(DigestAlgorithm.Shake256);
        stream.Update(keyHash);
        return stream;
    }

    /// <summary>Returns the message representative μ of a formatted message M'.</summary>
    public byte[] RepresentativeOf(ReadOnlySpan<byte> formatted)
    {
        using var stream = StartRepresentative();
        stream.Update(formatted);
        var representative = new byte[MlDsa.RepresentativeSize];
        stream.Finish(representative);
        return representative;
    }

    /// <summary>Signs a message representative μ with ML-DSA.</summary>
    public byte[] Sign(ReadOnlySpan<byte> representative, bool deterministic)
    {
        var inputIsMu = 1;
        var isDeterministic = deterministic ? 1 : 0;
        var parameters = stackalloc OsslParam[] { OsslParam.Int32("mu"u8, &inputIsMu), OsslParam.Int32("deterministic"u8, &isDeterministic), OsslParam.End };
        var signature = new byte[((MlDsaParameterSet)_set).SignatureSize];
        var length = (nuint)signature.Length;
        RandomSource.Stir();
        using var operation = new Operation(this);
        Must(EVP_PKEY_sign_message_init(operation.Context, operation.Signature, parameters), "EVP_PKEY_sign_message_init");
        fixed (byte* input = representative)
        fixed (byte* output = signature)
        {
            Must(EVP_PKEY_sign(operation.Context, output, &length, input, (nuint)representative.Length), "EVP_PKEY_sign");
        }

        return signature;
    }

    /// <summary>Verifies the ML-DSA signature of a message representative μ.</summary>
    public bool Verify(ReadOnlySpan<byte> representative, ReadOnlySpan<byte> signature)
    {
        var inputIsMu = 1;
        var parameters = stackalloc OsslParam[] { OsslParam.Int32("mu"u8, &inputIsMu), OsslParam.End };
        using var operation = new Operation(this);
        Must(EVP_PKEY_verify_message_init(operation.Context, operation.Signature, parameters), "EVP_PKEY_verify_message_init");
        fixed (byte* input = representative)
        fixed (byte* given = signature)
        {
            var isValid = EVP_PKEY_verify(operation.Context, given, (nuint)signature.Length, input, (nuint)representative.Length) == 1;
            ERR_clear_error();
            return isValid;
        }
    }

    public void Encapsulate(Span<byte> ciphertext, Span<byte> secret)
    {
        var ciphertextLength = (nuint)ciphertext.Length;
        var secretLength = (nuint)secret.Length;
        RandomSource.Stir();
        using var operation = new Operation(this);
        Must(EVP_PKEY_encapsulate_init(operation.Context, null), "EVP_PKEY_encapsulate_init");
        fixed (byte* wrapped = ciphertext)
        fixed (byte* output = secret)
        {
            Must(EVP_PKEY_encapsulate(operation.Context, wrapped, &ciphertextLength, output, &secretLength), "EVP_PKEY_encapsulate");
        }
    }

    public void Decapsulate(ReadOnlySpan<byte> ciphertext, Span<byte> secret)
    {
        var length = (nuint)secret.Length;
        using var operation = new Operation(this);
        Must(EVP_PKEY_decapsulate_init(operation.Context, null), "EVP_PKEY_decapsulate_init");
        fixed (byte* input = ciphertext)
        fixed (byte* output = secret)
        {
            Must(EVP_PKEY_decapsulate(operation.Context, output, &length, input, (nuint)ciphertext.Length), "EVP_PKEY_decapsulate");
        }
    }

    protected override bool ReleaseHandle()
    {
        EVP_PKEY_free(handle);
        return true;
    }

    // Checking for the key type is not enough. With a newer FIPS module, libcrypto 3.0 opens keys but can't sign.
    private static bool CanSign(string name)
    {
        var signature = EVP_SIGNATURE_fetch(Context, name, Properties);
        EVP_SIGNATURE_free(signature);
        ERR_clear_error();
        return signature != 0;
    }

    private static bool HasKeyType(string name)
    {
        var context = EVP_PKEY_CTX_new_from_name(Context, name, Properties);
        EVP_PKEY_CTX_free(context);
        ERR_clear_error();
        return context != 0;
    }

    private static NativePostQuantumKey? TryOpen(PostQuantumParameterSet set, ReadOnlySpan<byte> part, ReadOnlySpan<byte> bytes, int selection)
    {
        if (!IsAvailable)
        {
            return null;
        }

        nint key = 0;
        var context = Must(EVP_PKEY_CTX_new_from_name(Context, set.Name, Properties), "EVP_PKEY_CTX_new_from_name");
        fixed (byte* start = bytes)
        {
            var parameters = stackalloc OsslParam[] { OsslParam.Octets(part, start, bytes.Length), OsslParam.End };
            var isOpen = EVP_PKEY_fromdata_init(context) == 1 && EVP_PKEY_fromdata(context, &key, selection, parameters) == 1;
            EVP_PKEY_CTX_free(context);
            ERR_clear_error();
            return isOpen ? new NativePostQuantumKey(key, set) : null;
        }
    }

    private byte[] ReadParameter(string part, int size)
    {
        var bytes = GC.AllocateUninitializedArray<byte>(size, pinned: part == "priv");
        nuint length;
        fixed (byte* output = bytes)
        {
            Must(EVP_PKEY_get_octet_string_param(handle, part, output, (nuint)size, &length), "EVP_PKEY_get_octet_string_param");
        }

        GC.KeepAlive(this);
        return bytes;
    }

    // libcrypto's context for one operation. It has its own reference to the key.
    private readonly ref struct Operation
    {
        public Operation(NativePostQuantumKey key)
        {
            ObjectDisposedException.ThrowIf(key.IsClosed, key);
            Signature = key._set is MlDsaParameterSet ? Must(EVP_SIGNATURE_fetch(LibCrypto.Context, key._set.Name, Properties), "EVP_SIGNATURE_fetch") : 0;
            Context = Must(EVP_PKEY_CTX_new_from_pkey(LibCrypto.Context, key.handle, Properties), "EVP_PKEY_CTX_new_from_pkey");
            GC.KeepAlive(key);
        }

        public nint Context { get; }

        public nint Signature { get; }

        public void Dispose()
        {
            EVP_PKEY_CTX_free(Context);
            EVP_SIGNATURE_free(Signature);
        }
    }
}
