using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.CommandLine;

[Collection(typeof(SharedDeployment))]
public sealed class QuickstartOutputTests(QuickstartDeployment deployment)
{
    [Fact]
    public void Quickstart_prints_its_steps_with_their_times_and_three_next_commands()
    {
        var lines = deployment.Quickstart.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);

        Assert.InRange(lines.Length, 1, 12);
        Assert.Equal(4, lines.Count(line => line.StartsWith("ok  ", StringComparison.Ordinal) && line.EndsWith(" s)", StringComparison.Ordinal)));
        Assert.Equal(3, lines.Count(line => line.StartsWith("  $ ", StringComparison.Ordinal)));
    }

    [Fact]
    public void The_log_of_quickstart_contains_the_commands_but_no_password()
    {
        var log = File.ReadAllText(Path.Combine(deployment.Dir, "quickstart.log"));

        Assert.Contains("$ openssl verify -CAfile owner-root.crt", log, StringComparison.Ordinal);
        Assert.Contains("$ aws kms decrypt", log, StringComparison.Ordinal);
        Assert.Contains("Verified OK", log, StringComparison.Ordinal);
        Assert.DoesNotContain(deployment.Pin.Split(':')[1], log, StringComparison.Ordinal);
    }
}
