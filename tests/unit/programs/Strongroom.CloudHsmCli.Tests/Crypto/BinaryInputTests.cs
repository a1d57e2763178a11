using System.CommandLine;
using System.Diagnostics;
using Strongroom.CloudHsmCli.Crypto;
using Strongroom.CloudHsmCli.Shell;

namespace Strongroom.CloudHsmCli.Tests.Crypto;

public sealed class BinaryInputTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("srn-").FullName;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Pipe_is_read_to_its_end()
    {
        var pipe = Path.Combine(_folder, "pipe");
        using var mkfifo = Process.Start("mkfifo", [pipe]);
        await mkfifo.WaitForExitAsync(Cancel);

        // This is more than a pipe holds, so it takes several reads.
        var data = Data(200_000);
        var writing = Task.Run(() => Write(pipe, data), Cancel);

        Assert.Equal(data, await Task.Run(() => Read(pipe), Cancel));
        await writing;
    }

    [Fact]
    public void File_is_refused_only_when_it_is_larger_than_1_MiB()
    {
        var (file, largest) = (Path.Combine(_folder, "data"), Data(1 << 20));
        Write(file, largest);
        Assert.Equal(largest, Read(file));

        Write(file, [.. largest, 0]);
        Assert.Equal("--data-path: the file is larger than 1048576 bytes", Assert.Throws<CommandRefusedException>(() => Read(file)).Message);
    }

    private static byte[] Data(int length) => [.. Enumerable.Range(0, length).Select(index => (byte)(index % 251))];

    private static void Write(string path, byte[] data)
    {
        using var stream = new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
        stream.Write(data);
    }

    private static byte[] Read(string path)
    {
        var input = new BinaryInput("--data", "the data");
        var command = new Command("sign") { input.Options[0], input.Options[1] };
        return input.Read(new Call(shell: null!, command.Parse(["--data-path", path]), Cancel));
    }
}
