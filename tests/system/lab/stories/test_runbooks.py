"""The runbooks for machines with a separate etcd. The machines a and b have the HSMs, and d, x and y are the members of etcd.

Each entry is unpacked into its steps, so a test fails if the page gets another block of commands.
"""

import re
import shlex
from collections.abc import Callable
from typing import NamedTuple

from machines.admins import QUORUM, VAULT
from machines.lab import STATUS, Lab, copy, find
from machines.machine import ETCD, ROOT, Machine
from machines.manual import section
from machines.transcript import Step, first_missing, read_steps
from machines.waiting import wait_for
from probe.outcomes import Denied, Unavailable
from probe.probe import assert_kept
from probe.promises import Promises, access_key_of
from probe.services import Services
from snapshots import STARTING
from stories.site import ENDPOINT_CA, Site, server_of

INCIDENTS = "operate/incidents"

# Answers the prompts on a terminal, and approves the requests.
PEOPLE = ROOT / "tests/system/runbooks/people.py"

# The lab's machines have no systemd.
SYSTEMCTL = """#!/bin/bash -e
[ "$*" = "restart etcd" ]
pkill -KILL -x etcd || true
flock /srv/etcd/member/snap/db true
env $(cat /etc/default/etcd) setsid {etcd} >>/srv/etcd.log 2>&1 </dev/null &
until ETCDCTL_ENDPOINTS={address}:2379 etcdctl endpoint health; do sleep 0.5; done
"""


class Printed(NamedTuple):
    output: str
    with_errors: str


def follow(machine: Machine, step: Step, **variables: str) -> Printed:
    settings = " ".join(f"{name}={value}" for name, value in variables.items())
    with_errors = machine.run(f"set -o pipefail; {settings} {shlex.join([str(PEOPLE), step.commands])} | tee output")
    output = (machine.disk / "output").read_text()
    missing = first_missing(step.shown, output)
    assert missing is None, f"the manual shows the line\n{missing}\nbut the commands have printed:\n{output}"
    return Printed(output, with_errors)


def is_refused(call: Callable[[], object], cause: str) -> bool:
    try:
        call()
    except (Denied, Unavailable) as refusal:
        return bool(re.search(cause, str(refusal), re.IGNORECASE))
    return False


def create(site: Site) -> Promises:
    """The cluster has shares, a quorum and all protections."""
    lab, a, b = site.lab, site.lab["a"], site.lab["b"]
    lab.prepare(approve_rights=None)
    site.create_etcd()
    b.boot()
    for machine in (a, b):
        machine.variables = site.variables
    lab.create("strongroom init --store etcd")
    a.run(f"cmp {VAULT}/backups.key {a.dir}/regions/*/region.key")

    # people.py expects keys without a passphrase, and the secrets in its working directory.
    for admin in QUORUM:
        a.run(f"cd {VAULT}/admins && openssl pkey -in {admin}.key -passin file:../{admin}.password -out plain && mv plain {admin}.key")
    for machine in (a, b):
        machine.run(f"mkdir secrets && ln -s {VAULT} . && ln -s {VAULT}/shares secrets && cp {VAULT}/shares/share-set.json .")
        machine.run(f"for name in roots alice bob; do ln -s {VAULT}/$name.password secrets/$name; done")

    promises = Promises.after_init(lab)
    promises.add_hsm_key(lab, "orders")
    promises.add_kms_key(lab, "a", "orders")
    return promises


def add_machine(lab: Lab, promises: Promises) -> None:
    a, b = lab["a"], lab["b"]
    enroll, admit, join = read_steps(section("operate/etcd", "Add an HSM on another machine"))

    applied = follow(b, enroll, CLUSTER=a.file("clusters/cluster-*").name)
    copy(b.disk / "hsm.application", a.disk)
    admitted = follow(a, admit, SHA256=find("([0-9a-f]{64})", applied.output))
    copy(a.disk / "hsm.admission", b.disk)
    follow(b, join, SHA256=find("([0-9a-f]{64})", admitted.output))

    assert a.run("strongroom hsm list 2>/dev/null | grep -ci active").strip() == "2"
    assert "orders" in b.run(f"{as_web(promises)} key list")
    assert_kept(lab, promises, "b", STARTING)
    b.wait_until_succeeds(f'cmp {VAULT}/backups.key "{b.dir}/regions/$AWS_REGION/region.key"')


def as_web(promises: Promises) -> str:
    return f"CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN={shlex.quote(promises.logins['web'])} cloudhsm-cli"


def replace_compromised_server(lab: Lab, promises: Promises) -> None:
    """The client keeps the stolen CA until the end."""
    a, b = lab["a"], lab["b"]
    list_servers, withdraw, renew_server, renew_others, replace_keys, check = read_steps(section(INCIDENTS, "A KMS server is compromised"))
    server, stolen_key = server_of(b), promises.access_keys["web"]

    def at(machine: Machine) -> Services:
        return Services(lab, machine.address, machine.file(ENDPOINT_CA))

    def decrypt(services: Services, key: str) -> object:
        return services.aws(key, "kms", "decrypt", CiphertextBlob=bytes.fromhex(promises.ciphertexts["orders"]))

    token = at(b).aws(access_key_of(b), "sts", "get_session_token")["Credentials"]
    session = f"{token['AccessKeyId']}:{token['SecretAccessKey']}:{token['SessionToken']}"
    at(b).aws(session, "sts", "get_caller_identity")

    assert server in follow(b, list_servers).output
    follow(b, withdraw, SERVER=server)
    wait_for("the withdrawal", lambda: is_refused(lambda: decrypt(at(b), stolen_key), "withdrawn"))

    renewed = follow(b, renew_server)
    fingerprint = b.run('openssl x509 -in "$AWS_CA_BUNDLE" -noout -fingerprint -sha256 | cut -d= -f2').strip()
    assert fingerprint and fingerprint in renewed.output
    wait_for("the end of the session", lambda: is_refused(lambda: at(b).aws(session, "sts", "get_caller_identity"), "InvalidClientTokenId"))

    a.run("strongroom iam user list")  # waits until this machine has the newest records
    renewed = follow(a, renew_others)
    assert "CA in this file has changed" in renewed.with_errors and fingerprint in renewed.output

    (a.disk / "new.keys").write_text("\n".join(follow(a, replace_keys).output.splitlines()[-2:]))
    new_key = promises.access_keys["web"] = a.run('. ./new.keys; echo "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY"').strip()
    for machine in (b, a):
        wait_for("the new access key", lambda: not is_refused(lambda: decrypt(at(machine), new_key), ""))
        assert is_refused(lambda: decrypt(at(machine), stolen_key), "UnrecognizedClient")
        assert is_refused(lambda: decrypt(Services(lab, machine.address), new_key), "certificate")

    copy(a.file(ENDPOINT_CA), lab.client.file("client"))
    assert_kept(lab, promises, "ab", STARTING)
    assert server not in follow(a, check).output


def try_backup(lab: Lab, promises: Promises) -> None:
    """All secrets come through a pipe."""
    passwords = [(lab.media / f"vault/{name}.password").read_text() for name in ("roots", *QUORUM)]
    secrets = "\n".join([*passwords, promises.logins["web"].removeprefix("web:"), lab.shares])
    lab["a"].run("cat | strongroom backup verify --as alice --as bob --hsm-user web", secrets)


def remove_lost_machine(lab: Lab, promises: Promises) -> None:
    a, b = lab["a"], lab["b"]
    look, remove, check = read_steps(section(INCIDENTS, "A machine is lost"))
    lost, server = b.hsm, server_of(b)
    b.run("strongroom stop")

    assert re.search(f"{lost}.*DEGRADED", follow(a, look).output)
    assert re.search(f"kms server delete .*{server}", follow(a, remove, HSM=lost, SERVER=server).output)
    assert lost not in follow(a, check).output
    assert_kept(lab, promises, "a", STARTING)


def recover_from_one_member(site: Site, promises: Promises) -> None:
    """The remaining member lacks the last changes."""
    lab, a, survivor = site.lab, site.lab["a"], site.lab["y"]
    force, accept, check = read_steps(section(INCIDENTS, "Most etcd members are lost"))
    survivor.variables = site.variables
    survivor.run("mount -t tmpfs defaults /etc/default && touch /etc/default/etcd")
    survivor.run("cat >.programs/systemctl && chmod +x .programs/systemctl", SYSTEMCTL.format(etcd=site.etcd_command(survivor), address=survivor.address))

    survivor.signal("KILL", ETCD)
    a.wait_until_succeeds(f"{as_web(promises)} key generate-symmetric aes --label late --key-length-bytes 32")
    a.wait_until_succeeds("aws kms create-key")
    for name in "dx":
        lab[name].signal("KILL", ETCD)
    a.wait_until_refuses(STATUS, "(?i)etcd")

    follow(survivor, force)
    a.wait_until_refuses(STATUS, "(?i)is sealed")
    follow(a, accept)
    a.wait_until_succeeds(STATUS)
    follow(a, check)
    assert_kept(lab, promises, "a", STARTING)
    assert '"late"' not in a.run(f"{as_web(promises)} key list")


def test_runbooks_for_a_separate_etcd_work_as_written(lab: Lab) -> None:
    site = Site(lab, members="ydx")
    promises = create(site)
    add_machine(lab, promises)
    replace_compromised_server(lab, promises)
    try_backup(lab, promises)
    remove_lost_machine(lab, promises)
    recover_from_one_member(site, promises)
