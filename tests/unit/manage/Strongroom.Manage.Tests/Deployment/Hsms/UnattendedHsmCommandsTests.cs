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
}
