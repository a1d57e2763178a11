using System.Text;

namespace Strongroom.Platform.Tests.Disk;

public sealed class DurableFileTests
{
    [Theory]
    [InlineData(nameof(DurableFile.Replace))]
    [InlineData(nameof(DurableFile.Update))]
    [InlineData(nameof(DurableFile.Publish))]
    public async Task Threads_that_write_one_file_at_once_all_succeed_and_leave_it_whole(string method)
    {
        using var folder = new TemporaryDirectory();
        var path = folder["file"];
        string[] texts = [.. "abcd".Select(letter => new string(letter, 5000))];
        File.WriteAllText(path, texts[0]);
        Action<byte[]> write = method switch
        {
            nameof(DurableFile.Replace) => content => DurableFile.Replace(path, content, mode: null),
            nameof(DurableFile.Update) => content => DurableFile.Update(path, content),
            _ => content => DurableFile.Publish(path, content),
        };

        await Task.WhenAll(texts.Select(text => Task.Run(() => WriteAndRead(text))));

        Assert.Equal([path], Directory.GetFiles(Path.GetDirectoryName(path)!));

        void WriteAndRead(string text)
        {
            for (var round = 0; round < 50; round++)
            {
                write(Encoding.ASCII.GetBytes(text));
                Assert.Contains(File.ReadAllText(path), texts);
            }
        }
    }
}
