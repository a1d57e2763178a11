using System.Text.Json.Nodes;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Terminal;

namespace Strongroom.AdminCli.Tests.Status;

[Collection(typeof(AloneInProcess))]
public sealed class DoctorCommandTests
{
    [Fact]
    public async Task Json_has_the_passed_checks_and_only_a_fault_fails_the_command()
    {
        using var folder = new TemporaryDirectory();

        var printed = await Printed.RunAsync(folder.Path, "doctor --json");

        var severities = JsonNode.Parse(printed.Results)!.AsArray().Select(one => (string?)one!["severity"]).ToArray();
        Assert.Contains("ok", severities);
        Assert.Equal(severities.Any(severity => severity == "fault") ? 1 : 0, printed.Code);
    }
}
