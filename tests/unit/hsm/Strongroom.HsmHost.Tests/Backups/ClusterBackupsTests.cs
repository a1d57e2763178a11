using System.Diagnostics;
using Strongroom.Crypto;
using Strongroom.HsmHost.Identity;
using Strongroom.HsmHost.Lifecycle;
using Strongroom.HsmHost.RootsOfTrust;
using Strongroom.Store.Sealing;
using Strongroom.Store.Trust;

namespace Strongroom.HsmHost.Backups;

public sealed class ClusterBackupsTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Backup_has_a_cluster_key_that_arrives_meanwhile_and_is_not_on_the_disk()
    {
        using var hsm = new BlankHsm();
        await using var cluster = await hsm.BeginClusterAsync();
        var (file, pipe) = (hsm.State.File("backup"), hsm.State.File("pipe"));
        using var mkfifo = Process.Start("mkfifo", [pipe]);
        await mkfifo.WaitForExitAsync(Cancel);
        var backups = new ClusterBackups(hsm.State, () => RootOfTrust.Of(RootOfTrustKind.File, hsm.State.Path, TestHsm.Hsm), TimeProvider.System);

        // The backup opens the pipe after it has written the keys, and waits until the pipe is closed.
        var backup = Task.Run(() => backups.WriteAsync(hsm.Root, cluster, file, new KmsSource("", [new("settings", pipe)]), Cancel));
        var opening = Task.Run(() => File.OpenHandle(pipe, FileMode.Open, FileAccess.Write, FileShare.ReadWrite));
        await await Task.WhenAny(backup, opening);
        using (await opening)
        {
            cluster.Identity.Keys.Add(2, SecretBuffer.Random(ClusterKeys.KeyLength));
            hsm.State.WriteText("pipe", "a plain file for the next attempt");
        }

        await backup;
        using var reader = BackupReader.Open(file);
        using var seal = reader.TryOpen(hsm.Root)!;
        using var keys = EpochKeyItem.Read(reader.OpenItem(seal, BackupReader.ClusterKey), cluster.Identity.Cluster, file);
        Assert.Equal(2UL, keys.CurrentEpoch);
    }

    [Fact]
    public async Task Backup_succeeds_when_its_time_cannot_be_noted()
    {
        using var hsm = new BlankHsm();
        await using var cluster = await hsm.BeginClusterAsync();
        var file = hsm.State.File("backup");
        Directory.CreateDirectory(hsm.State.File("last-backup"));
        var backups = new ClusterBackups(hsm.State, () => RootOfTrust.Of(RootOfTrustKind.File, hsm.State.Path, TestHsm.Hsm), TimeProvider.System);

        await backups.WriteAsync(hsm.Root, cluster, file, kms: null, Cancel);

        using var reader = BackupReader.Open(file);
        using var seal = reader.TryOpen(hsm.Root);
        Assert.NotNull(seal);
        Assert.False(hsm.State.Has("last-backup"));
    }
}
