using System.Diagnostics;

namespace Strongroom.Platform.Tests.Processes;

public sealed class ReplacedCodeTests
{
    [Theory]
    [InlineData("r-xp", "/usr/lib/libssl.so.3 (deleted)", "libssl.so.3")]
    [InlineData("r-xp", "/opt/my programs/strongroom hsm (deleted)", "strongroom hsm")]
    [InlineData("r-xp", "/usr/lib/libssl.so.3", null)]
    [InlineData("r--p", "/usr/lib/locale/locale-archive (deleted)", null)]
    [InlineData("rw-s", "/var/lib/strongroom/store.db-shm (deleted)", null)]
    [InlineData("r-xs", "/memfd:doublemapper (deleted)", null)]
    [InlineData("rwxs", "/dev/zero (deleted)", null)]
    [InlineData("r-xp", "", null)]
    public void Parse_finds_only_deleted_files_with_code(string permissions, string path, string? name) =>
        Assert.Equal(name, ReplacedCode.Parse([$"7f00-7f10 {permissions} 00000000 fe:00 4711                       {path}"]).SingleOrDefault());

    [Fact]
    public async Task Of_names_a_program_only_after_its_file_was_replaced()
    {
        using var folder = TemporaryDirectory.ForPrograms();
        var start = new ProcessStartInfo("/bin/sh", ["-c", """cp /bin/sh "$0" && exec "$0" -c 'echo started; read line'""", folder["sh"]])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        using var process = Process.Start(start)!;
        await process.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken);
        var before = ReplacedCode.Of(process.Id);

        File.Copy("/bin/sh", folder["new"]);
        File.Move(folder["new"], folder["sh"], overwrite: true);
        var after = ReplacedCode.Of(process.Id);
        process.StandardInput.Close();
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);

        Assert.Empty(before);
        Assert.Equal(["sh"], after);
        Assert.Empty(ReplacedCode.Of(process.Id));
    }
}
