using System.CommandLine;
using Strongroom.AdminCli.Terminal;
using Strongroom.Client;

namespace Strongroom.AdminCli.Tests.Terminal;

public sealed class AdminCredentialsInputTests
{
    [Theory]
    [InlineData("approval by 2 different admin(s) is needed", "--as once for each admin")]
    [InlineData("approval by 2 different admin(s) is needed: request 3 (code 1234-5678-9012) waits for 2 more admin(s)", "strongroom approve")]
    [InlineData("the cluster's quorum requires approvals from 2 different admins", "--as once for each admin")]
    [InlineData(
        "alice has a second factor: also sign the SHA-256 of 'remove hsm-abcdefghijk' with its key",
        "approve alice.signature --as alice --key alice.key --text 'remove hsm-abcdefghijk'"
    )]
    public void NextStepAfter_says_how_to_add_missing_approvals(string cause, string advice)
    {
        var refused = new HsmRefusedException("RemoveHsm", 0x200, cause);
        var command = new RootCommand();
        Assert.Null(AdminCredentialsInput.NextStepAfter(refused, command.Parse([])));

        Array.ForEach(AdminCredentialsInput.Options, command.Add);

        Assert.Contains(advice, AdminCredentialsInput.NextStepAfter(refused, command.Parse([])), StringComparison.Ordinal);
    }
}
