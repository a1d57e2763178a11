using Strongroom.Client;
using Strongroom.HsmHost.Membership;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Backups;

/// <summary>An HSM's disk and its store go back to a time before a rotation. It then lacks the cluster key of the newest backup.</summary>
[SystemTest(Needs.Processes)]
public sealed class SignedBackupTests
{
    private static readonly WireAdminWord[] Admin = [new("admin", TestCluster.AdminPassword, null)];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Later_backup_of_a_member_stops_the_old_disk_until_admins_accept_it(int signer)
    {
        await using var cluster = await TestCluster.StartAsync(2);
        var old = cluster.Nodes[0];
        await TakeSnapshotAsync(cluster);
        var signed = await RotateAndSignAsync(cluster, cluster.Nodes[signer]);
        Assert.Equal(HsmState.Active, await CompareAsync(old, signed));
        await GoBackAsync(cluster);

        Assert.Equal(HsmState.Failed, await CompareAsync(old, signed));

        await cluster.StopAsync(old);
        Assert.Contains("backup-later contains a newer state", await cluster.StartAsync(old, HsmState.Unaccepted), StringComparison.Ordinal);
        await using (var control = old.Control())
        {
            await control.AcceptStoreAsync(Admin, Cancel);
        }

        Assert.Equal(HsmState.Active, await CompareAsync(old, signed));
    }

    [Fact]
    public async Task Forged_signature_or_one_of_an_unknown_hsm_stops_nothing()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var old = cluster.Nodes[0];
        await TakeSnapshotAsync(cluster);
        var stranger = await cluster.MakeAsync();
        await cluster.JoinAsync(stranger);
        var (ofMember, ofStranger) = (await RotateAndSignAsync(cluster, old), await RotateAndSignAsync(cluster, stranger));
        await GoBackAsync(cluster);

        byte[][] changed = [.. ofMember.Select((value, index) => (byte[])[.. ofMember[..index], (byte)(value ^ 1), .. ofMember[(index + 1)..]])];
        foreach (var proofs in changed.Append(ofStranger).Append(ofMember[..^1]).Append([]).Chunk(32))
        {
            Assert.Equal(HsmState.Active, await CompareAsync(old, proofs));
        }

        await using var control = old.Control();
        await Assert.ThrowsAsync<HsmRefusedException>(() => control.SignBackupAsync(ofMember, Cancel));
        Assert.Equal(HsmState.Failed, await CompareAsync(old, ofMember));
    }

    private static string[] FoldersOf(TestCluster cluster) => [cluster.Nodes[0].State, Path.GetDirectoryName(cluster.Store)!];

    private static async Task TakeSnapshotAsync(TestCluster cluster)
    {
        await Task.WhenAll(cluster.Nodes.Select(cluster.StopAsync));
        foreach (var folder in FoldersOf(cluster))
        {
            using var copying = System.Diagnostics.Process.Start("cp", ["-a", folder, $"{folder}-old"]);
            await copying.WaitForExitAsync(Cancel);
        }

        await Task.WhenAll(cluster.Nodes.Select(node => cluster.StartAsync(node)));
    }

    // Only the first HSM starts again, so it learns of the later epoch only from the backup.
    private static async Task GoBackAsync(TestCluster cluster)
    {
        await Task.WhenAll(cluster.Nodes.Select(cluster.StopAsync));
        foreach (var folder in FoldersOf(cluster))
        {
            Directory.Delete(folder, recursive: true);
            Directory.Move($"{folder}-old", folder);
        }

        await cluster.StartAsync(cluster.Nodes[0]);
    }

    private static async Task<byte[]> RotateAndSignAsync(TestCluster cluster, TestCluster.Node node)
    {
        await using var admin = await cluster.AdminAsync(node);
        await using var control = node.Control();
        var before = (await control.DescribeAsync(Cancel)).Epoch;
        await admin.CallAsync<RotateClusterKeyRequest, RotateClusterKeyReply>(new(), Cancel);

        // The commit that announces the new key still has the old epoch.
        await node.Process!.WaitForAsync(node.State, description => description.Epoch > before);
        var file = $"{node.State}.backup";
        await control.BackupAsync(file, Cancel);
        return (await control.SignBackupAsync((await control.ProveBackupAsync(file, Cancel)).Proof, Cancel)).Proof.ToArray();
    }

    private static async Task<HsmState> CompareAsync(TestCluster.Node node, params byte[][] proofs)
    {
        await using var control = node.Control();
        await control.CompareBackupsAsync([.. proofs.Select(proof => new WireBackupProof("backup-later", proof))], Cancel);
        return (HsmState)(await control.DescribeAsync(Cancel)).State;
    }
}
