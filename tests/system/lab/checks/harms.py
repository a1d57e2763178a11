"""The acts that begin and end the faults of faults.py. Each gets the scene and the machine that it harms."""

import json
import os
import shutil
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from datetime import datetime, timedelta

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from machines.admins import ALICE, VAULT
from machines.lab import find
from machines.machine import DISK_SIZE, Machine
from machines.network import system
from probe.outcomes import Denied, Unavailable
from probe.promises import EVERYBODY
from probe.signers import hsm_at
from snapshots import Scene

Harm = Callable[[Scene, Machine], object]


def nothing(scene: Scene, machine: Machine) -> None:
    pass


def steps(*harms: Harm) -> Harm:
    return lambda scene, machine: [harm(scene, machine) for harm in harms]


def on_each(names: str, harm: Harm) -> Harm:
    return lambda scene, _: [harm(scene, scene.lab[name]) for name in names]


def shell(line: str) -> Harm:
    return lambda _, machine: machine.run(line)


def send(signal: str, process: str) -> Harm:
    return lambda _, machine: machine.signal(signal, process)


def drop(*rules: str) -> Harm:
    return lambda _, machine: machine.drop(*rules)


def cut_power(scene: Scene, machine: Machine) -> None:
    machine.cut_power()


def power_on(scene: Scene, machine: Machine) -> None:
    scene.lab.power_on(machine.name)


def restart(scene: Scene, machine: Machine) -> None:
    scene.lab.restart(machine.name)


def lose_for_good(scene: Scene, machine: Machine) -> None:
    """The removal that follows ends the session."""
    del scene.promises.access_keys["session"]
    machine.erase()
    scene.lab.members = scene.lab.members.replace(machine.name, "")


def cut_off(scene: Scene, machine: Machine) -> None:
    """Clients still reach the machine."""
    for name in scene.lab.members.replace(machine.name, ""):
        scene.lab[name].drop(f"ip saddr {machine.address}")
    machine.drop(*(f"ip saddr {scene.lab[name].address}" for name in scene.lab.members.replace(machine.name, "")))


def change_address(scene: Scene, machine: Machine) -> None:
    machine.cut_power()
    machine.boot()
    machine.run("ip address flush dev eth0 && ip address add 10.0.0.99/24 dev eth0")
    machine.attempt("strongroom up")


def set_clock(offset: str) -> Harm:
    def restart_with_it(scene: Scene, machine: Machine) -> None:
        machine.variables = {"LD_PRELOAD": "/usr/$LIB/faketime/libfaketimeMT.so.1", "FAKETIME": offset, "FAKETIME_DONT_FAKE_MONOTONIC": "1"} if offset else {}
        restart(scene, machine)

    return restart_with_it


def fill_disk(scene: Scene, machine: Machine) -> None:
    """The loop also takes the space of files that the servers delete later. The calls use up the rest of the trail's last block."""
    system("mount", "-o", f"remount,size={shutil.disk_usage(machine.disk).used + (80 << 20)}", machine.disk)
    machine.attempt("cat /dev/zero >filler")
    machine.attempt("while [ -e filler ]; do cat /dev/zero; sleep 0.1; done >>filler 2>/dev/null &")
    with suppress(Unavailable):
        for _ in range(20):
            scene.promises.kms(scene.lab, machine.name, "list_keys")


def check_while_full(machine: Machine, check: Callable[[], object]) -> None:
    """A full disk can end etcd, and its restart frees 60 MiB of its log for a moment. A failed check is repeated only if the disk had room meanwhile."""
    with ThreadPoolExecutor() as pool:
        for _ in range(3):
            running, had_room = pool.submit(check), False
            while not running.done():
                had_room |= shutil.disk_usage(machine.disk).free >= 1 << 20
                time.sleep(0.001)
            if not (had_room and running.exception()):
                break
        running.result()


def use_up_inodes(scene: Scene, machine: Machine) -> None:
    """The loop also takes the inodes of files that the servers delete later."""
    disk = os.statvfs(machine.disk)
    system("mount", "-o", f"remount,nr_inodes={disk.f_files - disk.f_ffree + 20}", machine.disk)
    machine.attempt("touch filler; while [ -e filler ]; do : >filler$((++number)) || sleep 0.05; done 2>/dev/null &")


def free_disk(scene: Scene, machine: Machine) -> None:
    machine.run("pkill -f '[w]hile . -e filler'; rm filler")
    system("mount", "-o", f"remount,size={DISK_SIZE},nr_inodes=1m", machine.disk)


def limit_log(mebibytes: int) -> Harm:
    def limit(scene: Scene, machine: Machine) -> None:
        with machine.edited("hsms/*/hsm.json") as settings:
            settings["audit"].update(whenFull="refuse", segmentMiB=1, capacityMiB=mebibytes)
        machine.run(f"strongroom hsm restart {machine.hsm}", scene.lab.shares)

    return limit


def fill_log(scene: Scene, machine: Machine) -> None:
    hsm = hsm_at(machine.address)
    with suppress(Unavailable, Denied):
        hsm.log_in(scene.lab, scene.promises.logins["web"])
        for _ in range(100_000):
            hsm.ask("sign old")
        raise AssertionError("the log still has room")


def add_dead_receiver(scene: Scene, machine: Machine) -> None:
    with machine.edited("hsms/*/hsm.json") as settings:
        settings["audit"]["forward"] = [{"name": "siem", "kind": "syslog", "to": f"{scene.lab.client.address}:6514", "ca": "/media/siem.crt"}]
    key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout siem.key"
    scene.lab.client.run(f"openssl req -x509 -days 365 {key} -subj /CN=siem -addext subjectAltName=IP:{scene.lab.client.address} -out /media/siem.crt")
    machine.run(f"strongroom hsm restart {machine.hsm}", scene.lab.shares)

    # The other machines get the setting too, and warn until their HSMs have started with it.
    for other in (scene.lab[name] for name in scene.lab.members if name != machine.name):
        other.run(f"strongroom hsm restart {other.hsm}", scene.lab.shares)
        assert 'receiver="siem"' in other.run(f"curl -s http://{other.address}:9223/metrics")


def start_receiver(scene: Scene, machine: Machine) -> None:
    scene.lab.client.run("socat -u openssl-listen:6514,fork,verify=0,cert=/media/siem.crt,key=siem.key /dev/null &")


def add_proxy_without_receiver(scene: Scene, machine: Machine) -> None:
    add_dead_receiver(scene, machine)
    scene.lab.client.run("socat openssl-listen:6514,fork,verify=0,cert=/media/siem.crt,key=siem.key system:'test -e up && cat >siem.log || sleep 2' &")
    machine.wait_until_succeeds(f"strongroom logs --hsm {machine.hsm} | grep 'after the TLS handshake'")


def start_receiver_behind_proxy(scene: Scene, machine: Machine) -> None:
    scene.lab.client.run("touch up")


def put_old_disk_back(scene: Scene, machine: Machine) -> None:
    scene.lab.put_back(machine.name, scene.snapshots.old)


def damage_database(scene: Scene, machine: Machine) -> None:
    machine.file("clusters/*/machine/data-*/member/snap/db").write_bytes(b"damaged" * 10_000)


def delete_database(scene: Scene, machine: Machine) -> None:
    shutil.rmtree(machine.file("clusters/*/machine/data-*"))


def damage_backups(scene: Scene, machine: Machine) -> None:
    for backup in scene.lab.media.glob("offsite/*.backup"):
        os.truncate(backup, 1000)


def expire_certificate(scene: Scene, machine: Machine) -> None:
    """The CA's key is sealed, so the certificate signs itself. Clients refuse it either way."""
    file = machine.file("endpoint/server.crt")
    valid = x509.load_pem_x509_certificate(file.read_bytes())
    key = serialization.load_pem_private_key(machine.file("endpoint/server.key").read_bytes(), None)
    assert isinstance(key, ec.EllipticCurvePrivateKey)
    end = datetime.utcnow() - timedelta(days=1)
    expired = x509.CertificateBuilder(valid.issuer, valid.subject, key.public_key(), 1, end - timedelta(days=9), end, list(valid.extensions))
    file.write_bytes(expired.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM))


def use_external_key(scene: Scene, machine: Machine) -> None:
    """The other KMS is a second deployment on the same machine."""
    machine.run("strongroom quickstart --dir /srv/other")
    machine.run(". other/env; umask 77; env | grep -E '^AWS_(ENDPOINT_URL|ACCESS_KEY_ID|SECRET_ACCESS_KEY|CA_BUNDLE)=' >key.env")
    machine.variables["EXTERNAL"] = find(r'"Arn": "(.*)"', machine.run(". other/env; aws kms create-key"))
    options = f"kms --share-set {VAULT}/shares --external-key $EXTERNAL --external-key-env /srv/key.env"
    scene.lab.admins.run(machine, f"strongroom root-of-trust set {options}", scene.lab.shares * 2)


def use_other_shares(scene: Scene, machine: Machine) -> None:
    machine.run(f"strongroom shares create --out {VAULT}/other --holders dora,emil --threshold 2")
    _change_shares(scene, machine, "root-of-trust set shares --share-set", "shares", "other")


def use_common_shares(scene: Scene, machine: Machine) -> None:
    _change_shares(scene, machine, "shares rotate --no-wait", "other", "shares")


def _change_shares(scene: Scene, machine: Machine, command: str, old: str, new: str) -> None:
    shares = "".join(file.read_text() for name in (old, new) for file in scene.lab.media.glob(f"vault/{name}/share-[12]-*.txt"))
    scene.lab.admins.run(machine, f"strongroom {command} {VAULT}/{new}", shares)


def external_key(operation: str) -> Harm:
    return shell(f". other/env; aws kms {operation} --key-id $EXTERNAL")


def kms_key(operation: str, alias: str, **members: object) -> Harm:
    return lambda scene, _: scene.promises.kms(scene.lab, "a", operation, KeyId=scene.promises.key_id(scene.lab, alias), **members)


def set_policy(alias: str, *denied: str) -> Harm:
    denials = [{"Effect": "Deny", "Principal": {"AWS": "*"}, "Action": action, "Resource": "*"} for action in denied]
    return kms_key("put_key_policy", alias, PolicyName="default", Policy=json.dumps({"Statement": json.loads(EVERYBODY)["Statement"] + denials}))


def withdraw_server(scene: Scene, machine: Machine) -> None:
    server = json.loads(machine.file("kms/kms.json").read_text())["server"]
    scene.lab.admins.run(scene.lab["a"], f"strongroom kms server delete {server} {ALICE}")


def spoil(file: str) -> Harm:
    return shell(f"cp strongroom/{file} saved && echo '{{' >strongroom/{file}")


def hide(file: str) -> Harm:
    return shell(f"mkdir hidden && mv strongroom/{file} hidden/")


def bring_back(folder: str) -> Harm:
    return shell(f"mv hidden/* strongroom/{folder}/")


def mend(file: str) -> Harm:
    return shell(f"cat saved >strongroom/{file}")
