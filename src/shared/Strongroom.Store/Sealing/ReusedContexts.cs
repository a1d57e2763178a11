using Strongroom.Crypto;

namespace Strongroom.Store.Sealing;

/// <summary>
/// libcrypto's contexts for opening a series of records. Creating a context takes longer than decrypting a record.
/// They contain keys, so dispose this object after the series. Not thread-safe.
/// </summary>
internal sealed class ReusedContexts : IDisposable
{
    private MacStream? _hmac;
    private AeadOpenStream? _cipher;
    private SecretBuffer? _cipherKey;
    private byte[] _contentBuffer = [];

    /// <summary>Returns memory for a record's content. The next call may return the same memory.</summary>
    public Memory<byte> GetContentBuffer(int length)
    {
        if (_contentBuffer.Length < length)
        {
            _contentBuffer.AsSpan().Clear();
            _contentBuffer = new byte[Math.Max(length, 2 * _contentBuffer.Length)];
        }

        return _contentBuffer.AsMemory(0, length);
    }

    public MacStream StartHmac(ReadOnlySpan<byte> key)
    {
        if (_hmac is null)
        {
            return _hmac = MacStream.Hmac(DigestAlgorithm.Sha256, key);
        }

        _hmac.Restart(key);
        return _hmac;
    }

    /// <summary>Decrypts a record. If it is not authentic, the content is cleared.</summary>
    public bool TryOpen(SecretBuffer key, SealedRecord record, ReadOnlySpan<byte> associated, Span<byte> content)
    {
        if (_cipher is not null && key == _cipherKey)
        {
            _cipher.Restart(record.Nonce.Span, associated);
        }
        else
        {
            _cipher?.Dispose();
            _cipher = new AeadOpenStream(key.Span, record.Nonce.Span, associated);
            _cipherKey = key;
        }

        _cipher.Update(record.Ciphertext.Span[..content.Length], content);
        if (_cipher.TryFinish(record.Ciphertext.Span[content.Length..]))
        {
            return true;
        }

        content.Clear();
        return false;
    }

    public void Dispose()
    {
        _contentBuffer.AsSpan().Clear();
        _hmac?.Dispose();
        _cipher?.Dispose();
    }
}
