using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Deployment.Servers.Trail.Reading;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Reading;

public sealed class PieceStreamTests
{
    [Theory]
    [InlineData(SeekOrigin.Begin, 1, 1)]
    [InlineData(SeekOrigin.Begin, 4, 4)]
    [InlineData(SeekOrigin.Current, -2, 3)]
    [InlineData(SeekOrigin.End, -1, 7)]
    [InlineData(SeekOrigin.End, 0, -1)]
    public void Seek_reaches_each_piece(SeekOrigin origin, long offset, int value)
    {
        LogPiece[] pieces = [new("file", 0, 4, 8), new("file", 4, 4, 8)];
        using var stream = new PieceStream(pieces, piece => [.. Enumerable.Range((int)piece.Offset, piece.Length).Select(at => (byte)at)]);
        stream.ReadExactly(new byte[5]);

        stream.Seek(offset, origin);

        Assert.Equal(value, stream.ReadByte());
    }

    [Fact]
    public void Small_reads_download_each_piece_once_and_fill_their_own_range()
    {
        LogPiece[] pieces = [new("file", 0, 2, 4), new("file", 2, 2, 4)];
        List<LogPiece> downloaded = [];
        using var stream = new PieceStream(pieces, Download);
        var content = new byte[4];

        for (var at = 0; at < content.Length; at++)
        {
            Assert.Equal(1, stream.Read(content, at, 1));
        }

        Assert.Equal("00090209", Convert.ToHexString(content));
        Assert.Equal(pieces, downloaded);
        Assert.True(stream.CanSeek);

        byte[] Download(LogPiece piece)
        {
            downloaded.Add(piece);
            return [(byte)piece.Offset, 9];
        }
    }
}
