using Org.BouncyCastle.Math.EC.Rfc8032;

namespace Strongroom.Client;

/// <summary>
/// The Ed25519 key pair of one instance (RFC 8032). The client generates it at startup and never stores it, or the application provides it.
/// A login ticket is valid only together with this key. .NET has no Ed25519, and BouncyCastle's works on every system.
/// </summary>
internal sealed class InstanceKeyPair : IDisposable
{
    // Pinned, so that the garbage collector leaves no copies.
    private readonly byte[] _seed = GC.AllocateArray<byte>(Ed25519.SecretKeySize, pinned: true);

    // Callers get only copies. Signing with a changed public key would reveal the private key.
    private readonly byte[] _publicKey = new byte[Ed25519.PublicKeySize];
    private volatile bool _isDisposed;

    /// <param name="privateKey">The private key, 32 bytes. Null: a new key is generated.</param>
    public InstanceKeyPair(ReadOnlyMemory<byte>? privateKey = null)
    {
        if (privateKey is { } seed)
        {
            ArgumentOutOfRangeException.ThrowIfNotEqual(seed.Length, _seed.Length);
            seed.Span.CopyTo(_seed);
        }
        else
        {
            RandomNumberGenerator.Fill(_seed);
        }

        Ed25519.GeneratePublicKey(_seed, _publicKey);
        PublicKey = [.. _publicKey];
    }

    /// <summary>The public key, 32 bytes.</summary>
    public byte[] PublicKey { get; }

    /// <summary>Returns a signature of 64 bytes.</summary>
    public byte[] Sign(byte[] message)
    {
        var signature = new byte[Ed25519.SignatureSize];
        Ed25519.Sign(_seed, 0, _publicKey, 0, message, 0, message.Length, signature, 0);

        // Check for disposal after signing, because another thread may have wiped the seed during the signature.
        Interlocked.MemoryBarrier();
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        return signature;
    }

    public void Dispose()
    {
        _isDisposed = true;
        Interlocked.MemoryBarrier();
        CryptographicOperations.ZeroMemory(_seed);
    }
}
