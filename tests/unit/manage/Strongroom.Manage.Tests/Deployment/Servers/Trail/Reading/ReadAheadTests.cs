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

    [Fact]
    public async Task Failed_download_matters_only_when_its_piece_is_read()
    {
        LogPiece[] row = [.. Enumerable.Range(0, 3).Select(length => new LogPiece("index", 0, length, length))];
        var ahead = new ReadAhead(row, Download);

        await ahead.GetAsync(row[0]);

        Assert.Equal(new byte[1], await ahead.GetAsync(row[1]));
        Assert.Equal(new byte[5], await ahead.GetAsync(new("other", 0, 5, 5)));
        await Assert.ThrowsAsync<IOException>(() => ahead.GetAsync(row[2]));

        static Task<byte[]?> Download(LogPiece piece) =>
            piece.Length == 2 ? Task.FromException<byte[]?>(new IOException()) : Task.FromResult<byte[]?>(new byte[piece.Length]);
    }

    [Fact]
    public async Task Jump_downloads_one_piece_and_a_walk_back_ends_at_the_first()
    {
        LogPiece[] row = [.. Enumerable.Range(0, 20).Select(length => new LogPiece("index", 0, length, length))];
        List<int> downloaded = [];
        var ahead = new ReadAhead(row, piece =>
        {
            downloaded.Add(piece.Length);
            return Task.FromResult<byte[]?>(new byte[piece.Length]);
        });

        foreach (var at in new[] { 4, 2, 1, 0 })
        {
            await ahead.GetAsync(row[at]);
        }

        Assert.Equal("4 2 1 0", string.Join(' ', downloaded));
    }
}
