using System.Security.Cryptography;

namespace Strongroom.Aws.SigV4;

/// <summary>Hashes with per-thread contexts, because creating one in libcrypto costs more than a short hash.</summary>
internal static class SignatureHashes
{
    [ThreadStatic]
    private static IncrementalHash? _hash;

    // The signing key that this thread used last.
    [ThreadStatic]
    private static (byte[] Key, IncrementalHash? Context) _mac;

    public static void Hash(ReadOnlySpan<byte> data, Span<byte> hash)
    {
        var context = _hash ??= IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        context.AppendData(data);
        context.GetHashAndReset(hash);
    }

    /// <param name="key">A result of <see cref="Files.RequestSigningKey.Derive"/>. It is recognised by its reference.</param>
    /// <param name="mac">Receives the HMAC-SHA-256.</param>
    public static void Mac(byte[] key, ReadOnlySpan<byte> data, Span<byte> mac)
    {
        if (!ReferenceEquals(_mac.Key, key))
        {
            var old = _mac.Context;
            _mac = (key, IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, key));
            old?.Dispose();
        }

        _mac.Context!.AppendData(data);
        _mac.Context.GetHashAndReset(mac);
    }
}
