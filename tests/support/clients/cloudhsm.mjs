// AWS's JavaScript client: the CloudHSM API. The server has one active cluster, which is a day old.
import assert from "node:assert";
import * as sdk from "@aws-sdk/client-cloudhsm-v2";

const hsm = new sdk.CloudHSMV2Client();
const ask = (operation, input) => hsm.send(new sdk[`${operation}Command`](input));
const until = async (look) => {
    for (let tries = 0; tries < 2400; tries++) {
        const found = await look();
        if (found) return found;
        await new Promise((resolve) => setTimeout(resolve, 50));
    }
    throw new Error(`never: ${look}`);
};
const clusterOf = async (id) => (await ask("DescribeClusters", { Filters: { clusterIds: [id] } })).Clusters[0];

// A cluster from nothing to its end.
const id = (await ask("CreateCluster", { HsmType: "hsm1.medium", SubnetIds: ["subnet-0000000a", "subnet-0000000b"], TagList: [{ Key: "team", Value: "payments" }] })).Cluster.ClusterId;
const made = (await ask("CreateHsm", { ClusterId: id, AvailabilityZone: "xx-central-1a" })).Hsm.HsmId;
await until(async () => (await clusterOf(id)).State === "UNINITIALIZED" && (await clusterOf(id)).Certificates.ClusterCsr);
await ask("InitializeCluster", { ClusterId: id, SignedCert: "certificate", TrustAnchor: "ca" });
await until(async () => (await clusterOf(id)).State === "INITIALIZED");
await ask("ModifyCluster", { ClusterId: id, BackupRetentionPolicy: { Type: "DAYS", Value: "30" } });
assert.equal((await clusterOf(id)).BackupRetentionPolicy.Value, "30");
await ask("TagResource", { ResourceId: id, TagList: [{ Key: "stage", Value: "test" }] });
await ask("UntagResource", { ResourceId: id, TagKeyList: ["team"] });
assert.deepEqual((await ask("ListTags", { ResourceId: id })).TagList, [{ Key: "stage", Value: "test" }]);
await ask("DeleteHsm", { ClusterId: id, HsmId: made });
await until(async () => (await clusterOf(id)).Hsms.length === 0);
await ask("DeleteCluster", { ClusterId: id });
await until(async () => (await clusterOf(id)).State === "DELETED");

// The backup of the other cluster.
const backup = await until(async () => (await ask("DescribeBackups", { Filters: { states: ["READY"] } })).Backups[0]);
assert.equal((await ask("ModifyBackupAttributes", { BackupId: backup.BackupId, NeverExpires: true })).Backup.NeverExpires, true);
assert.equal((await ask("CopyBackupToRegion", { BackupId: backup.BackupId, DestinationRegion: "xx-west-1" })).DestinationBackup.SourceBackup, backup.BackupId);
assert.equal((await ask("DeleteBackup", { BackupId: backup.BackupId })).Backup.BackupState, "PENDING_DELETION");
assert.equal((await ask("RestoreBackup", { BackupId: backup.BackupId })).Backup.BackupState, "READY");
await assert.rejects(ask("DeleteBackup", { BackupId: "backup-nowherenowh" }), { name: "CloudHsmResourceNotFoundException" });
console.log("cloudhsm ok");
