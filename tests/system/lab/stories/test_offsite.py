"""Three machines back up to MinIO with credentials that can't delete. The newest backup is damaged, and then all machines are lost."""

import json
import re

import pytest

from machines.lab import BACK_UP, REGION, STATUS, Lab, find
from machines.machine import Machine
from machines.waiting import wait_for
from probe.outcomes import Denied
from probe.probe import assert_kept
from snapshots import STARTING
from stories.site import ADMIN, Site

KEY = "--region-key /media/region.key"
FORGED = "backup-forgedforged"


class Minio:
    """The bucket "vault" has versions, and "locked" has Object Lock. The user "writer" can't delete."""

    def __init__(self, lab: Lab, machine: Machine) -> None:
        self._machine, self._url = machine, f"https://{machine.address}:9000"
        machine.variables.update(MINIO_ROOT_USER="root", MINIO_ROOT_PASSWORD="root-secret", MINIO_UPDATE="off", MINIO_BROWSER="off", MC_CONFIG_DIR="/srv/mc")
        machine.variables["MINIO_KMS_SECRET_KEY"] = f"backups:{'A' * 43}="
        machine.run("mkdir -p data certs mc/certs/CAs")
        machine.run("cp /media/all.crt certs/public.crt && cp /media/all.key certs/private.key && cp /media/ca.crt mc/certs/CAs")
        machine.run(f"minio server --address {machine.address}:9000 --certs-dir certs data >minio.log 2>&1 &")
        machine.wait_until_succeeds(f"mc alias set s3 {self._url} root root-secret && mc mb --with-versioning s3/vault")
        machine.run("mc mb --with-lock s3/locked && mc retention set --default compliance 30d s3/locked")
        statement = {"Effect": "Allow", "Action": ["s3:ListBucket", "s3:GetObject", "s3:PutObject"], "Resource": ["arn:aws:s3:::*"]}
        (machine.disk / "writer.json").write_text(json.dumps({"Version": "2012-10-17", "Statement": [statement]}))
        machine.run("mc admin user add s3 writer writer-secret && mc admin policy create s3 writer writer.json")
        machine.run("mc admin policy attach s3 writer --user writer")
        for user in ("root", "writer"):
            (lab.media / f"{user}.credentials").write_text(f"[default]\naws_access_key_id = {user}\naws_secret_access_key = {user}-secret\n")

    def options(self, bucket: str, user: str) -> str:
        return f"s3://{bucket}/site --s3-endpoint {self._url} --s3-ca /media/ca.crt --s3-credentials /media/{user}.credentials"

    def run(self, line: str) -> str:
        return self._machine.run(f"mc {line}")

    def read(self, name: str) -> bytes:
        self.run(f"cp s3/vault/site/{name} copy")
        return (self._machine.disk / "copy").read_bytes()

    def write(self, name: str, content: bytes, keeps_versions: bool = True) -> None:
        if not keeps_versions:
            self.run(f"rm --versions --force s3/vault/site/{name}")
        (self._machine.disk / "copy").write_bytes(content)
        self.run(f"cp copy s3/vault/site/{name}")


def back_up(machine: Machine) -> str:
    return find(r"(backup-[a-z2-7]{11,})", machine.run(BACK_UP))


def expire_first_backup(site: Site, minio: Minio, first: str) -> None:
    """Every machine shows a scheduled deletion, and can cancel it."""
    a, c, client = site.lab["a"], site.lab["c"], site.lab.client
    expire = f"strongroom backup prune --repository {minio.options('vault', 'root')}"
    wait_for("the backup of a", lambda: site.find_backup(c, first))
    site.call_cloudhsm(c, "delete_backup", BackupId=first)
    site.call_cloudhsm(a, "restore_backup", BackupId=first)
    site.call_cloudhsm(a, "delete_backup", BackupId=first)
    assert re.search(f"{first} .* scheduled", client.run(f"strongroom backup list --repository {minio.options('vault', 'root')}"))

    client.run(expire)
    client.assert_refuses(f"strongroom backup prune --repository {minio.options('vault', 'writer')} --keep-days 0", "keeps 1 of the backups")
    client.run(f"{expire} --keep-days 0")
    assert first not in minio.run("ls --versions s3/vault/site/")
    with pytest.raises(Denied, match="DELETED|not exist|NotFound"):
        site.call_cloudhsm(a, "restore_backup", BackupId=first)
    client.assert_refuses(f"{expire} --including-last-of cluster-mistypedname", "no backup of")


def forge_cards(minio: Minio, backup: str) -> None:
    """The cards make an old backup the newest, under its own name and under a new one."""
    card = json.loads(minio.read(f"{backup}.json"))
    card["backup"]["position"].update(sequence=999999, kms_sequence=999999)
    minio.write(f"{backup}.json", json.dumps(card).encode(), keeps_versions=False)
    card["backup"]["backup"] = FORGED
    minio.write(f"{FORGED}.backup", minio.read(f"{backup}.backup"))
    minio.write(f"{FORGED}.json", json.dumps(card).encode())


def outrank_a_trial(lab: Lab, source: str, backup: str) -> None:
    """A trial writes to the repository by mistake. Its epoch is above all others, and the cluster notices it."""
    trial, restored = lab["d"], lab["x"]
    trial.boot()
    assert "epoch 3 has begun" in trial.run(f"strongroom restore {source} --address {trial.address} --backup {backup} {ADMIN}")
    back_up(trial)
    trial.cut_power()
    restored.wait_until_refuses(STATUS, "would choose .* of epoch 3")
    for _ in range(2):
        restored.run(f"strongroom cluster key rotate {ADMIN}")
    back_up(restored)
    restored.run(STATUS)
    assert "It has epoch 4" in restored.run(f"strongroom restore {source} --dir empty --dry-run")


def test_newest_whole_backup_is_restored(lab: Lab) -> None:
    site, a, b, c, x = Site(lab), lab["a"], lab["b"], lab["c"], lab["x"]
    promises = site.create_with_kms()
    minio = Minio(lab, site.services)
    choose, writer, root = "strongroom backup repository set", minio.options("vault", "writer"), minio.options("vault", "root")
    a.run(f"{choose} {minio.options('locked', 'root')} {KEY}")
    first = back_up(a)
    assert " DEL " not in minio.run("ls --versions s3/locked/site/"), "a delete marker hides the locked probe"

    # A change of the repository copies the backups, and all machines use the new one.
    a.run(f"{choose} {writer} --s3-kms-key backups {KEY} --region eu-west-1")
    a.run(f"{choose} {writer} --s3-kms-key backups {KEY}")
    minio.run(f"stat s3/locked/site/{first}.backup")
    assert re.search("(?i)encryption.*kms", minio.run(f"stat s3/vault/site/{first}.backup"))
    a.assert_refuses(f"{choose} {writer} --region-key missing.key", "opens no backup")
    site.join(b)
    site.join(c)
    promises.add_kms_key(lab, "a", "early")
    of_b = back_up(b)
    expire_first_backup(site, minio, first)

    # The newest backup is damaged, and a thief overwrites another.
    promises.add_kms_key(lab, "b", "late")
    assert "1 key is newer than the last backup" in b.run(STATUS)
    whole = back_up(a)
    promises.add_kms_key(lab, "c", "lost")
    promises.withdrawn.append("lost")
    newest = back_up(c)
    damaged = minio.read(f"{newest}.backup")[:-100]
    minio.write(f"{newest}.backup", damaged, keeps_versions=False)
    c.assert_refuses("strongroom doctor", f"{newest} of .* is damaged")
    c.wait_until_refuses(STATUS, f"{newest}, the newest backup .* is damaged")
    minio.write(f"{whole}.backup", damaged)
    forge_cards(minio, of_b)

    lab.cut_power("abc")
    x.boot()
    assert re.search(f"{newest} .* its size has changed", x.run(f"strongroom backup list --repository {root}"))
    source = f"--repository {root} {KEY} --ceremony /media/roots"
    restore = f"strongroom restore {source} --address {x.address}"
    x.run(f"{restore} --dry-run && test ! -e strongroom")
    printed = x.run(restore)
    x.assert_refuses(f"{restore} --drill", "already restored")
    x.run(f"{restore} {ADMIN}")
    for skipped in (f"{FORGED}: its card was changed", f"{of_b}: .* older than its card says", newest):
        assert re.search(f"Skipped {skipped}", printed)
    assert_kept(lab, promises, "x", STARTING)
    assert "writer.credentials" in x.file(f"regions/{REGION}/region.json").read_text()
    back_up(x)
    outrank_a_trial(lab, source, whole)


def test_backups_move_from_a_folder_to_a_bucket(lab: Lab) -> None:
    """Only the machine a ever has the files with the access key and the CA."""
    site, a = Site(lab), lab["a"]
    site.create_with_kms()
    minio = Minio(lab, site.services)
    site.choose_repository(a)
    site.join(lab["b"])
    site.join(lab["c"])
    earlier = [back_up(lab[name]) for name in "abc"]
    a.run("cp /media/writer.credentials /media/ca.crt .")
    move = f"strongroom backup repository move {minio.options('vault', 'writer').replace('/media/', '')} {ADMIN}"

    a.run("sed -i s/writer-secret/wrong-secret/ writer.credentials")
    a.assert_refuses(move, "(?i)signature|access key")
    assert "job-open" not in a.attempt(STATUS).text
    a.run(f"cp /media/writer.credentials . && {move} && rm writer.credentials ca.crt")

    later = [back_up(lab[name]) for name in "abc"]
    listed = lab.client.run(f"strongroom backup list --repository {minio.options('vault', 'root')}")
    assert [backup for backup in earlier + later if backup not in listed] == []
    assert [backup for backup in later if list((lab.media / "offsite").rglob(f"{backup}*"))] == []
