using Strongroom.HsmHost.Protocol;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Membership;

/// <summary>
/// Two HSMs of a cluster use two copies of its store. Each copy is consistent in itself. The HSMs detect the fork by comparing what they have seen.
/// </summary>
[SystemTest(Needs.Processes)]
public sealed class ForkedStoreTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_older_copy_is_refused_at_the_start_and_HSMs_on_two_copies_stop()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        var (first, second) = (cluster.Nodes[0], cluster.Nodes[1]);
        await CopyStoreAsync("older");
        await WriteAsync(first, "not_in_the_copy");
        Assert.Contains($"{first.Hsm} has seen a newer state", await cluster.StartAsync(second, HsmState.Unaccepted), StringComparison.Ordinal);

        // HSMs can connect to each other even if clients must present a certificate.
        using var clients = new ClientAuthority("clients");
        await using (var admin = await cluster.AdminAsync(first))
        {
            await admin.RegisterTrustAnchorAsync(clients.Pem, Cancel);
        }

        cluster.ClientCertificate = clients.Issue();
        await using (var admin = await cluster.AdminAsync(first))
        {
            await admin.SetMtlsEnforcementAsync(true, Cancel);
        }

        // The second one starts on another copy while it can't ask the first.
        await CopyStoreAsync("newer");
        await WriteAsync(first, "in_the_first_copy");
        await cluster.SuspendAsync(first);
        await cluster.StartAsync(second);
        await WriteAsync(second, "in_the_second_copy");
        first.Process!.Signal("CONT");

        // Not awaited: the HSMs may have found out already, if they wrote something when they started.
        _ = WriteAsync(first, "in_one_copy").ContinueWith(_ => { }, TaskScheduler.Default);

        // An HSM that has failed ends after a few seconds, so both are asked at the same time.
        await Task.WhenAll(StopsAsync(first, second), StopsAsync(second, first));

        // The stop lasts while the witness is away. Admins can overrule it, and the history that they gave up then stops only its own HSM.
        await cluster.StopAsync(first);
        await cluster.StopAsync(second);
        await cluster.StartAsync(first, HsmState.Unaccepted);
        await using (var control = first.Control())
        {
            await control.AcceptStoreAsync([new("admin", TestCluster.AdminPassword, null)], Cancel);
        }

        await cluster.StartAsync(second, HsmState.Unaccepted);
        await WriteAsync(first, "after_the_decision");

        async Task StopsAsync(TestCluster.Node node, TestCluster.Node other)
        {
            var description = await node.Process!.WaitForAsync(node.State, description => description.State == (ulong)HsmState.Failed);
            Assert.Contains($"The cluster's store is forked: {other.Hsm} uses another copy", description.Cause, StringComparison.Ordinal);
        }

        // Leaves the second HSM stopped, with its own copy of the store.
        async Task CopyStoreAsync(string name)
        {
            await cluster.StopAsync(second);
            await cluster.StopAsync(first);
            var folder = Path.GetDirectoryName(cluster.Store)!;
            var copy = Directory.CreateDirectory($"{folder}-{name}").FullName;
            foreach (var file in Directory.EnumerateFiles(folder))
            {
                File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
            }

            var configuration = Path.Combine(second.State, "hsm.json");
            var text = File.ReadAllText(configuration);
            var present = System.Text.Json.JsonElement.Parse(text).GetProperty("store").GetString()!;
            File.WriteAllText(configuration, text.Replace(present, Path.Combine(copy, Path.GetFileName(cluster.Store)), StringComparison.Ordinal));
            await cluster.StartAsync(first);
        }

        async Task WriteAsync(TestCluster.Node node, string user)
        {
            await using var admin = await cluster.AdminAsync(node);
            await admin.CreateUserAsync(user, Role.CryptoUser, TestCluster.UserPassword, Cancel);
        }
    }
}
