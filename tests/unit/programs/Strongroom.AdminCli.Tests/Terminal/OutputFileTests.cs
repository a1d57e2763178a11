using Strongroom.AdminCli.Terminal;
using Strongroom.Deployment;

namespace Strongroom.AdminCli.Tests.Terminal;

public sealed class OutputFileTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    [Fact]
    public async Task File_is_complete_and_only_its_owner_can_read_it()
    {
        var (source, file) = (Write("source", "content"), Path.Combine(_folder.Path, "file"));

        await OutputFile.WriteAsync(source, file, TestContext.Current.CancellationToken);

        Assert.Equal("content", await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
        Assert.Equal([file, source], Directory.GetFiles(_folder.Path).Order());
    }

    [Fact]
    public async Task Existing_file_is_not_overwritten()
    {
        var (source, file) = (Write("source", "content"), Write("file", "other"));

        await Assert.ThrowsAsync<RefusalException>(() => OutputFile.WriteAsync(source, file, TestContext.Current.CancellationToken));

        Assert.Equal("other", await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task Nothing_is_left_when_the_copy_fails()
    {
        var file = Path.Combine(_folder.Path, "file");

        await Assert.ThrowsAsync<FileNotFoundException>(() =>
            OutputFile.WriteAsync(Path.Combine(_folder.Path, "missing"), file, TestContext.Current.CancellationToken)
        );

        Assert.Empty(Directory.GetFiles(_folder.Path));
    }

    [Fact]
    public async Task Longer_draft_of_an_interrupted_command_is_replaced()
    {
        var cancel = TestContext.Current.CancellationToken;
        Write("file.new", "the longer content of an earlier command");

        await OutputFile.WriteAsync(Write("source", "content"), _folder["file"], cancel);

        Assert.Equal("content", await File.ReadAllTextAsync(_folder["file"], cancel));
    }

    [Fact]
    public async Task Draft_that_cannot_be_opened_is_refused_with_the_name_of_the_file()
    {
        Directory.CreateDirectory(_folder["file.new"]);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() =>
            OutputFile.WriteAsync(Write("source", "content"), _folder["file"], TestContext.Current.CancellationToken)
        );

        Assert.StartsWith($"{_folder["file"]} can't be written: ", refusal.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();

    private string Write(string name, string text)
    {
        var path = Path.Combine(_folder.Path, name);
        File.WriteAllText(path, text);
        return path;
    }
}
