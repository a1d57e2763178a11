using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Servers.Kms;

public sealed class ReturnedKmsServersTests
{
    [Fact]
    public async Task Server_counts_as_withdrawn_only_when_no_HSM_with_an_open_store_lists_it()
    {
        await using var machine = new ScriptedHsms();
        var (first, second) = (machine.Add(), machine.Add());
        first.Report = first.Report with
        {
            Module = new()
            {
                Users = 1,
                KmsLagSeconds = new() { ["kms-a"] = 0 },
            },
        };
        second.Report = second.Report with
        {
            Module = new()
            {
                Users = 1,
                KmsLagSeconds = new() { ["kms-b"] = 0 },
            },
        };
        var knowing = first.Report;
        Assert.Empty(await FindWithdrawnAsync());

        first.Report = first.Report with { Module = new() };
        second.Report = second.Report with { Module = new() };
        Assert.Empty(await FindWithdrawnAsync());

        first.Report = knowing;
        Assert.Equal("kms-b", Assert.Single(await FindWithdrawnAsync()));

        first.Report = first.Report with { Module = new() { Users = 1 } };
        first.Enter(HsmState.Failed);
        Assert.Equal("kms-b", Assert.Single(await FindWithdrawnAsync()));

        async Task<string[]> FindWithdrawnAsync()
        {
            var reader = new StatusReader(machine.Layout, new TestClock());
            var status = await reader.ReadHsmsAsync(TestContext.Current.CancellationToken);
            ReturnedKmsServers.RememberEnrolled(machine.Layout, status.Hsms);
            return new SeenKmsServers(machine.Layout, machine.Cluster.Id).ReadWithdrawn();
        }
    }

    [Fact]
    public async Task File_that_can_not_be_written_does_not_stop_the_health_checks()
    {
        await using var machine = new ScriptedHsms();
        var hsm = machine.Add();
        hsm.Report = hsm.Report with
        {
            Module = new()
            {
                Users = 1,
                KmsLagSeconds = new() { ["kms-a"] = 0 },
            },
        };
        var reader = new StatusReader(machine.Layout, new TestClock());
        var status = await reader.ReadHsmsAsync(TestContext.Current.CancellationToken);
        var folder = machine.Layout.Cluster(machine.Cluster.Id);

        Directory.CreateDirectory(Path.Combine(folder, "seen-kms-servers"));
        Assert.Null(Record.Exception(() => ReturnedKmsServers.RememberEnrolled(machine.Layout, status.Hsms)));

        Directory.Delete(folder, recursive: true);
        Assert.Null(Record.Exception(() => ReturnedKmsServers.RememberEnrolled(machine.Layout, status.Hsms)));
    }
}
