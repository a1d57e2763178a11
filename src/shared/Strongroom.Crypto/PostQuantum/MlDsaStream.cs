using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Crypto.Signers;

namespace Strongroom.Crypto;

/// <summary>ML-DSA for a message in parts of any length. Keeps only the message's hash. Not thread-safe.</summary>
public sealed class MlDsaStream : IDisposable
{
    private readonly MlDsaParameterSet _set;

    // Either libcrypto's key and the hash of the message, or BouncyCastle's signer.
    private readonly NativePostQuantumKey? _native;
    private readonly DigestStream? _messageHash;
    private readonly bool _isDeterministic;
    private MLDsaSigner? _signer;

    private MlDsaStream(MlDsaParameterSet set, NativePostQuantumKey key, ReadOnlySpan<byte> context, bool deterministic)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(context.Length, MlDsaParameterSet.LongestContext);
        _set = set;
        _native = key;
        _isDeterministic = deterministic;
        _messageHash = key.StartRepresentative();
        _messageHash.Update([0, (byte)context.Length, .. context]); // The beginning of M' in FIPS 204, algorithm 2.
    }

    private MlDsaStream(MlDsaParameterSet set, bool signs, ICipherParameters key, ReadOnlySpan<byte> context, bool deterministic)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(context.Length, MlDsaParameterSet.LongestContext);
        _set = set;
        _signer = new MLDsaSigner(set.Parameters, deterministic);
        _signer.Init(signs, new ParametersWithContext(key, context));
    }

    /// <param name="secretKey">The seed or the expanded key.</param>
    /// <param name="context">At most 255 bytes.</param>
    /// <param name="deterministic">True: without random bytes (FIPS 204 3.4). False: hedged.</param>
    public static MlDsaStream ForSigning(MlDsaParameterSet set, ReadOnlySpan<byte> secretKey, ReadOnlySpan<byte> context, bool deterministic)
    {
        if (NativePostQuantumKey.TryOpen(set, secretKey) is { } native)
        {
            return new(set, native, context, deterministic);
        }

        ICipherParameters key = set.Open(secretKey) ?? throw PostQuantumParameterSet.Malformed();
        return new(set, signs: true, deterministic ? key : new ParametersWithRandom(key, DrawnRandom.Instance), context, deterministic);
    }

    public static MlDsaStream ForVerifying(MlDsaParameterSet set, ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> context)
    {
        if (NativePostQuantumKey.TryOpenPublic(set, publicKey) is { } native)
        {
            return new(set, native, context, deterministic: true);
        }

        var key = set.OpenPublic(publicKey) ?? throw PostQuantumParameterSet.Malformed();
        return new(set, signs: false, key, context, deterministic: true);
    }

    public void Update(ReadOnlySpan<byte> part)
    {
        if (_messageHash is not null)
        {
            _messageHash.Update(part);
            return;
        }

        Signer.BlockUpdate(part);
    }

    /// <summary>Returns the signature. The stream can't be used afterwards.</summary>
    public byte[] Sign() => _native?.Sign(FinishRepresentative(), _isDeterministic) ?? Signer.GenerateSignature();

    /// <summary>Checks a signature of any length. The stream can't be used afterwards.</summary>
    public bool Verify(ReadOnlySpan<byte> signature)
    {
        if (signature.Length != _set.SignatureSize)
        {
            return false;
        }

        return _native is null ? Signer.VerifySignature(signature.ToArray()) : _native.Verify(FinishRepresentative(), signature);
    }

    /// <summary>Frees libcrypto's copy of the key, or drops the reference to BouncyCastle's.</summary>
    public void Dispose()
    {
        _native?.Dispose();
        _messageHash?.Dispose();
        _signer = null;
    }

    private byte[] FinishRepresentative()
    {
        var representative = new byte[MlDsa.RepresentativeSize];
        _messageHash!.Finish(representative);
        return representative;
    }

    private MLDsaSigner Signer => _signer ?? throw new ObjectDisposedException(nameof(MlDsaStream));
}
