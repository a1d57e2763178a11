"""With a separate etcd, everything is set up on the machine a. Then a is lost, and at last the whole site."""

import json
import shutil
import tarfile
from base64 import b64decode

from machines.lab import BACK_UP, REGION, STATUS, Lab, copy, find
from machines.machine import ROOT, Machine
from machines.waiting import wait_for
from probe.probe import assert_kept
from probe.promises import Promises
from probe.services import Services
from snapshots import STARTING
from stories.site import ADMIN, PROXY_NAME, RETENTION, Site, server_of


def back_up(machine: Machine) -> str:
    """Returns the file in the repository."""
    return find(r"(/media/offsite/[^:\s]*)", machine.run(BACK_UP))


def assert_all_is_there(site: Site, promises: Promises, names: str) -> None:
    assert_kept(site.lab, promises, names, STARTING)
    for name in names:
        wait_for(f"the settings on {name}", lambda: site.has_settings(site.lab[name], promises))


def test_losses_keep_every_key_credential_and_setting(lab: Lab) -> None:
    site, a, b, c = Site(lab), lab["a"], lab["b"], lab["c"]
    promises = site.create_with_kms()
    site.join(b)
    promises.add_hsm_key(lab, "old")
    promises.add_kms_key(lab, "a", "old")
    promises.add_access_key(a, "leaver")
    promises.withdraw_access_key(a, "leaver")
    promises.add_kinds_of_servers(lab)
    site.change_settings()
    site.join(c)
    assert len(c.run("strongroom iam account list").splitlines()) == 1
    for machine in (b, c):
        site.serve_proxy(machine)
    assert_all_is_there(site, promises, "abc")
    assert "backups don't contain" not in a.attempt("strongroom doctor").text

    # A stopped machine changes nothing, and a cold start of all three loses nothing.
    b.run("strongroom stop")
    b.assert_refuses(f"strongroom iam access-key delete {promises.access_keys['web'].split(':')[0]}", "several machines")
    lab.cut_power("abcy")
    site.start_etcd()
    lab.power_on("cba")
    assert_all_is_there(site, promises, "abc")

    hsm, server = a.hsm, server_of(a)
    a.erase()
    b.run(f"strongroom hsm delete {hsm} {ADMIN}")
    assert "kms rotate" not in b.run(f"strongroom kms server delete {server} {ADMIN}")
    assert_all_is_there(site, promises, "b")

    site.restore(c, back_up(c))
    assert_all_is_there(site, promises, "x")


def test_cluster_without_a_kms_shares_its_settings(lab: Lab) -> None:
    site, a, b, c = Site(lab), lab["a"], lab["b"], lab["c"]

    def serve(machine: Machine) -> None:
        machine.run(f"strongroom endpoint enable --address {machine.address}")

    def has_retention(machine: Machine) -> bool:
        return bool(site.call_cloudhsm(machine, "describe_clusters")["Clusters"][0]["BackupRetentionPolicy"] == RETENTION)

    def wait_for_settings(machine: Machine) -> None:
        machine.wait_until_succeeds("strongroom backup repository list | grep /media/offsite")
        machine.wait_until_succeeds("""jq -e '.accounts["*"]' strongroom/key-rules.json && jq -e '.audit.capacityMiB == 9000' strongroom/hsms/*/hsm.json""")
        wait_for("the retention", lambda: has_retention(machine))

    def is_kept(machine: Machine) -> bool:
        return bool((site.find_backup(machine, backup) or {}).get("NeverExpires"))

    site.create()
    site.add_hsm(b)
    serve(a)
    serve(b)
    site.choose_repository(a)
    site.call_cloudhsm(a, "modify_cluster", ClusterId=site.cluster, BackupRetentionPolicy=RETENTION)
    assert has_retention(b)
    a.run("""echo '{"accounts": {"*": {}}}' >strongroom/key-rules.json""")
    with a.edited("hsms/*/hsm.json") as settings:
        settings["audit"]["capacityMiB"] = 9000
    a.run(f"strongroom hsm restart {a.hsm}")
    backup = find(r"(backup-[a-z2-7]{11,})", a.run(BACK_UP))
    site.add_hsm(c)
    serve(c)
    for machine in (a, b, c):
        wait_for_settings(machine)

    # Any server can keep the backup of another machine.
    wait_for("the backup of a", lambda: site.find_backup(c, backup))
    site.call_cloudhsm(c, "modify_backup_attributes", BackupId=backup, NeverExpires=True)
    assert is_kept(a)

    b.run("strongroom stop && mkdir /media/elsewhere")
    b.assert_refuses(f"strongroom backup repository set /media/elsewhere --region {REGION} --region-key /media/region.key", "several machines")
    b.run("strongroom up")

    hsm = a.hsm
    a.erase()
    b.run(f"strongroom hsm delete {hsm} {ADMIN}")
    x = site.restore(c, back_up(c))
    serve(x)
    wait_for_settings(x)
    wait_for("the kept backup", lambda: is_kept(x))


def unpack_release(lab: Lab) -> Promises:
    """The machines of the archive are folders in /srv, with loopback addresses. tests/data/released/README.md describes their data."""
    unpacked = lab.folder / "unpacked"
    with tarfile.open(ROOT / "tests/data/released/machines-0.1.tar.gz") as archive:
        archive.extractall(unpacked)
    (unpacked / "site").rename(lab.media)
    (unpacked / "offsite").rename(lab.media / "offsite")
    for name, folder, host in (("a", "a", 11), ("b", "b", 12), ("c", "c", 13), ("x", "", 21), ("y", "etcd", 9)):
        machine = lab[name]
        machine.address, machine.dir = f"127.0.0.{host}", f"/srv/{name}"
        (machine.disk / "site").symlink_to("/media")
        (machine.disk / "offsite").symlink_to("/media/offsite")
        if folder:
            copy(unpacked / folder, machine.disk)
    (lab.client.disk / "strongroom/client").mkdir(parents=True)
    shutil.copy(lab.media / "endpoint-ca.crt", lab.client.file("client"))

    def read(file: str) -> str:
        return (lab.media / file).read_text().strip()

    promises = Promises(read("admin.key"), {}, {"web": read("app.key"), "deleted": read("deleted.key")}, allowed=["web"], withdrawn=["deleted"])
    promises.ciphertexts["orders"] = b64decode(json.loads(read("ciphertext"))["CiphertextBlob"]).hex()
    return promises


def test_machines_of_release_0_1_start_with_all_their_records(lab: Lab) -> None:
    promises = unpack_release(lab)
    site, a, b, c = Site(lab, PROXY_NAME), lab["a"], lab["b"], lab["c"]

    def assert_secret(machine: Machine, token: str, mount: str = "mariadb") -> None:
        secret = Services(lab, machine.address).vault_secret((lab.media / f"{token}.token").read_text().strip(), f"{mount}/data/1")
        assert secret == (lab.media / f"{token}.secret").read_text().strip()

    # A machine that is still off blocks nothing, and the status names it.
    site.start_etcd()
    lab.power_on("ab")
    a.wait_until_shows(STATUS, f"secrets of {server_of(c)} are not imported")
    b.run("strongroom iam user create meanwhile")
    a.wait_until_shows("strongroom iam user list", "meanwhile")
    assert_secret(b, "other")
    for machine in (a, b):
        wait_for("the import", lambda: machine.files("endpoint/identities.sealed.imported"))

    lab.power_on("c")
    c.wait_until_shows(STATUS, "different secrets")
    promises.begin_session(lab, c)
    promises.kmip_clients.append("node")
    c.wait_until_succeeds("ss -Hltn sport = :5696 | grep LISTEN")  # KMIP listens only after the import
    promises.add_kmip_key(lab, c, "node")
    promises.access_keys["unshared"] = (lab.media / "unshared.key").read_text().strip()
    promises.withdrawn.append("unshared")
    for machine in (b, c):
        site.serve_proxy(machine)
    assert_all_is_there(site, promises, "abc")
    for machine in (a, b, c):
        assert_secret(machine, "db")
        assert_secret(machine, "other")

    a.assert_refuses(STATUS, "different secrets")
    b.run("strongroom vault secret rename 1 --mount mariadb --new-mount billing")
    a.wait_until_succeeds(STATUS)
    assert_secret(a, "other", "billing")
    assert_secret(a, "other")
    assert_secret(a, "db")

    # A backup of that release restores through the same import.
    site.restore(c, "/media/c.backup", "--drill")
    kept = {name: promises.access_keys[name] for name in ("web", "deleted")}
    assert_kept(lab, Promises(promises.admin, {}, kept, ciphertexts=promises.ciphertexts, withdrawn=["deleted"]), "x", STARTING)
