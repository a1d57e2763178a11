using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Clusters.KeyRotation;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Procedures;

/// <summary>The rotations, with their real steps. Each repetition begins another rotation.</summary>
public sealed class RotationProceduresTests
{
    private static TimeProvider Time => TimeProvider.System;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    [Trait(TestSite.Procedure, "cluster key rotate")]
    public Task Cluster_rotation_ends_when_all_records_have_a_new_key() =>
        TestSite.CompareAsync(async site =>
        {
            var machine = await site.SetUpAsync();
            var ciphertext = await machine.EncryptAsync();
            await using var admin = await TestAdmins.LoginAsync(machine);

            await site.RunAsync(machine, async progress =>
            {
                var before = await ReadAsync();
                var rotation = new ClusterKeyRotation(machine.Layout, machine.Cluster.Cluster, admin, ApproveAsync, progress, Time);
                await rotation.RunAsync(Cancel);
                var after = await ReadAsync();
                Assert.True(after.Epoch > before.Epoch, "the last run has begun no epoch");
                Assert.Equal((0UL, false), (after.RecordsLeft, after.WaitsForTokenEpoch));
            });

            await machine.AssertDecryptsAsync(ciphertext);

            async Task<GetClusterRotationReply> ReadAsync() => await admin.CallAsync<GetClusterRotationRequest, GetClusterRotationReply>(new(), Cancel);

            Task ApproveAsync(ApprovedChange change, Func<Task> operation) => site.Admins.ApproveAsync(machine, change, operation);
        });

    [Fact]
    [Trait(TestSite.Procedure, "kms rotate")]
    public Task Kms_rotation_ends_with_a_new_identity_and_a_new_metadata_key() =>
        TestSite.CompareAsync(async site =>
        {
            var machine = await site.SetUpAsync();
            var ciphertext = await machine.EncryptAsync();
            var files = new KmsFiles(machine.Layout);
            var kms = new KmsMaintenance(machine.Layout, Time);
            await using var admin = await TestAdmins.LoginAsync(machine);

            await site.RunAsync(machine, async progress =>
            {
                var identity = files.InstanceKey();
                var epoch = (await kms.ReadAsync(Cancel)).Rotation.Epoch;
                await new KmsRotation(machine.Layout, admin, ApproveAsync, progress, Time).RunAsync(Cancel);
                var after = (await kms.ReadAsync(Cancel)).Rotation;
                Assert.NotEqual(identity, files.InstanceKey());
                Assert.True(after.Epoch > epoch, "the KMS has the same metadata key");
                Assert.Equal(0, after.Left);
            });

            Assert.True(files.IsServerEnrolledIn([Assert.Single(await admin.ListKmsServersAsync(Cancel))]));
            await machine.AssertDecryptsAsync(ciphertext);

            Task ApproveAsync(ApprovedChange change, Func<Task> operation) => site.Admins.ApproveAsync(machine, change, operation);
        });
}
