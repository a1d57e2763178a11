using Strongroom.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Hsms;

public sealed class DestroyedRootTests
{
    [Theory]
    [InlineData("root.key")]
    [InlineData("root.sealed")]
    [InlineData("root.json")]
    public async Task Root_key_is_overwritten_before_its_hsm_is_deleted(string name)
    {
        using var folder = new TemporaryDirectory();
        var path = Path.Combine(folder.Path, name);
        File.WriteAllText(path, "key");
        using var blocks = new StreamReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));

        await RootsOfTrust.DestroyAsync(folder.Path, TestContext.Current.CancellationToken);

        Assert.Equal("\0\0\0", await blocks.ReadToEndAsync(TestContext.Current.CancellationToken));
        Assert.False(File.Exists(path));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Hsm_with_entries_in_a_TPM_is_zeroized_before_it_is_deleted(bool isDraft)
    {
        using var folder = new TemporaryDirectory();
        var state = Directory.CreateDirectory(folder["hsm-aaaaaaaaaaa"]).FullName;

        // The file names no device, so the program opens no TPM.
        File.WriteAllText(Path.Combine(state, "left-in-tpm.json"), "damaged");

        if (isDraft)
        {
            RootsOfTrust.ReleaseTpm(state);
        }
        else
        {
            await RootsOfTrust.DestroyAsync(state, TestContext.Current.CancellationToken);
        }

        Assert.True(File.Exists(Path.Combine(state, "zeroized")));
    }
}
