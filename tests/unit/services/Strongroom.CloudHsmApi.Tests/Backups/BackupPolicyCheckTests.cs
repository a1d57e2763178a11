using Strongroom.Deployment.Health.Rules;

namespace Strongroom.CloudHsmApi.Tests.Backups;

public sealed class BackupPolicyCheckTests
{
    [Theory]
    [InlineData("Allow", "000000000002", "cloudhsm:DescribeBackups", 0)]
    [InlineData("Allow", "arn:aws:iam::000000000002:user/later", "cloudhsm:DescribeBackups", 1)]
    [InlineData("Deny", "000000000002", "cloudhsm:DescribeBackup", 1)]
    [InlineData("Allow", "000000000002", "DescribeBackups", 1)]
    public void Doctor_names_a_stored_policy_that_would_be_refused(string effect, string principal, string action, int findings)
    {
        using var world = new BackupWorld();
        var policy = $$"""{"Statement":{"Effect":"{{effect}}","Principal":{"AWS":"{{principal}}"},"Action":"{{action}}"} }""";
        world.Make(change: backup => backup with { Policy = policy });

        Assert.Equal(findings, PolicyChecks.FindInBackups(world.Layout).Count());
    }
}
