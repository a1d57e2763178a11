using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Deployment.Servers.Trail.Reading;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Reading;

public sealed class ReadAheadTests
{
    [Theory]
    [InlineData(0, 1)]
    [InlineData(19, -1)]
    public async Task Indexes_are_read_ahead_from_the_second_one(int first, int step)
    {
        LogPiece[] row = [.. Enumerable.Range(0, 20).Select(length => new LogPiece("index", 0, length, length))];
        var downloads = 0;
        var ahead = new ReadAhead(row, piece =>
        {
            downloads++;
            return Task.FromResult<byte[]?>(new byte[piece.Length]);
        });

        for (var read = 0; read <= ReadAhead.MaxPieces; read++)
        {
            var wanted = row[first + (read * step)];
            Assert.Equal(new byte[wanted.Length], await ahead.GetAsync(wanted));
            Assert.Equal(read == 0 ? 1 : 1 + ReadAhead.MaxPieces, downloads);
        }
    }
}
