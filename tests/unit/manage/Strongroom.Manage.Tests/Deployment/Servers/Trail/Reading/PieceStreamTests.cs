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
}
