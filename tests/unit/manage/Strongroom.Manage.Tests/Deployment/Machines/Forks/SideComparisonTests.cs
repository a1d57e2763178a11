using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Forks;

namespace Strongroom.Manage.Tests.Deployment.Machines.Forks;

public sealed class SideComparisonTests : IDisposable
{
    private readonly MachineFolder _machine = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _machine.Dispose();

    [Fact]
    public async Task Comparison_counts_and_lists_the_differences_without_bookkeeping()
    {
        var own = await WriteAsync("own", "head=5a objects/01=1a objects/02=4a objects/03=5a users/eve=2a quorum=3a keys/x=1a", "aliases/pay=2a objects/x=1a");
        var store = await WriteAsync("store", "head=6b objects/01=1a users/eve=4b quorum=3b", "head=2b deployment/users/bob=1b keys/k=2b");

        var comparison = await SideComparison.RunAsync(own, store, Cancel);

        Assert.Equal(new ForkDifference("2 HSM keys, 1 alias", "1 KMS key, 1 IAM user", "1 HSM user, 1 setting"), comparison.Counts);
        Assert.Equal(
            """
            only on a: HSM key 0x02
            only on a: HSM key 0x03
            only on a: alias pay
            only in the cluster's store: IAM user bob
            only in the cluster's store: KMS key k
            different: setting quorum
            different: HSM user eve

            """,
            comparison.FormatDifferences("a")
        );
    }

    [Fact]
    public async Task Comparison_names_each_kind_of_record()
    {
        var own = await WriteAsync(
            "own",
            "members/h=1a anchors/t=1a mtls=1a settings=1a shared/shared-settings/s=1a shared/jobs/j=1a",
            "grants/g=1a stores/s=1a kmip-objects/o=1a kmip-clients/c=1a deployment/roles/r=1a deployment/groups/g=1a "
                + "deployment/managed-policies/p=1a deployment/vault-secrets/s=1a deployment/vault-tokens/t=1a deployment/other=1a"
        );

        var counts = (await SideComparison.RunAsync(own, new("", ""), Cancel)).Counts;

        var expected =
            "1 HSM, 1 trust anchor, 4 settings, 1 grant, 1 custom key store, 1 KMIP object, 1 KMIP client, "
            + "1 IAM role, 1 IAM group, 1 IAM policy, 1 Vault secret, 1 Vault token";
        Assert.Equal(new ForkDifference(expected, "", ""), counts);
    }

    [Fact]
    public async Task Backup_of_a_side_is_reused_until_more_than_its_bookkeeping_changes()
    {
        var first = await SideComparison.FingerprintAsync(await WriteAsync("first", "head=2a objects/01=1a users/eve=2a"), Cancel);
        var idle = await WriteAsync("idle", "head=3a objects/01=1a users/eve=2a");
        var changed = await WriteAsync("changed", "head=3a objects/01=3b users/eve=2a");
        var name = $"{MachineFolder.ClusterName}-fork-store-{first:x8}.backup";
        var files = new SideBackupFiles(_machine.Layout);
        files.CreateFolder();
        await File.WriteAllTextAsync(files.PathOf(name), "saved", Cancel);

        Assert.Equal(name, await new SideBackup(_machine.Layout, _machine.Cluster).WriteAsync(idle, "store", Cancel));
        Assert.NotEqual(first, await SideComparison.FingerprintAsync(changed, Cancel));
        var withKms = await WriteAsync("kms", "head=3a objects/01=1a users/eve=2a", "keys/k=1c");
        Assert.NotEqual(first, await SideComparison.FingerprintAsync(withKms, Cancel));

        files.WriteDifferences(name, "list");
        Assert.Equal("saved", await File.ReadAllTextAsync(files.PathOf(name), Cancel));
        files.Delete(name);
        Assert.Equal(SideBackupFiles.DifferencesFileOf(name), Path.GetFileName(Assert.Single(Directory.GetFiles(_machine.Layout.Backups))));
    }

    private Task<StorePair> WriteAsync(string name, string cluster, string kms = "") => StoredSide.WriteAsync(_machine.PathOf(name), cluster, kms);
}
