using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Deployment.Servers.Trail.Reading;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Archiving;

public sealed class LogPieceTests
{
    [Theory]
    [InlineData("a.log~0~8388608~9", true)]
    [InlineData("a.log~0~8388609~9", false)]
    [InlineData("..~0~1~1", false)]
    [InlineData("a/b~0~1~1", false)]
    [InlineData("a~-1~1~1", false)]
    [InlineData("a~0~1", false)]
    public void Parse_accepts_only_safe_names_and_sizes(string name, bool isAccepted) =>
        Assert.Equal(isAccepted ? name : null, LogPiece.Parse(new(name, 0, default))?.Name);

    [Theory]
    [InlineData("4~5~9 0~4~9", 9, true)]
    [InlineData("0~4~9 2~7~9 0~2~9", 9, true)]
    [InlineData("0~4~9 5~4~9", 4, false)]
    [InlineData("1~8~9", null, false)]
    [InlineData("0~0~0", 0, true)]
    public void File_ends_at_its_first_hole(string names, int? end, bool isWhole)
    {
        LogPiece[] pieces = [.. names.Split(' ').Select(name => LogPiece.Parse(new($"a~{name}", 0, default))!)];

        Assert.Equal((long?)end, LogPiece.FindContiguousLength(pieces));
        Assert.Equal(isWhole, LogPiece.FindCompleteChain(pieces) is not null);
    }

    [Fact]
    public void Stream_reads_overlapping_pieces_from_any_position()
    {
        var text = "0123456789"u8.ToArray();
        using var stream = new PieceStream([new("a", 0, 4, 10), new("a", 2, 8, 10)], piece => text.AsSpan((int)piece.Offset, piece.Length).ToArray());
        using var copy = new MemoryStream();

        stream.CopyTo(copy);

        Assert.Equal(text, copy.ToArray());
        stream.Seek(-2, SeekOrigin.End);
        Assert.Equal('8', (char)stream.ReadByte());
        stream.Seek(-8, SeekOrigin.Current);
        Assert.Equal('1', (char)stream.ReadByte());
    }

    [Fact]
    public void Whole_takes_the_longest_version_that_is_complete()
    {
        LogPiece[] pieces = [new("a", 0, 2, 2), new("a", 0, 5, 9), new("a", 0, 4, 4)];

        Assert.Equal(pieces[2], Assert.Single(LogPiece.FindCompleteChain(pieces)!));
    }
}
