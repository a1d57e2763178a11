using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.CommandLine;

/// <summary>What `xks`, `vault` and `usage` refuse: a typing error must not look as if it had worked.</summary>
[Collection(typeof(SharedDeployment))]
public sealed class SideDoorRefusalTests(QuickstartDeployment deployment)
{
    [Theory]
    [InlineData("no port", "vault", "enable", "--port", "99999")]
    [InlineData("no user", "vault", "token", "create", "x", "--user", "nobody")]
    [InlineData("no mount", "vault", "secret", "create", "1", "--mount", "sys", "--kms-key", "x")]
    [InlineData("no store", "xks", "key-store", "delete", "nowhere")]
    [InlineData("no store", "xks", "credential", "create", "--prefix", "nowhere")]
    [InlineData("no store", "xks", "credential", "delete", "X", "--prefix", "nowhere")]
    [InlineData("not a valid prefix", "xks", "key-store", "create", "a/b")]
    [InlineData("not a month", "usage", "show", "--month", "2026-13")]
    public void A_wrong_name_or_number_is_refused(string what, params string[] command)
    {
        var run = deployment.Strongroom(command);
        Assert.True(run.ExitCode == 1 && run.Errors.StartsWith("strongroom: ", StringComparison.Ordinal), $"{what}: {run.ExitCode} {run.Output}{run.Errors}");
    }
}
