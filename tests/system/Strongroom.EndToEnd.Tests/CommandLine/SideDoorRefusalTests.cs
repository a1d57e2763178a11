using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.CommandLine;

/// <summary>What `xks`, `vault` and `usage` refuse: a typing error must not look as if it had worked.</summary>
[Collection(typeof(SharedDeployment))]
public sealed class SideDoorRefusalTests(QuickstartDeployment deployment)
{
    [Theory]
    [InlineData("no port", "vault", "serve", "--port", "99999")]
    [InlineData("no user", "vault", "create-token", "--user", "nobody", "--name", "x")]
    [InlineData("no mount", "vault", "add-secret", "--mount", "sys", "--id", "1", "--key", "x")]
    [InlineData("no store", "xks", "remove-store", "--prefix", "nowhere")]
    [InlineData("no store", "xks", "add-credential", "--prefix", "nowhere")]
    [InlineData("no store", "xks", "remove-credential", "--prefix", "nowhere", "--access-key-id", "X")]
    [InlineData("not a valid prefix", "xks", "add-store", "--prefix", "a/b")]
    [InlineData("not a month", "usage", "--month", "2026-13")]
    public void A_wrong_name_or_number_is_refused(string what, params string[] command)
    {
        var run = deployment.Strongroom(command);
        Assert.True(run.ExitCode == 1 && run.Errors.StartsWith("strongroom: ", StringComparison.Ordinal), $"{what}: {run.ExitCode} {run.Output}{run.Errors}");
    }
}
