using System.Text;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Servers.Trail.Archiving;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Archiving;

public sealed class LogShipperTests : IDisposable
{
    private const string Source = "hsm-a";
    private const string First = "segment-00000001.log.gz";
    private const string Second = "segment-00000002.log.gz";
    private const string Open = "segment-00000003.log";

    private readonly TemporaryDirectory _folder = new();
    private readonly List<string> _missing = [];
    private readonly LogRepository _store;

    public LogShipperTests() => _store = new(new RegionRecord(1, Directory.CreateDirectory(_folder["store"]).FullName), new byte[32], "cluster");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Large_file_is_sent_in_several_pieces()
    {
        var content = new byte[LogPiece.MaxLength + 1];
        content[^1] = 7;
        await File.WriteAllBytesAsync(_folder[First], content, Cancel);

        await NewShipper().RunAsync([(_folder[First], null)], _ => false, Cancel);

        var pieces = LogPiece.FindCompleteChain((await _store.ListFilesAsync(Source, Cancel)).Pieces)!;
        Assert.Equal([LogPiece.MaxLength, 1], pieces.Select(piece => piece.Length));
        Assert.Equal((byte)7, Assert.Single(await _store.GetAsync(Source, pieces[1], Cancel)));
    }

    [Fact]
    public async Task Interrupted_file_continues_after_its_stored_piece_and_each_piece_is_read_back()
    {
        var (shipper, file) = (NewShipper(), Write(First, "abcde"));
        await _store.AddFolderAsync([Source], isListed: false, Cancel);
        await _store.PutAsync(Source, new(First, 0, 2, 5), "ab"u8.ToArray(), Cancel);

        await shipper.RunAsync([(file, null)], _ => false, Cancel);
        await shipper.RunAsync([(file, null)], _ => false, Cancel);

        Assert.Equal($"{First}~0~2~5 ab; {First}~2~3~5 cde", await ReadAsync());
        Assert.Equal(First, Assert.Single(_missing));
        Assert.True(await shipper.ReadBackAsync(file, Cancel));

        Write(First, "abcdE");
        Assert.False(await shipper.ReadBackAsync(file, Cancel));

        Write(First, "abcde");
        Assert.Equal((false, true), (await shipper.ReadBackAsync(file, Cancel), shipper.Differs(file)));
    }

    [Fact]
    public async Task File_that_has_grown_after_it_was_finished_differs()
    {
        var (shipper, file) = (NewShipper(), Write(First, "ab"));
        await shipper.RunAsync([(file, null)], _ => false, Cancel);
        Write(First, "abc");

        Assert.Equal((false, true), (await shipper.ReadBackAsync(file, Cancel), shipper.Differs(file)));
    }

    [Fact]
    public async Task Growing_file_is_sent_once_up_to_its_final_length_and_is_replaced_when_it_is_finished()
    {
        var (shipper, file) = (NewShipper(), Write(Open, "abcde"));
        await shipper.RunAsync([(file, 0)], _ => false, Cancel);
        Assert.Empty((await _store.ListFilesAsync(Source, Cancel)).Growing);

        await shipper.RunAsync([(file, 2)], _ => false, Cancel);
        await shipper.RunAsync([(file, 3)], _ => false, Cancel);
        await NewShipper().RunAsync([(file, 9)], _ => false, Cancel);
        Assert.Equal($"{Open}~0~2~0 ab; {Open}~2~1~0 c; {Open}~3~2~0 de", await ReadAsync());

        await shipper.RunAsync([(file, null)], _ => false, Cancel);
        Assert.Equal($"{Open}~0~5~5 abcde", await ReadAsync());
        Assert.False(Directory.Exists(_folder[$"store/logs/cluster/{Source}/{Open}"]));
    }

    [Theory]
    [InlineData(true, $"hsm.crt {Open}.gz")]
    [InlineData(false, $"hsm.crt {First} {Open}.gz")]
    public async Task Only_an_expired_file_from_before_the_oldest_stored_one_is_left_out(bool isExpired, string sent)
    {
        await NewShipper().RunAsync([(Write(Second, "2"), null)], _ => false, Cancel);
        _missing.Clear();
        (string, long?)[] files = [(Write("hsm.crt", "c"), null), (Write(First, "1"), null), (_folder[Second], null), (Write($"{Open}.gz", "3"), null)];

        await NewShipper().RunAsync(files, _ => isExpired, Cancel);

        Assert.Equal(sent, string.Join(' ', _missing));

        // The stored certificates do not count as the oldest file.
        _missing.Clear();
        await NewShipper().RunAsync(files, _ => isExpired, Cancel);
        Assert.Empty(_missing);
    }

    [Fact]
    public async Task Finished_file_is_sent_although_its_growing_form_can_not_be_deleted()
    {
        var (shipper, file) = (NewShipper(), Write(Open, "abc"));
        await shipper.RunAsync([(file, 2)], _ => false, Cancel);

        // Even root can't delete a folder as a file.
        var marker = _folder[$"store/logs/cluster/{Source}/{Open}.folder"];
        File.Delete(marker);
        Directory.CreateDirectory(marker);
        await shipper.RunAsync([(file, null)], _ => false, Cancel);

        Assert.Equal($"{Open}~0~3~3 abc", await ReadAsync());
    }

    [Fact]
    public async Task Expired_file_is_finished_when_the_repository_still_has_its_growing_form()
    {
        var file = Write(Open, "abc");
        await NewShipper().RunAsync([(file, 2)], _ => false, Cancel);

        await NewShipper().RunAsync([(file, null)], _ => true, Cancel);

        Assert.Equal($"{Open}~0~3~3 abc", await ReadAsync());
    }

    [Fact]
    public async Task Certificates_are_sent_whole_once_for_each_length()
    {
        var shipper = NewShipper();
        foreach (var text in (string[])["a", "abc", "abc"])
        {
            await shipper.RunAsync([(Write("hsm.crt", text), null)], _ => true, Cancel);
        }

        Assert.Equal("hsm.crt~0~1~1 a; hsm.crt~0~3~3 abc", await ReadAsync());
        Assert.Equal(2, _missing.Count);
    }

    private LogShipper NewShipper() => new(_store, Source) { OnMissingFile = _missing.Add };

    private string Write(string name, string text)
    {
        File.WriteAllText(_folder[name], text);
        return _folder[name];
    }

    private async Task<string> ReadAsync()
    {
        var (pieces, growing) = await _store.ListFilesAsync(Source, Cancel);
        foreach (var name in growing)
        {
            pieces.AddRange(await _store.ListPiecesAsync(Source, name, Cancel));
        }

        List<string> texts = [];
        foreach (var piece in pieces)
        {
            texts.Add($"{piece.Name} {Encoding.UTF8.GetString(await _store.GetAsync(Source, piece, Cancel))}");
        }

        return string.Join("; ", texts.Order(StringComparer.Ordinal));
    }
}
