"""One machine has its own kernel and a TPM. It is also as slow as a very small real machine."""

import itertools
import json
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import closing, suppress
from functools import partial

import pytest

from machines.container import Container
from machines.emulator import SECOND_DISK, Emulator
from machines.host import PACKAGES
from machines.lab import STATUS, Lab, page
from machines.manual import blocks
from machines.waiting import wait_for
from probe.outcomes import Denied, Unavailable
from probe.promises import Promises
from probe.services import Services
from probe.signers import Application
from snapshots import Scene, Snapshots
from stories.servers import HOSTS, create, host, install, join

STARTING = 600
CONSUMER = "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=sh -c 'echo started >>/var/data/starts'\n[Install]\nWantedBy=multi-user.target\n"


@pytest.fixture
def single(snapshots: Snapshots) -> Iterator[Scene]:
    """The only copy of each key is on the emulated disk."""
    with closing(Lab(a=Emulator)) as lab:
        create(lab, PACKAGES, root_of_trust="tpm2")
        scene = Scene(lab, Promises.after_init(lab), snapshots)
        add_keys_patiently(scene, "a")
        yield scene


def emulator(lab: Lab) -> Emulator:
    return next(machine for machine in lab.machines.values() if isinstance(machine, Emulator))


def add_keys_patiently(scene: Scene, name: str) -> None:
    """The probe makes one attempt. An emulated server can miss its deadline for the store, and its error then tells AWS's clients to retry."""

    def add_kms_key() -> bool:
        with suppress(Unavailable):
            scene.promises.add_kms_key(scene.lab, name, f"old-{len(scene.promises.ciphertexts)}")
            return True
        return False

    scene.promises.add_hsm_key(scene.lab, "old")
    wait_for("a KMS key", add_kms_key, STARTING)


def find_lost_keys(scene: Scene, name: str) -> list[str] | None:
    """Returns None while the machine does not answer. The usual probe gives up sooner than an emulated login takes."""
    promises, lost = scene.promises, []
    servers = Services(scene.lab, scene.lab[name].address)

    def decrypts(alias: str) -> bool:
        answer = servers.aws(promises.access_keys["web"], "kms", "decrypt", CiphertextBlob=bytes.fromhex(promises.ciphertexts[alias]))
        return bool(answer["Plaintext"] == alias.encode())

    with closing(Application(scene.lab, "C")) as program, suppress(Unavailable):
        program.log_in(promises.logins["web"])
        checks = {f"HSM key {label}": partial(program.signs, label, point) for label, point in promises.hsm_keys.items()}
        checks |= {f"KMS key {alias}": partial(decrypts, alias) for alias in promises.ciphertexts}
        for key, check in checks.items():
            try:
                lost += [] if check() else [key]
            except Denied:
                lost.append(key)
        print(f"{len(checks)} keys were acknowledged, and these are lost: {lost}", flush=True)
        return lost
    return None


def wait_until_kept(scene: Scene, name: str = "a") -> None:
    """Nobody enters a share."""

    def is_kept() -> bool:
        lost = find_lost_keys(scene, name) if scene.lab[name].succeeds("strongroom ready") else None
        assert not lost, f"lost: {lost}"
        return lost is not None

    wait_for("the use of all keys", is_kept, STARTING)


def cut_power_while_keys_are_created(scene: Scene) -> None:
    lab, promises, is_off = scene.lab, scene.promises, threading.Event()
    before = len(promises.hsm_keys), len(promises.ciphertexts)

    def repeat(add: Callable[[str], None]) -> None:
        # A key enters the promises only when it was acknowledged.
        for number in itertools.takewhile(lambda _: not is_off.is_set(), itertools.count()):
            with suppress(AssertionError, Unavailable):
                add(f"key-{sum(before)}-{number}")

    clients = [
        threading.Thread(target=repeat, args=(lambda label: promises.add_hsm_key(lab, label),)),
        threading.Thread(target=repeat, args=(lambda label: promises.add_kms_key(lab, "a", label),)),
    ]
    for client in clients:
        client.start()
    try:
        wait_for("new keys", lambda: len(promises.hsm_keys) >= before[0] + 3 and len(promises.ciphertexts) >= before[1] + 3, STARTING)
        lab["a"].cut_power()
    finally:
        is_off.set()
    lab["a"].boot()
    for client in clients:
        client.join()


def add_volume(scene: Scene) -> None:
    """Follows "Mount a volume at each start". /srv is the lab's, so the volume is in /var."""
    a = scene.lab["a"]
    a.run("strongroom iam user create volumes")
    user = f"arn:aws:iam::{a.run('strongroom iam account list').split()[0]}:user/volumes"
    key = json.loads(a.run("strongroom iam access-key create --user volumes --json"))
    a.run(f". {a.dir}/env; mkdir /var/data; strongroom volume create /var/data.volume --size 64M --kms-key alias/{list(scene.promises.ciphertexts)[-1]} --grantee {user}")
    own_key = f"AWS_ACCESS_KEY_ID={key['access_key_id']} AWS_SECRET_ACCESS_KEY={key['secret_access_key']}"
    a.run(f". {a.dir}/env; umask 077; env {own_key} | grep ^AWS_ >/etc/volume-data.env")

    unit = blocks("use-cases/disks", "Mount a volume at each start", "text")[0]
    a.run("cat >/etc/systemd/system/volume-data.service", unit.replace("postgresql@15-main", "consumer").replace("/srv/", "/var/"))
    a.run("cat >/etc/systemd/system/consumer.service; systemctl enable consumer volume-data", CONSUMER)


def use_larger_disk(scene: Scene) -> None:
    scene.lab["a"].run(f"mkfs.ext4 -q {SECOND_DISK}; {blocks(HOSTS, 'Use a larger disk')[0].replace('DEVICE', SECOND_DISK)}")
    wait_until_kept(scene)


def reboot_with_volume(scene: Scene) -> None:
    a = emulator(scene.lab)
    a.reboot()
    wait_until_kept(scene)
    assert a.run(f"findmnt --noheadings --output SOURCE {a.dir}; cat /var/data/starts").split() == [SECOND_DISK, "started"]
    assert a.run("cat /sys/block/dm-*/dm/uuid").startswith("CRYPT-LUKS2-")
    a.run("systemctl disable --now consumer volume-data; sync")


def change_pcr(scene: Scene) -> None:
    """A new measurement in PCR 7, as after a change of Secure Boot. The next boot has the old value again."""
    a = scene.lab["a"]
    a.run(f"tpm2_pcrextend 7:sha256={'1' * 64}; systemctl restart strongroom")
    a.wait_until_refuses(STATUS, r"hsm-sealed.*PCR 7 changed")
    a.run("strongroom unseal --shares", scene.lab.shares)
    wait_until_kept(scene)


def boot_without_tpm(scene: Scene) -> None:
    a = emulator(scene.lab)
    a.has_tpm = False
    a.reboot()
    a.wait_until_refuses(STATUS, r"hsm-sealed.*TPM.*can't be reached")
    a.has_tpm = True


def turn_off_fsync(scene: Scene) -> None:
    """systemd answers the calls with 0, and does not run them. The kernel writes nothing by itself either, so that the result does not depend on time."""
    a = scene.lab["a"]
    for unit in ("strongroom", "strongroom-servers", "strongroom-etcd"):
        a.run(f"install -D -m 644 /dev/stdin /run/systemd/system/{unit}.service.d/no-fsync.conf", "[Service]\nSystemCallFilter=~fsync:0 fdatasync:0\n")
    a.run("systemctl daemon-reload; systemctl restart strongroom strongroom-etcd")
    wait_until_kept(scene)
    a.run("echo 0 >/proc/sys/vm/dirty_writeback_centisecs; sync")


def test_tpm_volume_larger_disk_and_power_cuts(single: Scene) -> None:
    add_volume(single)
    use_larger_disk(single)
    reboot_with_volume(single)
    for _ in range(2):
        cut_power_while_keys_are_created(single)
        wait_until_kept(single)
    change_pcr(single)
    boot_without_tpm(single)


def test_power_cut_loses_keys_without_fsync(single: Scene) -> None:
    """Shows that the check above can fail."""
    turn_off_fsync(single)
    cut_power_while_keys_are_created(single)
    with pytest.raises(AssertionError, match="^lost: "):
        wait_until_kept(single)


def test_slow_machine_joins_two_others(snapshots: Snapshots, record_property: Callable[[str, object], None]) -> None:
    with closing(Lab(a=Container, b=Container, c=Emulator)) as lab:
        token = create(lab, PACKAGES)
        for name in "bc":
            install(host(lab, name), PACKAGES)
            began = time.monotonic()
            join(lab, name, page(name, "join", token))
            record_property(f"seconds for the join of {name}", round(time.monotonic() - began))
        lab.wait_until_healthy()
        scene = Scene(lab, Promises.after_init(lab), snapshots)
        add_keys_patiently(scene, "c")
        wait_until_kept(scene, "c")

        host(lab, "c").reboot()
        lab.unseal("c")
        lab.wait_until_healthy()
        wait_until_kept(scene, "c")
