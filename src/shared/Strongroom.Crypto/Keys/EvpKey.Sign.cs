namespace Strongroom.Crypto;

// Preparing an EVP_PKEY_CTX for a scheme takes 2 to 4 µs, and only one thread at a time can use a context. So each key keeps a few idle
// contexts. A thread takes one out by an atomic exchange and puts it back after use.
public sealed unsafe partial class EvpKey
{
    private const int IdleSlots = 4; // if more threads sign with the same key at the same time, each creates and frees its own context

    // Elements are only accessed by atomic exchange, so the thread that takes a context out owns it.
    private readonly ReadyContext?[] _idle = new ReadyContext?[IdleSlots];

    /// <summary>Signs with RSA or ECDSA. libcrypto returns ECDSA in DER, which is converted to r and s.</summary>
    /// <param name="scheme">A scheme that fits the type of the key.</param>
    /// <param name="input">A hash. For PKCS#1 without a digest: any data that is at least 11 bytes shorter than the modulus.</param>
    /// <param name="signature">Receives exactly <see cref="SignatureSize"/> bytes; may be longer.</param>
    /// <exception cref="CryptoException">The input does not fit the scheme, or the modulus is too short for it.</exception>
    public void Sign(in SignatureScheme scheme, ReadOnlySpan<byte> input, Span<byte> signature)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(signature.Length, SignatureSize);
        using var lease = new Lease(this);
        var ready = RentContext(scheme, verifies: false);
        var isEcdsa = scheme.Kind == SignatureKind.Ecdsa;
        var derSize = isEcdsa ? EcdsaSignature.MaxDerSize(SignatureSize / 2) : 0;
        Span<byte> der = stackalloc byte[derSize];
        var output = isEcdsa ? der : signature;
        var length = (nuint)output.Length;
        fixed (byte* from = input)
        fixed (byte* to = output)
        {
            if (LibCrypto.EVP_PKEY_sign(ready.Context, to, &length, from, (nuint)input.Length) != 1)
            {
                LibCrypto.EVP_PKEY_CTX_free(ready.Context);
                throw LibCrypto.Failure("EVP_PKEY_sign");
            }
        }

        ReturnContext(ready);
        if (isEcdsa)
        {
            EcdsaSignature.FromDer(der[..(int)length], signature[..SignatureSize]);
        }
    }

    /// <summary>Whether this key signed the input. An ECDSA signature is converted to DER for libcrypto.</summary>
    /// <param name="scheme">A scheme that fits the type of the key.</param>
    /// <param name="signature">Any length.</param>
    public bool Verify(in SignatureScheme scheme, ReadOnlySpan<byte> input, ReadOnlySpan<byte> signature)
    {
        if (signature.Length != SignatureSize)
        {
            return false;
        }

        using var lease = new Lease(this);
        var isEcdsa = scheme.Kind == SignatureKind.Ecdsa;
        Span<byte> der = stackalloc byte[isEcdsa ? EcdsaSignature.MaxDerSize(SignatureSize / 2) : 0];
        var encoded = isEcdsa ? der[..EcdsaSignature.ToDer(signature, der)] : signature;
        var ready = RentContext(scheme, verifies: true);
        fixed (byte* from = input)
        fixed (byte* given = encoded)
        {
            var valid = LibCrypto.EVP_PKEY_verify(ready.Context, given, (nuint)encoded.Length, from, (nuint)input.Length) == 1;
            if (!valid)
            {
                LibCrypto.ERR_clear_error();
            }

            ReturnContext(ready);
            return valid;
        }
    }

    // Takes a matching context from the cache. Creates one if none matches, or if another thread takes it first.
    private ReadyContext RentContext(in SignatureScheme scheme, bool verifies)
    {
        for (var slot = 0; slot < IdleSlots; slot++)
        {
            var idle = Volatile.Read(ref _idle[slot]);
            var fits = idle is not null && idle.Verifies == verifies && idle.Scheme == scheme;
            var isTaken = fits && ReferenceEquals(Interlocked.CompareExchange(ref _idle[slot], null, idle), idle);
            if (isTaken)
            {
                return idle!;
            }
        }

        var context = NewContext();
        if (InitOperation(context, scheme, verifies) != 1)
        {
            LibCrypto.EVP_PKEY_CTX_free(context);
            throw LibCrypto.Failure(verifies ? "EVP_PKEY_verify_init_ex" : "EVP_PKEY_sign_init_ex");
        }

        return new ReadyContext(context, scheme, verifies);
    }

    private void ReturnContext(ReadyContext ready)
    {
        // If no slot is empty, evict another context. Without eviction, contexts of unused schemes could fill the cache.
        for (var slot = 0; slot < IdleSlots; slot++)
        {
            if (Interlocked.CompareExchange(ref _idle[slot], ready, null) is null)
            {
                return;
            }
        }

        if (Interlocked.Exchange(ref _idle[Environment.CurrentManagedThreadId % IdleSlots], ready) is { } displaced)
        {
            LibCrypto.EVP_PKEY_CTX_free(displaced.Context);
        }
    }

    private static int InitOperation(nint context, in SignatureScheme scheme, bool verifies)
    {
        var parameters = stackalloc OsslParam[5];
        var count = 0;
        var salt = scheme.SaltLength;
        if (scheme.Kind != SignatureKind.Ecdsa)
        {
            var padding = scheme.Kind switch
            {
                SignatureKind.Pss => "pss"u8,
                SignatureKind.Raw => "none"u8,
                _ => "pkcs1"u8,
            };
            parameters[count++] = OsslParam.Text("pad-mode"u8, padding);
        }

        if (scheme.Digest is { } digest)
        {
            parameters[count++] = OsslParam.Text("digest"u8, digest.NativeName, digest.Name.Length);
        }

        if (scheme.Mgf is { } mgf)
        {
            parameters[count++] = OsslParam.Text("mgf1-digest"u8, mgf.NativeName, mgf.Name.Length);
            parameters[count++] = OsslParam.Int32("saltlen"u8, &salt);
        }

        parameters[count] = OsslParam.End;
        return verifies ? LibCrypto.EVP_PKEY_verify_init_ex(context, parameters) : LibCrypto.EVP_PKEY_sign_init_ex(context, parameters);
    }

    private void FreeIdleContexts()
    {
        for (var slot = 0; slot < IdleSlots; slot++)
        {
            if (Interlocked.Exchange(ref _idle[slot], null) is { } idle)
            {
                LibCrypto.EVP_PKEY_CTX_free(idle.Context);
            }
        }
    }

    private sealed record ReadyContext(nint Context, SignatureScheme Scheme, bool Verifies);
}
