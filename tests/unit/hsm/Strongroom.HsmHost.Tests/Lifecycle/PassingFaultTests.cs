using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Faults;
using Strongroom.Hsm.Audit;
using Strongroom.HsmHost.Membership;
using Strongroom.HsmHost.RootsOfTrust;
using Strongroom.HsmHost.State;
using Strongroom.Store;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>Faults that must not stop an HSM: an unavailable store and a full disk.</summary>
[SystemTest(Needs.Root)]
public sealed class PassingFaultTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static TheoryData<Exception, bool> Faults =>
        new()
        {
            { new StoreAwayException("etcd is away."), false },
            { new StoreFullException("store.db", null), false },
            { new StoreBusyException("store.db is locked"), false },
            { new StateException("members.sealed could not be written", new IOException("No space left on device", 28)), false },
            { new StoreException("the history was compacted"), true },
            { new AuditFailedException("the audit log is full"), true },
        };

    [Theory]
    [MemberData(nameof(Faults), DisableDiscoveryEnumeration = true)]
    public async Task Step_is_refused_during_a_temporary_fault_and_the_next_step_runs(Exception fault, bool isServing)
    {
        await using var steps = new StepRunner(NullLogger.Instance, TimeProvider.System, () => isServing, () => Assert.Fail("the HSM stopped serving"));
        var refused = await Assert.ThrowsAsync<NotNowException>(() => steps.RunAsync<bool>(() => throw fault, Cancel));
        Assert.Contains(fault.Message.TrimEnd('.'), refused.Message, StringComparison.Ordinal);
        Assert.True(await steps.RunAsync(() => Task.FromResult(true), Cancel));
    }

    [Fact]
    public async Task Sealed_HSM_names_the_store_that_it_could_not_reach_after_its_passphrase()
    {
        const string Passphrase = "correct horse battery staple\n";
        await using var hsm = new TrustedHsm();
        await TrustedHsm.SucceedsAsync(hsm.CreateAsync("passphrase", Passphrase));
        await hsm.StartAsync();
        await TrustedHsm.SucceedsAsync(hsm.DoAsync("unseal", Passphrase));
        await hsm.ActivateAsync();
        await hsm.StopAsync();

        // The port accepts connections, but the HSM lacks the files for TLS.
        using var etcd = new TcpListener(IPAddress.Loopback, 0);
        etcd.Start();
        var (file, missing) = (Path.Combine(hsm.State, "hsm.json"), hsm.Folder.File("missing.pem"));
        var settings = JsonNode.Parse(await File.ReadAllTextAsync(file, Cancel))!;
        settings["store"] = $"etcd://{etcd.LocalEndpoint}/a?ca={missing}&cert={missing}&key={missing}";
        await File.WriteAllTextAsync(file, settings.ToJsonString(), Cancel);
        await hsm.StartAsync();

        await TrustedHsm.FailsAsync(hsm.DoAsync("unseal", Passphrase), missing);
        Assert.Matches("^waits for its passphrase.*etcd does not answer.*missing.pem", (await hsm.DescribeAsync()).Cause);
    }

    [Fact]
    public async Task HSM_that_starts_on_a_full_disk_serves_when_there_is_space_again()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        await cluster.StopAsync(node);
        using var disk = new SmallDisk(node.State, mebibytes: 256);
        File.Delete(Path.Combine(node.State, "members.sealed")); // so that the start has something to write
        disk.Fill();
        node.Process = await HsmProcess.RunAsync(node.State);
        var waiting = await node.Process.WaitForAsync(node.State, description => description.Cause is not ("" or "starts"));
        Assert.Contains("Make room", waiting.Cause, StringComparison.Ordinal);
        disk.MakeRoom();
        await node.Process.WaitForAsync(node.State, description => description.State == (ulong)HsmState.Active);
        await cluster.StopAsync(node);
    }
}
