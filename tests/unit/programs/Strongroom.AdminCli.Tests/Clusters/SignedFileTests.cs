using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Stories;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Client;

namespace Strongroom.AdminCli.Tests.Clusters;

[Collection(typeof(AloneInProcess))]
public sealed class SignedFileTests
{
    [Fact]
    public async Task Command_asks_again_only_while_the_signatures_are_refused()
    {
        using var folder = new TemporaryDirectory();
        Queue<Exception> failures = [];
        failures.Enqueue(new HsmRefusedException("Approve", 1, "wrong signature"));
        failures.Enqueue(new InvalidDataException("not signed"));
        failures.Enqueue(new IOException("disk fault"));

        var printed = await PrintedPart.OfAsync(folder.Path, _ =>
        {
            StoryProcess.SetTerminal("\n\n\n");
            return SignedFile.WaitForSignaturesAsync("Sign", "file", "bob", "the end", () => throw failures.Dequeue());
        });

        const string Prompt = "When file is signed, press Enter: ";
        Assert.Contains($"{Prompt}wrong signature\n{Prompt}not signed\n{Prompt}strongroom: disk fault\n", printed.Errors, StringComparison.Ordinal);
    }
}
