using System.Buffers.Binary;
using System.IO.Compression;

namespace Strongroom.Audit.Records;

/// <summary>The result of reading the next bytes of a segment.</summary>
public enum SegmentStep
{
    /// <summary>A complete record.</summary>
    Record,

    /// <summary>The end of the segment. There are no more bytes, or only the zeros of reserved space.</summary>
    End,

    /// <summary>Bytes that are not a record: the rest of an interrupted write, or damage.</summary>
    Broken,
}

/// <summary>Reads the records of a segment without decoding them. It needs one buffer of 64 KiB, however long the segment is.</summary>
/// <param name="stream">The segment, plain or compressed with gzip (RFC 1952). This object takes ownership of it.</param>
public sealed class SegmentReader(Stream stream) : IDisposable
{
    private const int BufferSize = 1 << 16;
    private static readonly byte[] GzipMagic = [0x1F, 0x8B]; // RFC 1952

    private readonly byte[] _buffer = new byte[BufferSize];
    private int _start;
    private int _end;
    private int _recordLength;
    private bool _magicRead;

    /// <summary>Opens the file of a segment, compressed or not. The HSM may be writing to it.</summary>
    public static SegmentReader Open(string path)
    {
        var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        try
        {
            return Of(file);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Reads a segment from the start of a file, compressed or not.</summary>
    /// <param name="file">This object takes ownership of it.</param>
    public static SegmentReader Of(FileStream file)
    {
        Span<byte> magic = stackalloc byte[2];
        var compressed = file.ReadAtLeast(magic, 2, throwOnEndOfStream: false) == 2 && magic.SequenceEqual(GzipMagic);
        file.Position = 0;
        return new SegmentReader(compressed ? new GZipStream(file, CompressionMode.Decompress) : file);
    }

    /// <summary>Offset of the current record in the uncompressed segment, in bytes. After the last record: offset of the next one.</summary>
    public long Offset { get; private set; }

    /// <summary>The current record with length and tag. Valid until the next call of <see cref="Next"/>.</summary>
    public ReadOnlySpan<byte> Record => _buffer.AsSpan(_start, _recordLength);

    /// <summary>Advances to the next record. The first call also checks and skips the segment's magic bytes.</summary>
    public SegmentStep Next()
    {
        if (!_magicRead)
        {
            if (!Fill(RecordLayout.Magic.Length))
            {
                var isEmpty = _end == 0;
                return isEmpty ? SegmentStep.End : EndIfRestIsZero();
            }

            if (!_buffer.AsSpan(0, RecordLayout.Magic.Length).SequenceEqual(RecordLayout.Magic))
            {
                return EndIfRestIsZero();
            }

            _magicRead = true;
            Skip(RecordLayout.Magic.Length);
        }

        Skip(_recordLength);
        _recordLength = 0;
        if (!Fill(RecordLayout.LengthSize))
        {
            return _start == _end ? SegmentStep.End : EndIfRestIsZero();
        }

        int length = BinaryPrimitives.ReadUInt16LittleEndian(_buffer.AsSpan(_start));
        if (length == 0)
        {
            return EndIfRestIsZero();
        }

        if (length is < RecordLayout.MinSize or > RecordLayout.MaxSize || !Fill(length))
        {
            return SegmentStep.Broken;
        }

        _recordLength = length;
        return SegmentStep.Record;
    }

    public void Dispose() => stream.Dispose();

    private void Skip(int count)
    {
        _start += count;
        Offset += count;
    }

    // Makes at least `count` bytes available. Returns false at the end of the stream.
    private bool Fill(int count)
    {
        if (_end - _start >= count)
        {
            return true;
        }

        _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
        _end -= _start;
        _start = 0;
        try
        {
            _end += stream.ReadAtLeast(_buffer.AsSpan(_end), count - _end, throwOnEndOfStream: false);
        }
        catch (InvalidDataException)
        {
            return false; // the compressed data is damaged; the records before this place were already read
        }

        return _end >= count;
    }

    private SegmentStep EndIfRestIsZero()
    {
        do
        {
            if (_buffer.AsSpan(_start, _end - _start).ContainsAnyExcept((byte)0))
            {
                return SegmentStep.Broken;
            }

            _start = _end;
        } while (Fill(1));
        return SegmentStep.End;
    }
}
