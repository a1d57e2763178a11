using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Hsms;

namespace Strongroom.AdminCli.Tests.Clusters;

[Collection(typeof(AloneInProcess))]
public sealed class SetRootOfTrustCommandTests
{
    [Theory]
    [InlineData("tpm2 --pcrs 0,7 --shares", "--root-of-trust tpm2 --pcrs 0,7 --shares")]
    [InlineData("--pcrs 7", "--pcrs 7")]
    public async Task Named_hsm_gets_exactly_the_given_options(string typed, string options)
    {
        await using var machine = new AnsweringMachine();
        machine.Add("passphrase");
        var hsm = machine.Add("passphrase");

        var printed = await ScriptedHsmProgram.RunAsync(machine, $"root-of-trust set --hsm {hsm.Name} {typed}");

        Assert.Equal($"set-root-of-trust --state {hsm.Folder} {options} True", machine.Commands);
        Assert.Equal(1, printed.Code);
    }
}
