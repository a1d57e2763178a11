using System.Text.Json.Nodes;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Supervision;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;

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

    [Fact]
    public async Task Text_checks_the_programs_on_PATH_and_has_the_faults_after_the_advice()
    {
        using var folder = new TemporaryDirectory();
        using var programs = new ScriptedPrograms();
        await programs.AddAsync("openssl");
        var layout = new Layout(folder.Path);
        layout.Create();
        var cluster = new DeployedCluster("cluster-abcdefghijk", "NON_FIPS", default);
        var address = HsmAddress.Choose(new HashSet<string>());
        var stopped = new HsmRecord("hsm-aaaaaaaaaaa", cluster.Cluster, $"{address}", "file", "a");
        Directory.CreateDirectory(layout.Hsm(stopped.Id));
        DeploymentFile.Change(layout, record => record with { Clusters = [cluster], Hsms = [stopped] });

        var printed = await Printed.RunAsync(folder.Path, "doctor");

        Assert.Contains("ok openssl is installed", printed.Text, StringComparison.Ordinal);
        Assert.Matches(@"(?s)^advice \[.*pkcs11-tool is not installed.*\nfault \[", printed.Errors);
    }
}
