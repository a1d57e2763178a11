using System.Text;
using Strongroom.HsmHost.Backups;
using Strongroom.HsmHost.Clusters;
using Strongroom.HsmHost.Identity;
using Strongroom.HsmHost.Membership;
using Strongroom.HsmHost.RootsOfTrust.Shares;
using Strongroom.HsmHost.State;
using Strongroom.Store;
using Strongroom.Wire;
using static Strongroom.HsmHost.RootsOfTrust.TrustedHsm;

namespace Strongroom.HsmHost.RootsOfTrust;

/// <summary>A change of the root of trust replaces the root key, the wrapping key and the cluster key.</summary>
[SystemTest(Needs.Tpm)]
public sealed class ReplacedRootTests
{
    private const string First = "the first passphrase";

    private readonly TestShares _shares = new(2, "ana", "ben");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Earlier_secret_with_a_backup_and_the_disk_opens_nothing_later()
    {
        using var tpm = new Faults.SimulatedTpm();
        await using var hsm = new TrustedHsm();
        await SucceedsAsync(hsm.CreateAsync("file", ""));
        await hsm.StartAsync();
        await hsm.ActivateAsync();
        await using var control = hsm.Control();
        var (second, third) = (new TestShares(2, "cem", "dua"), new TestShares(2, "eli", "fay"));
        (byte[] Earlier, string Input, string[] Options)[] changes =
        [
            ([], $"{First}\n", ["--root-of-trust", "passphrase"]),
            (Encoding.ASCII.GetBytes(First), $"{First}\n{First}2\n", []),
            (Encoding.ASCII.GetBytes(First + "2"), $"{First}2\n{_shares.Enough}", ["--root-of-trust", "shares", "--share-set", _shares.WriteTo(hsm.Folder)]),
            (Combine(_shares), _shares.Enough + second.Enough, ["--root-of-trust", "tpm2", "--tpm", tpm.Device, "--share-set", second.WriteTo(hsm.Folder)]),
            (Combine(second), second.Enough + third.Enough, ["--shares", "--share-set", third.WriteTo(hsm.Folder)]),
        ];
        await control.BackupAsync(hsm.Folder.File("backup0"), Cancel);
        foreach (var (index, (secret, input, options)) in changes.Index())
        {
            Copy(hsm.State, hsm.Folder.File("old"));
            await SucceedsAsync(hsm.DoAsync("set-root-of-trust", input, options));
            await hsm.CreateUserAsync($"later{index}");
            await control.BackupAsync(hsm.Folder.File($"backup{index + 1}"), Cancel);

            using var old = StateDirectory.Open(hsm.Folder.File("old"));
            using var earlier = BackupReader.Open(hsm.Folder.File($"backup{index}"));
            using var later = BackupReader.Open(hsm.Folder.File($"backup{index + 1}"));
            using var root = (
                await RootOfTrust.OpenElsewhereAsync(earlier.Header.RootOfTrust, earlier.Opener, TestHsm.Hsm, secret, old.File("root.key"), Cancel)
            )!;
            using var opened = earlier.TryOpen(root);
            Assert.NotNull(opened);
            Assert.Null(later.TryOpen(root));
            Assert.All(Directory.GetFiles(hsm.State, "*.sealed"), file => Assert.Null(root.TryOpen(Path.GetFileName(file), File.ReadAllBytes(file))));

            using var identity = HardwareIdentity.Open(old, root);
            using var cluster = ClusterIdentity.Open(old, root);
            await using var store = await new StoreLocation(old).OpenAsync(Cancel);
            var refused = await Assert.ThrowsAsync<StoreDamagedException>(() => new EpochKeys(old, root, identity, cluster).CatchUpAsync(store, Cancel));
            Assert.Contains("envelope does not open", refused.Message, StringComparison.Ordinal);
            var user = (await store.ReadAsync(new("users/"), Cancel)).Records!.Single(record =>
                record.Path.EndsWith($"/later{index}", StringComparison.Ordinal)
            );
            Assert.Empty(await SealedStore.PeekAsync(store, cluster.Keys, user.Path, Cancel));
        }

        await hsm.RestartAsync();
        await hsm.CreateUserAsync("after_a_restart");
    }

    [Fact]
    public async Task Hsm_that_was_down_follows_a_new_member_that_has_changed_its_root_twice()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        await cluster.StopAsync(cluster.Nodes[1]);
        var added = await cluster.MakeAsync();
        await cluster.JoinAsync(added);
        using var folder = new TestFolder();
        string[] change =
        [
            "set-root-of-trust",
            "--state",
            added.State,
            "--passphrase-stdin",
            "--root-of-trust",
            "shares",
            "--share-set",
            _shares.WriteTo(folder),
        ];
        await SucceedsAsync(HsmProcess.DoAsync(change, _shares.Enough));
        Assert.Contains("shares are the same", await SucceedsAsync(HsmProcess.DoAsync(change, _shares.Enough)), StringComparison.Ordinal);

        await cluster.StartAsync(cluster.Nodes[1]);
        await Task.WhenAll(cluster.Nodes.Select(node => node.Process!.WaitForAsync(node.State, hsm => hsm.Epoch == 3)));
    }

    [Fact]
    public async Task Cluster_key_is_replaced_later_when_the_store_was_not_open_during_the_change()
    {
        await using var hsm = new TrustedHsm();
        await SucceedsAsync(hsm.CreateAsync("file", ""));
        await hsm.StartAsync();
        await hsm.ActivateAsync();
        Copy(Path.Combine(hsm.Disk, "store"), hsm.Folder.File("old"));
        await hsm.CreateUserAsync("lost");
        await hsm.StopAsync();
        Copy(hsm.Folder.File("old"), Path.Combine(hsm.Disk, "store"));
        await hsm.StartAsync();
        var change = hsm.DoAsync("set-root-of-trust", _shares.Enough, "--root-of-trust", "shares", "--share-set", _shares.WriteTo(hsm.Folder));
        Assert.Contains("not replaced yet", await SucceedsAsync(change), StringComparison.Ordinal);

        await using var control = hsm.Control();
        await control.AcceptStoreAsync([new("admin", Encoding.ASCII.GetBytes(Admin), default)], Cancel);
        await hsm.Process.WaitForAsync(hsm.State, served => served is { State: (ulong)HsmState.Active, Epoch: 3 });
    }

    private static byte[] Combine(TestShares shares)
    {
        using var given = new GivenShares(shares.Set);
        Array.ForEach(shares.Lines, line => given.Add(Encoding.ASCII.GetBytes(line.Trim())));
        using var combined = given.Combine();
        return combined.Span.ToArray();
    }
}
