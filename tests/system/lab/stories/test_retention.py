"""One person tries each way to keep fewer logs or backups. Each takes effect only with the admins' approvals."""

import pytest

from machines.admins import ADMINS, ROOTS, VAULT
from machines.lab import REGION, STATUS, Lab, find
from machines.machine import HSM
from machines.waiting import wait_for
from probe.outcomes import Denied, Unavailable
from probe.services import Services
from snapshots import Snapshots

CAPACITY = "curl -s http://{}:9223/metrics | grep '^strongroom_audit_capacity_bytes.* {}$'"
NEW_REPOSITORY = f"strongroom backup repository set /media/elsewhere --region-key {VAULT}/backups.key"


def test_shorter_retention_waits_for_admins(lab: Lab, snapshots: Snapshots) -> None:
    scene = snapshots.start(lab, snapshots.single)
    a = lab["a"]
    api, admin = Services(lab, a.address), scene.promises.admin

    def call_with_approvals(operation: str, **members: object) -> None:
        with pytest.raises(Denied, match="Admins must approve") as refusal:
            api.aws(admin, "cloudhsmv2", operation, **members)
        assert lab.admins.approve(str(refusal.value), a)
        api.aws(admin, "cloudhsmv2", operation, **members)

    def approve_edit(member: str) -> None:
        assert lab.admins.approve(a.wait_until_shows(STATUS, f"{member}.* is not approved"), a)
        wait_for("the commit", lambda: "is not approved" not in a.run(STATUS))

    cluster = api.aws(admin, "cloudhsmv2", "describe_clusters")["Clusters"][0]["ClusterId"]
    backup = find(r"(backup-[a-z2-7]{11,})", a.run(f"strongroom backup create --region {REGION}"))
    call_with_approvals("modify_cluster", ClusterId=cluster, BackupRetentionPolicy={"Type": "DAYS", "Value": "30"})
    api.aws(admin, "cloudhsmv2", "modify_backup_attributes", BackupId=backup, NeverExpires=True)
    call_with_approvals("modify_backup_attributes", BackupId=backup, NeverExpires=False)
    call_with_approvals("delete_backup", BackupId=backup)
    api.aws(admin, "cloudhsmv2", "restore_backup", BackupId=backup)
    with pytest.raises(Denied, match="Admins must approve"):
        api.aws(admin, "cloudhsmv2", "delete_backup", BackupId=backup)

    with a.edited("kms/kms.json") as settings:
        settings["trail_days"] = 1
    approve_edit("trail_days")

    with a.edited("hsms/*/hsm.json") as settings:
        settings["audit"]["capacityMiB"] = 512
    a.run(f"strongroom hsm restart {a.hsm}", lab.shares)
    a.run(CAPACITY.format(a.address, 8192 << 20))
    approve_edit("audit")
    a.run(CAPACITY.format(a.address, 512 << 20))

    a.run("mkdir /media/elsewhere")
    assert lab.admins.approve(a.assert_refuses(NEW_REPOSITORY, "Admins must approve"), a)
    a.run(f"! strongroom backup repository list | grep elsewhere && {NEW_REPOSITORY}")

    # A trial removes the repository from its copy of the records. The admins' acceptance covers that.
    lab["x"].boot()
    lab["x"].run(f"strongroom restore --repository /media/elsewhere --drill --address {lab['x'].address} {ROOTS} {ADMINS}", lab.shares * 3)

    # A sealed HSM is no way around the admins.
    a.signal("KILL", HSM)
    with pytest.raises(Unavailable):
        api.aws(admin, "cloudhsmv2", "modify_cluster", ClusterId=cluster, BackupRetentionPolicy={"Type": "DAYS", "Value": "7"})
    a.assert_refuses(NEW_REPOSITORY.replace("elsewhere", "offsite"), "does not serve")
