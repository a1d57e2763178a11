using System.Net;
using Strongroom.AdminCli.Supervision;
using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Hsms;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Supervision;

[Collection(typeof(AloneInProcess))]
public sealed class SupervisorCommandsTests
{
    [Fact]
    public async Task Up_needs_an_endpoint_only_beside_a_ca_and_warns_if_it_is_damaged()
    {
        using var folder = new IdleFolder();
        var record = new EndpointFiles(folder.Layout).RecordFile;
        Directory.CreateDirectory(Path.GetDirectoryName(record)!);
        await File.WriteAllTextAsync(record, "damaged", TestContext.Current.CancellationToken);

        var withoutCa = await Printed.OfAsync(() => SupervisorCommands.CreateMissingEndpoint(folder.Layout));
        await File.WriteAllTextAsync(Path.Combine(folder.Layout.Customer, "customerCA.key"), "", TestContext.Current.CancellationToken);
        var withCa = await Printed.OfAsync(() => SupervisorCommands.CreateMissingEndpoint(folder.Layout));

        Assert.Equal(new Printed(0, "", ""), withoutCa);
        Assert.StartsWith("2> There is no endpoint for AWS's clients: ", withCa.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Up_only_warns_when_the_records_of_the_endpoint_have_lost_their_key()
    {
        using var folder = new IdleFolder();
        var endpoint = Directory.CreateDirectory(new EndpointFiles(folder.Layout).Folder).FullName;
        await File.WriteAllTextAsync(Path.Combine(endpoint, "records.sealed"), "damaged", TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(Path.Combine(folder.Layout.Customer, "customerCA.key"), "", TestContext.Current.CancellationToken);

        var printed = await Printed.OfAsync(() => SupervisorCommands.CreateMissingEndpoint(folder.Layout));

        Assert.StartsWith("2> There is no endpoint for AWS's clients: ", printed.Text, StringComparison.Ordinal);
        Assert.Contains(Path.Combine(endpoint, "root.key"), printed.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(HsmState.Initialized, 0)]
    [InlineData(HsmState.Failed, 1)]
    public async Task Up_fails_when_any_hsm_has_failed_but_not_when_it_waits_for_a_person(HsmState state, int code)
    {
        await using var machine = new AnsweringMachine();
        machine.Add(state: HsmState.Initialized);
        var hsm = machine.Add(state: state);

        var printed = await Printed.RunAsync(machine.Layout.Root, "up");

        Assert.Equal(code, printed.Code);
        Assert.Contains($"\n{hsm.Name} {AnsweringMachine.ClusterName} ", printed.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("every HSM serves", printed.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Stop_says_when_nothing_was_running()
    {
        using var folder = new IdleFolder();

        Assert.Matches(@"\Aok nothing was running[^\n]*\z", (await Printed.RunAsync(folder.Layout.Root, "stop")).Text);
    }

    [Fact]
    public async Task Logs_shows_twenty_lines_and_then_follows_every_log()
    {
        using var folder = new IdleFolder();
        var layout = folder.Layout;
        await File.WriteAllLinesAsync(layout.ServersLog, Enumerable.Range(1, 21).Select(number => $"{number}"), TestContext.Current.CancellationToken);

        var printed = await RealCommands.InterruptAsync(["logs", "--follow", "--dir", layout.Root], () =>
        {
            File.AppendAllText(layout.ServersLog, "one\n");
            File.AppendAllText(layout.SupervisorLog, "two\n");
        });

        var lines = printed.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal("servers  2", lines[0]);
        Assert.Equal("servers  one|supervisor  two", string.Join('|', lines.Skip(20).Order(StringComparer.Ordinal)));
    }

    [Theory]
    [InlineData(null, "Pipe")]
    [InlineData("", "Terminal")]
    public async Task Passphrase_without_a_file_comes_from_the_pipe_or_the_terminal(string? typed, string source) =>
        Assert.Equal(source, (await Printed.OfAsync(() => Console.Out.Write($"{new TerminalHsmCommands().Source}"), typed)).Text);

    [Fact]
    public async Task Up_starts_the_hsms_when_it_cannot_create_the_endpoint()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var machine = new AnsweringMachine();
        var hsm = machine.Add(state: HsmState.Initialized);
        var endpoint = Directory.CreateDirectory(new EndpointFiles(machine.Layout).Folder).FullName;
        await File.WriteAllTextAsync(Path.Combine(endpoint, "records.sealed"), "damaged", cancel);
        await File.WriteAllTextAsync(Path.Combine(machine.Layout.Customer, "customerCA.key"), "", cancel);

        var printed = await Printed.RunAsync(machine.Layout.Root, "up");

        Assert.StartsWith("There is no endpoint for AWS's clients: ", printed.Errors, StringComparison.Ordinal);
        Assert.Contains(hsm.Name, printed.Results, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Up_starts_an_endpoint_without_hsms()
    {
        await using var machine = new AnsweringMachine();
        new EndpointSetup(machine.Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);

        var printed = await Printed.RunAsync(machine.Layout.Root, "up");

        Assert.Equal(0, printed.Code);
        Assert.Contains("AWS endpoint: https://", printed.Results, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Up_fails_when_an_hsm_keeps_ending()
    {
        const string Hsm = "hsm-aaaaaaaaaaa";
        using var folder = new IdleFolder();
        var record = new HsmRecord(Hsm, AnsweringMachine.ClusterName, "127.0.0.2", "file", "a");
        var cluster = new DeployedCluster(record.Cluster, "NON_FIPS", default);
        Directory.CreateDirectory(folder.Layout.Hsm(record.Id));
        Directory.CreateDirectory(folder.Layout.Cluster(cluster.Id));
        DeploymentFile.Change(folder.Layout, deployment => deployment with { Clusters = [cluster], Hsms = [record] });
        using var pidFile = PidFile.TryTake(folder.Layout, TimeProvider.System);
        ChildReport[][] reports = [.. Enumerable.Range(1, 100).Select(Report)];
        await using var supervisor = new ScriptedChildren(folder.Layout.SupervisorSocket, reports);

        var printed = await Printed.RunAsync(folder.Layout.Root, "up");

        Assert.Equal(1, printed.Code);
        Assert.Contains($"\n{Hsm} {record.Cluster} down ", printed.Text, StringComparison.Ordinal);

        static ChildReport[] Report(int request) => [new(Hsm, ChildState.Waiting, 0, 3 * request, "broken")];
    }
}
