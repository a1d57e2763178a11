using Strongroom.AdminCli.Supervision;
using Strongroom.Deployment.Hsms;
using Strongroom.Files;

namespace Strongroom.AdminCli.Tests.Supervision;

public sealed class TerminalHsmCommandsTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    // The shell replaces the HSM's program, and runs the script that has the name of the verb.
    [Theory]
    [InlineData("unseal", "--unattended ")]
    [InlineData("create", "")]
    public async Task Passphrase_file_becomes_standard_input_and_only_unsealing_is_unattended(string verb, string option)
    {
        using var folder = new TemporaryDirectory();
        await File.WriteAllTextAsync(folder["the passphrase"], "secret\n", Cancel);
        await File.WriteAllTextAsync(folder[verb], """read -r line; echo "$line|$2|$*" """, Cancel);
        var start = TerminalHsmCommands.StartInfoWithPassphrase([verb, "--state", "a b"], folder["the passphrase"]);
        Assert.EndsWith("/strongroom-hsm", start.ArgumentList[2], StringComparison.Ordinal);
        start.ArgumentList[2] = "/bin/sh";
        start.WorkingDirectory = folder.Path;

        var (_, output, _) = await ChildProcess.CaptureAsync(start, input: default, Cancel);

        Assert.Equal($"secret|a b|--state a b {option}--passphrase-stdin\n", output);
        Assert.Equal(SecretSource.File, new TerminalHsmCommands(folder["the passphrase"]).Source);
    }

    [Fact]
    public async Task Program_starts_when_its_path_has_an_equals_sign()
    {
        using var folder = new TemporaryDirectory();
        Directory.CreateDirectory(folder["a=b"]);
        File.CreateSymbolicLink(folder["a=b/sh"], "/bin/sh");
        await File.WriteAllTextAsync(folder["passphrase"], "secret\n", Cancel);
        await File.WriteAllTextAsync(folder["create"], """read -r line; echo "$line|$*" """, Cancel);
        var start = TerminalHsmCommands.StartInfoWithPassphrase(["create"], folder["passphrase"]);
        start.ArgumentList[2] = folder["a=b/sh"];
        start.WorkingDirectory = folder.Path;

        var (_, output, _) = await ChildProcess.CaptureAsync(start, input: default, Cancel);

        Assert.Equal("secret|--passphrase-stdin\n", output);
    }
}
