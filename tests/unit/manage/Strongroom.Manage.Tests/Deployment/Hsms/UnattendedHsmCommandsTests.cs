using Strongroom.Deployment;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Hsms;

public sealed class UnattendedHsmCommandsTests
{
    [Fact]
    public async Task Failed_command_is_refused_with_the_message_of_the_program()
    {
        var commands = new UnattendedHsmCommands();
        string[] arguments = ["try-fips", "--fips-module", "fips.so", "--fips-config", "fips.cnf"];

        var refusal = await Assert.ThrowsAsync<RefusalException>(() =>
            commands.RunAsync(arguments, takesPassphrase: false, TestContext.Current.CancellationToken)
        );

        Assert.Matches("^No HSM was made: .*are absolute paths", refusal.Message);
        Assert.Equal(SecretSource.None, commands.Source);
    }

    [Fact]
    public async Task Program_is_told_to_read_standard_input_only_for_a_passphrase()
    {
        var (commands, cancel) = (new UnattendedHsmCommands(), TestContext.Current.CancellationToken);

        Assert.True(await commands.RunAsync(["help"], takesPassphrase: false, cancel));
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => commands.RunAsync(["help"], takesPassphrase: true, cancel));

        Assert.Contains("help has no option --passphrase-stdin", refusal.Message);
    }
}
