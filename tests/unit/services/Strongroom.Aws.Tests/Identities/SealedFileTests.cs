using System.Text.Json;
using Strongroom.Aws.Identities;

namespace Strongroom.Aws.Tests.Identities;

public sealed class SealedFileTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("sr-sealed-").FullName;

    private sealed record Note(string Text);

    [Fact]
    public void Server_that_has_just_read_the_file_sees_a_commands_change()
    {
        var (command, server) = (File(), File());
        Assert.Null(server.Read());
        command.Change(_ => new Note("old"));
        Assert.Equal("old", server.Read()?.Text);

        // Simulates that the file system's clock has advanced since the last write.
        System.IO.File.SetLastWriteTimeUtc(Path.Combine(_folder, "note.sealed"), DateTime.UtcNow.AddMinutes(-1));
        Assert.Equal("old", server.Read()?.Text);
        command.Change(_ => new Note("new"));
        Assert.Equal("new", server.Read()?.Text);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private SealedFile<Note> File() => new(_folder, "note", JsonSerializerOptions.Default.GetTypeInfo<Note>(), _ => 1, 1);
}
