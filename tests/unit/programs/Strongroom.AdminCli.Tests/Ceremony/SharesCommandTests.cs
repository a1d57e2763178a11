using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Hsms;

namespace Strongroom.AdminCli.Tests.Ceremony;

[Collection(typeof(AloneInProcess))]
public sealed class SharesCommandTests
{
    [Theory]
    [InlineData(true, 0, "cluster create --root-of-trust tpm2 --share-set")]
    [InlineData(false, 1, "No shares were created")]
    public async Task Single_share_is_proposed_only_for_a_tpm_and_only_after_its_creation(bool isCreated, int code, string text)
    {
        await using var machine = new AnsweringMachine { OnCommand = () => isCreated };
        var folder = machine.PathOf("shares");

        var printed = await ScriptedHsmProgram.RunAsync(machine, $"shares create --out {folder} --holders ann,ben --threshold 1");

        Assert.Equal($"create-shares --out {folder} --holders ann,ben --threshold 1 False", machine.Commands);
        Assert.Equal(code, printed.Code);
        Assert.Contains(text, printed.Text, StringComparison.Ordinal);
    }
}
