using Strongroom.AdminCli.Servers;
using Strongroom.Aws.Records;

namespace Strongroom.AdminCli.Tests.Servers;

public sealed class VaultCommandTests
{
    [Theory]
    [InlineData("1", "other", "in use by the tokens of machine a")]
    [InlineData("1", "own", "in use")]
    [InlineData("2", "other", "in use")]
    public void Secret_names_its_machine_only_when_another_has_a_different_one_at_its_path(string otherId, string otherCiphertext, string state)
    {
        var secret = new VaultSecret("db", "1", "key", "own", default, "a");

        Assert.Equal(state, VaultCommand.DescribeState(secret, [secret, secret with { Id = otherId, Ciphertext = otherCiphertext, Machine = "b" }]));
    }
}
