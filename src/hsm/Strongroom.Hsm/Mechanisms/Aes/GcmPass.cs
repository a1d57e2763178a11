using System.Buffers;
using System.Security.Cryptography;

namespace Strongroom.Hsm.Mechanisms.Aes;

// One pass over a long ciphertext, which consists of the IV (if it is part of the ciphertext), the body and the tag. The first pass
// verifies the tag and stores digests. The second pass compares them and returns the plaintext.
internal sealed class GcmPass(ReadOnlySpan<byte> key, byte[]? iv, byte[] associated, int tagSize, GcmPass? first) : IDisposable
{
    private const int PieceSize = 32 << 10;
    private const int IvSize = 12;

    private readonly ArrayBufferWriter<byte> _digests = first?._digests ?? new(); // of each piece; the first pass writes them
    private readonly byte[] _iv = iv ?? new byte[IvSize];
    private readonly byte[] _buffer = new byte[PieceSize + tagSize]; // one piece, and the bytes that may be the tag
    private readonly byte[] _plain = GC.AllocateUninitializedArray<byte>(PieceSize, pinned: true);
    private readonly SecretBuffer _key = SecretBuffer.CopyOf(key);
    private AeadOpenStream? _cipher;
    private int _ivCount = iv?.Length ?? 0;
    private int _buffered;
    private int _pieces;

    public bool IsSecond => first is not null;

    public bool IsFinished { get; private set; }

    /// <summary>Processes the next part. Returns false if the second pass gets other data than the first.</summary>
    public bool TryAddInput(ReadOnlySpan<byte> data, IBufferWriter<byte> output)
    {
        var ivPart = Math.Min(_iv.Length - _ivCount, data.Length); // the input may begin with the IV
        data[..ivPart].CopyTo(_iv.AsSpan(_ivCount));
        _ivCount += ivPart;
        data = data[ivPart..];
        while (!data.IsEmpty)
        {
            var taken = Math.Min(data.Length, _buffer.Length - _buffered);
            data[..taken].CopyTo(_buffer.AsSpan(_buffered));
            _buffered += taken;
            data = data[taken..];
            if (_buffered == _buffer.Length)
            {
                if (!ProcessPiece(PieceSize, output))
                {
                    return false;
                }

                _buffer.AsSpan(PieceSize).CopyTo(_buffer); // the last bytes are held back, because they may be the tag
                _buffered = tagSize;
            }
        }

        return true;
    }

    /// <summary>Returns whether the tag is correct (first pass) or all data was the same (second pass).</summary>
    public bool TryFinish(IBufferWriter<byte> output)
    {
        IsFinished = true;
        if (_buffered < tagSize || !ProcessPiece(_buffered - tagSize, output))
        {
            return false;
        }

        var tag = _buffer.AsSpan(_buffered - tagSize, tagSize);
        if (first is null)
        {
            return _cipher!.TryFinish(tag);
        }

        var firstTag = first._buffer.AsSpan(first._buffered - tagSize, tagSize);
        return _pieces == first._pieces && CryptographicOperations.FixedTimeEquals(tag, firstTag);
    }

    public void Dispose()
    {
        CryptographicOperations.ZeroMemory(_plain);
        _cipher?.Dispose();
        _key.Dispose();
    }

    // The first pass (`first` is null) stores the piece's digest, and decrypts only to compute the tag.
    // The second pass outputs the plaintext, if the piece is the same as in the first pass.
    private bool ProcessPiece(int length, IBufferWriter<byte> output)
    {
        _cipher ??= new AeadOpenStream(_key.Span, _iv, associated);
        var piece = _buffer.AsSpan(0, length);
        Span<byte> digest = stackalloc byte[DigestAlgorithm.Sha256.Size];
        Digest.Compute(DigestAlgorithm.Sha256, piece, digest);
        var pieceIndex = _pieces++;
        if (first is null)
        {
            _digests.Write(digest);
            _cipher.Update(piece, _plain.AsSpan(0, length));
            return true;
        }

        bool isUnchanged =
            pieceIndex < first._pieces
            && _iv.AsSpan().SequenceEqual(first._iv)
            && digest.SequenceEqual(_digests.WrittenSpan.Slice(pieceIndex * digest.Length, digest.Length));
        if (!isUnchanged)
        {
            return false;
        }

        _cipher.Update(piece, output.GetExactSpan(length));
        output.Advance(length);
        return true;
    }
}
