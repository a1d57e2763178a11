using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Stories;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Client;

namespace Strongroom.AdminCli.Tests.Clusters;

[Collection(typeof(AloneInProcess))]
public sealed class SecondFactorLoginTests
{
    [Fact]
    public async Task Login_without_a_token_file_shows_the_command_that_writes_one()
    {
        using var folder = new TemporaryDirectory();

        var printed = await SignAsync(folder.Path, "", TextReader.Null);

        Assert.Equal(1, printed.Code);
        Assert.Contains("bob has a second factor.", printed.Errors, StringComparison.Ordinal);
        Assert.EndsWith($"setting list --dir {folder.Path} --as bob --token-file login.token\n", printed.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Login_asks_again_until_its_challenge_is_signed()
    {
        using var folder = new TemporaryDirectory();
        var file = folder["token"];
        using var user = new LateSigner(file);

        var printed = await SignAsync(folder.Path, $"--token-file {file}", user);

        Assert.Equal("AABB\n", printed.Results);
        Assert.Equal("0102", Convert.ToHexString(QuorumTokenFile.Bytes(QuorumTokenFile.Only(QuorumTokenFile.Read(file), file), "unsigned", file)));
        Assert.Contains($"approve {file} --as bob --key bob.key\n", printed.Errors, StringComparison.Ordinal);
        Assert.Contains($"{file} is not signed yet", printed.Errors, StringComparison.Ordinal);
    }

    private static Task<Printed> SignAsync(string folder, string options, TextReader terminal) => PrintedPart.OfAsync(folder, async cancel =>
        {
            StoryProcess.SetTerminal("");
            Console.SetIn(terminal);
            byte[] challenge = [1, 2];
            var parsed = RealCommands.Root.Parse($"setting list --dir {folder} --as bob {options}");
            var signature = await SecondFactorLogin.SignAsync(parsed, "bob", challenge, cancel);
            Screen.Line(Convert.ToHexString(signature.Span));
        });

    // Presses Enter too early, then signs the file and presses it again.
    private sealed class LateSigner(string path) : TextReader
    {
        private int _lines;

        public override string? ReadLine()
        {
            if (++_lines == 2)
            {
                var file = QuorumTokenFile.Read(path);
                QuorumTokenFile.Only(file, path)["signed"] = "qrs=";
                File.WriteAllBytes(path, QuorumTokenFile.Format(file));
            }

            return _lines <= 2 ? "" : null;
        }
    }
}
