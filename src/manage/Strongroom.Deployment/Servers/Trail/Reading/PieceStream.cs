using Strongroom.Deployment.Servers.Trail.Archiving;

namespace Strongroom.Deployment.Servers.Trail.Reading;

/// <summary>Reads a file of the repository. It downloads a piece only when a read needs it, and keeps one piece in memory.</summary>
/// <param name="pieces">They continue each other from the file's beginning.</param>
internal sealed class PieceStream(LogPiece[] pieces, Func<LogPiece, byte[]> download) : Stream
{
    private byte[] _content = [];
    private long _offset;

    public override bool CanRead => true;

    public override bool CanSeek => true;

    public override bool CanWrite => false;

    public override long Length => pieces is [.., var last] ? last.Offset + last.Length : 0;

    public override long Position { get; set; }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override int Read(Span<byte> buffer)
    {
        if (Position >= Length)
        {
            return 0;
        }

        if (Position < _offset || Position >= _offset + _content.Length)
        {
            var piece = pieces.First(candidate => Position < candidate.Offset + candidate.Length);
            _content = download(piece);
            _offset = piece.Offset;
        }

        var rest = _content.AsSpan((int)(Position - _offset));
        var length = Math.Min(rest.Length, buffer.Length);
        rest[..length].CopyTo(buffer);
        Position += length;
        return length;
    }

    public override long Seek(long offset, SeekOrigin origin) =>
        Position = origin switch
        {
            SeekOrigin.Begin => offset,
            SeekOrigin.Current => Position + offset,
            _ => Length + offset,
        };

    public override void Flush() { }

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
}
