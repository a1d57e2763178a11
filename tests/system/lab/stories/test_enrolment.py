"""With a separate etcd, HSMs of other machines join and leave through `hsm enroll` and `hsm leave`."""

import json
import shlex
from typing import Any

import pytest

from machines.lab import BACK_UP, REGION, Lab, copy
from machines.machine import Machine
from machines.waiting import wait_for
from probe.outcomes import Denied
from probe.probe import assert_kept, faults_of, probe
from probe.promises import Promises, access_key_of
from probe.services import Services
from snapshots import STARTING
from stories.site import ADMIN, ADMIT, ENDPOINT_CA, ETCD_FILES, Site, server_of, with_hash

CLOUDHSM_CLI = "CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:$(cat /media/password) cloudhsm-cli"
OTHER_NAME = "kms.example.test"
UNKNOWN_CLUSTER = "cluster-aaaaaaaaaaa"


def hsms_of(machine: Machine) -> Any:
    return json.loads(machine.attempt("strongroom status --json 2>/dev/null").text)["hsms"]


def list_hsms(site: Site, machine: Machine) -> Any:
    return site.call_cloudhsm(machine, "describe_clusters")["Clusters"][0]["Hsms"]


def assert_same_endpoint_ca(first: Machine, second: Machine) -> None:
    assert first.file(ENDPOINT_CA).read_text() == second.file(ENDPOINT_CA).read_text()


def certify_without_joining(site: Site, new: Machine) -> None:
    """The HSM gets the FIPS provider of its machine only with the option."""
    new.boot()
    new.run(f"mkdir -m 700 {new.dir} && cat >{new.dir}/fips.json", json.dumps({"module": "/machines-own/fips.so", "config": "/machines-own/fips.cnf"}))
    new.assert_refuses(f"{site.enrolment(new)} --machine-fips-module", "/machines-own/fips.so can't be read")
    new.run(f"{site.enrolment(new)} && rm /media/application")

    certify = f"strongroom ceremony certify --ceremony /media/roots --hsm-dir {new.dir}/hsms/{new.hsm}"
    assert "the HSM has its two hardware certificates" in new.run(certify)
    assert "already had" in new.run(certify)
    new.run(f"cmp {new.dir}/hsms/{new.hsm}/owner-root.crt /media/roots/owner-root.crt")
    new.cut_power()


def join_after_wrong_input(site: Site, new: Machine) -> None:
    a, media, enroll = site.lab["a"], site.lab.media, site.enrolment(new)
    new.boot()
    a.assert_refuses(f"{site.enrolment(a)} --dir other", "(?i)address already in use")
    new.assert_refuses(enroll.replace(site.cluster, UNKNOWN_CLUSTER), "There is no cluster at")
    new.assert_refuses(enroll.replace("/media/ca.crt", "/media/roots/owner-root.crt"), "does not fit")
    new.run(enroll)

    a.assert_refuses(f"{ADMIT} /media/application --sha256 {'0' * 64}", "another SHA-256")
    (media / "another").write_text((media / "application").read_text().replace(site.cluster, UNKNOWN_CLUSTER))
    a.assert_refuses(f"{ADMIT} {with_hash('/media/another')}", f"There is no cluster {UNKNOWN_CLUSTER}")
    with a.edited("hsms/*/hsm.json") as settings:
        settings["audit"]["capacityMiB"] = 777
    for _ in range(2):  # as after an interruption
        a.run(f"{ADMIT} {with_hash('/media/application')}")
    new.run(f"strongroom hsm join {with_hash('/media/admission')}")
    new.run(f"curl -s http://{new.address}:9223/metrics | grep '^strongroom_audit_capacity_bytes.* {777 << 20}$'")


def test_hsm_joins_despite_wrong_input_and_is_removed(lab: Lab) -> None:
    site, a, b = Site(lab), lab["a"], lab["b"]
    promises = site.create_with_kms()
    promises.add_hsm_key(lab, "orders")
    certify_without_joining(site, lab["c"])
    join_after_wrong_input(site, b)

    assert "etcd-member" in b.run("strongroom certificate list")
    pin = shlex.quote(promises.logins["web"])
    assert "orders" in b.run(f'pkcs11-tool --module "$STRONGROOM_PKCS11_MODULE" --login --pin {pin} --list-objects --type privkey')
    assert b.address in a.run("strongroom hsm list")
    a.assert_refuses("strongroom cluster delete --yes", "on another machine")
    assert "of the KMS" in b.run("strongroom backup create")

    # Both machines have the same keys, the same account and the same CA.
    site.serve(b, f"--host-name {OTHER_NAME}")
    b.run(f"strongroom kms rotate {ADMIN}")
    promises.add_kms_key(lab, "a", "late")
    wait_for("the key on b", lambda: not faults_of(probe(lab, promises, "b")))
    assert len({Services(lab, one.address).aws(access_key_of(one), "sts", "get_caller_identity")["Account"] for one in (a, b)}) == 1
    assert_same_endpoint_ca(a, b)
    b.run(f"cd {b.dir} && openssl verify -CAfile {ENDPOINT_CA} -verify_hostname {OTHER_NAME} endpoint/server.crt")
    assert {hsm["EniIp"] for hsm in list_hsms(site, b)} == {a.address, b.address}

    removed = b.hsm
    a.run(f"strongroom hsm delete {removed} {ADMIN}")
    wait_for("the end of the removed HSM", lambda: str(hsms_of(b)[0]["state"]) != "active")
    a.assert_refuses(f"{ADMIT} {with_hash('/media/application')}", "can't join again")
    b.run("strongroom cluster delete --yes")
    assert any(file.is_file() for file in b.files(f"audit-of-lost-hsms/{removed}/*"))


def leave_with_a_receipt(site: Site, new: Machine) -> None:
    a, hsm = site.lab["a"], "hsm-chosenbyyou"
    site.add_hsm(new, f"--hsm {hsm}")
    assert hsm in [row["hsm"] for row in json.loads(a.run("strongroom hsm list --json 2>/dev/null"))]
    new.run('[ -z "$AWS_ENDPOINT_URL" ]')

    a.run(f"{CLOUDHSM_CLI} audit export --path earlier || [ $? = 2 ]")  # The logs of former HSMs are gaps.
    new.run(f"strongroom hsm leave {hsm} --out /media/receipt")
    assert "has destroyed its keys" in a.run(f"strongroom hsm delete {hsm} --receipt /media/receipt {ADMIN}")

    # The HSM's own log has stayed on its machine.
    a.attempt(f"strongroom evidence create --out without {ADMIN}")
    a.attempt(f"strongroom evidence create --out with --logs earlier {ADMIN}")
    assert [any((a.disk / name).rglob(hsm)) for name in ("without", "with")] == [False, True]


def join_with_servers(site: Site, promises: Promises, new: Machine) -> None:
    lab, a = site.lab, site.lab["a"]
    promises.add_kms_key(lab, "a", "old")
    a.run("openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out carol.key")
    a.run(f"strongroom admin create carol --password-file /media/password && strongroom admin create carol --from-file carol.admin {ADMIN}")

    site.add_hsm(new, "--with-servers")

    new.wait_until_succeeds("strongroom ready")
    assert new.run('echo "$AWS_ENDPOINT_URL"').strip() == f"https://{new.address}:2226"
    assert_kept(lab, promises, new.name, STARTING)


def add_and_delete_through_the_api(site: Site, new: Machine) -> None:
    a = site.lab["a"]
    new.dir = "/srv/pool"
    new.boot()
    new.run("mount -t tmpfs -o mode=755 run /run && mkdir -m 755 /run/sshd && ssh-keygen -q -t ed25519 -N '' -f host")
    a.run("ssh-keygen -q -t ed25519 -N '' -f user && cp user.pub /media")
    options = '-o HostKey=/srv/host -o AuthorizedKeysFile=/media/user.pub -o StrictModes=no -o PidFile=none -o SetEnv=PATH="$PATH"'
    new.run(f"/usr/sbin/sshd -D -e -f /dev/null {options} >sshd.log 2>&1 &")
    a.wait_until_succeeds(f"ssh-keyscan {new.address} >known && [ -s known ]")
    reach = f"ssh -F /dev/null -i /srv/user -o UserKnownHostsFile=/srv/known -o BatchMode=yes {new.address}"
    a.run(f"strongroom host create {new.address} --zone {new.name} --remote-dir {new.dir} --reach '{reach}' {ETCD_FILES}")
    a.run(f"{CLOUDHSM_CLI} cluster setting set --auto-join on")

    def list_states() -> dict[str, str]:
        return {hsm["HsmId"]: hsm["State"] for hsm in list_hsms(site, a)}

    others = set(list_states())
    made = site.call_cloudhsm(a, "create_hsm", ClusterId=site.cluster, AvailabilityZone=f"{REGION}{new.name}")["Hsm"]["HsmId"]
    wait_for("the new HSM", lambda: list_states() == dict.fromkeys([*others, made], "ACTIVE"))
    new.wait_until_succeeds(f"set -o pipefail; strongroom status --json | grep {made}")
    a.assert_refuses(f"strongroom host delete {new.address}", "delete that HSM first")

    site.call_cloudhsm(a, "delete_hsm", ClusterId=site.cluster, HsmId=made)
    wait_for("the deletion", lambda: set(list_states()) == others)
    a.run(f"strongroom host delete {new.address}")
    assert hsms_of(new) == []


def test_hsms_are_added_by_hand_by_the_api_and_with_servers(lab: Lab) -> None:
    site = Site(lab)
    promises = site.create_with_kms()
    leave_with_a_receipt(site, lab["c"])
    add_and_delete_through_the_api(site, lab["b"])
    join_with_servers(site, promises, lab["d"])


def test_backups_without_an_enrolled_kms_server_restore_everything(lab: Lab) -> None:
    """The machine b first has no KMS server, and later a withdrawn one."""
    site, a, b, x, y = Site(lab), lab["a"], lab["b"], lab["x"], lab["y"]
    promises = site.create_with_kms()

    def restore(options: str) -> str:
        printed = x.run(f"strongroom restore --root-key /media/root.key --ceremony /media/roots --address {x.address} {options}")
        x.assert_refuses(f"strongroom store accept {ADMIN}", "kms enable")
        x.run(f"strongroom kms enable {ADMIN}")
        x.wait_until_succeeds("aws kms list-keys")
        assert_kept(lab, promises, "x", STARTING)
        return printed

    site.add_hsm(b)
    copy(b.file("hsms/*/root.key"), lab.media)
    promises.add_hsm_key(lab, "old")
    promises.add_kms_key(lab, "a", "old")
    promises.add_kinds_of_servers(lab)
    b.run(f"strongroom backup create --out /media/no-server.backup && {BACK_UP}")
    (b.disk / "web.password").write_text(promises.logins["web"].removeprefix("web:"))
    b.run(f"strongroom backup verify {ADMIN} --ceremony /media/roots --hsm-user web --password-file web.password")

    x.boot()
    restore("--backup /media/no-server.backup")
    assert_same_endpoint_ca(a, x)
    list_keys = "set -o pipefail; strongroom iam access-key list --json 2>/dev/null | jq -r '.[].access_key_id'"
    assert x.run(list_keys) == a.run(list_keys)
    x.run("strongroom cluster delete --yes")

    site.serve(b)
    a.run("strongroom iam user create leaver")
    b.wait_until_shows("strongroom iam user list", "leaver")
    a.run(f"strongroom kms server delete {server_of(b)} {ADMIN}")
    b.wait_until_refuses("AWS_MAX_ATTEMPTS=1 aws kms encrypt --key-id alias/old --plaintext aGk=", "withdrawn")
    a.run("strongroom iam user delete leaver")
    b.run("strongroom backup create --out /media/withdrawn.backup")

    # The HSMs are lost. etcd still has the KMS's records, with a key that is newer than the backup.
    late = promises.kms(lab, "a", "create_key")["KeyMetadata"]["KeyId"]
    b.run("strongroom stop")
    a.run(f"strongroom hsm zeroize {a.hsm} --yes")
    y.variables = site.variables
    y.run(f"etcdctl del --prefix {site.cluster}/")
    assert "were in etcd to" in restore(f"--backup /media/withdrawn.backup --store etcd {site.store}")
    assert late in y.run(f"etcdctl get --keys-only --prefix {site.cluster}-kms-before-restore-")
    with pytest.raises(Denied, match="NotFound"):
        promises.kms(lab, "x", "describe_key", KeyId=late)
    assert "leaver" not in x.run("strongroom iam user list")
