"""The jobs that all machines do, and the change of a machine's address. The tables of commands, of calls and of steps share them."""

import json
import shutil
from collections.abc import Callable
from dataclasses import dataclass

from commands.clusters import USES_NEW_REPOSITORY, follow_machines, serves
from commands.effects import Effect, both, changes, lacks, shows, succeeds
from commands.row import SETTINGS, Chain, Row, save
from machines.admins import VAULT
from machines.machine import Machine
from machines.receiver import Receiver
from snapshots import Scene

NEW_ADDRESS = "10.0.0.23"
RECEIVERS: dict[str, Receiver] = {}


@dataclass(frozen=True)
class Job:
    name: str
    line: str
    before: Callable[[Scene], object]

    # Whether a machine has done its part.
    effect: Effect

    # Tells the lab what has changed.
    after: Callable[[Scene], object] = lambda _: None

    def row(self, bad: str, keeps: str = "") -> Row:
        return Row(self.line, self.effect, bad, needs_approval=self.name != "upgrade", makes_another=True, keeps=keeps, within=SETTINGS, before=self.before)


def patch(scene: Scene) -> None:
    for name in scene.lab.members:
        scene.lab[name].patch()


def runs_installed_code(_: Scene, machine: Machine) -> bool:
    return machine.succeeds("! grep -s ' r-xp .*programs.*(deleted)$' /proc/[0-9]*/maps && strongroom ready")


def create_shares(scene: Scene) -> None:
    scene.lab["a"].run(f"strongroom shares create --out {VAULT}/next --threshold 2 --holders dan,eva")
    scene.lab["a"].run(f"cat {VAULT}/shares/share-[12]-*.txt {VAULT}/next/share-[12]-*.txt >{VAULT}/both-shares")


def has_new_shares(scene: Scene, machine: Machine) -> bool:
    wanted = json.loads((scene.lab.media / "vault/next/share-set.json").read_text())["id"]
    return bool(json.loads(machine.file("hsms/*/root.json").read_text())["shares"]["set"]["id"] == wanted)


def hand_out_shares(scene: Scene) -> None:
    vault = scene.lab.media / "vault"
    shutil.rmtree(vault / "shares")
    shutil.copytree(vault / "next", vault / "shares")


def mark_time(scene: Scene) -> None:
    """Certificates have whole seconds, and a renewal must end later."""
    scene.lab["a"].run("touch /media/before-renewal; sleep 1")


def start_receiver(scene: Scene) -> None:
    RECEIVERS[str(scene.lab.folder)] = receiver = Receiver(scene.lab.media)
    save(scene, RECEIVER=receiver.address)


def sends_events(scene: Scene, machine: Machine) -> bool:
    return RECEIVERS[str(scene.lab.folder)].has_events_of(machine.hsm)


def has_stopped_sending(_: Scene, machine: Machine) -> bool:
    return 'receiver="siem"' not in machine.run(f"curl -sf http://{machine.address}:9223/metrics")


RENEWED = "hsms/*/owner-hardware.crt hsms/*/manufacturer-hardware.crt hsms/*/cluster.crt client/customerCA.crt endpoint/server.crt"

UPGRADE = Job("upgrade", "upgrade </dev/null", patch, runs_installed_code)
SHARES = Job("shares", f"shares rotate {VAULT}/next --no-wait <{VAULT}/both-shares", create_shares, has_new_shares, hand_out_shares)
CERTIFICATES = Job(
    "certificates",
    "certificate renew --no-wait",
    mark_time,
    succeeds(f"cd strongroom; for file in {RENEWED}; do [ $file -nt /media/before-renewal ] || exit 1; done; cmp client/customerCA.crt {VAULT}/ca/customerCA.crt"),
)
REPOSITORY = Job(
    "repository",
    "backup repository move /media/offsite-new --no-wait",
    lambda scene: (scene.lab.media / "offsite-new").mkdir(),
    succeeds(f"{USES_NEW_REPOSITORY} && strongroom backup list"),
)
RECEIVER = Job("receiver", "audit receiver create siem --address $RECEIVER --ca /media/receiver.crt --no-wait", start_receiver, sends_events)
JOBS = [UPGRADE, SHARES, CERTIFICATES, REPOSITORY, RECEIVER]

SET_ADDRESS = f"machine set-address {NEW_ADDRESS} --no-wait"


def add_address(scene: Scene) -> None:
    scene.lab["c"].add_address(NEW_ADDRESS)


def fail_on_b(scene: Scene, folder: str) -> None:
    """Opens a job for a folder that is not mounted on b."""
    lab = scene.lab
    (lab.media / folder).mkdir()
    lab["b"].run(f"mount -t tmpfs empty /media/{folder}")  # like a mount point without its mount
    result = lab.admins.attempt(lab["a"], f"strongroom backup repository move /media/{folder} --no-wait")
    assert result.code == 1 and "has stopped at b" in result.text, result.text
    assert f"/media/{folder}" not in lab["a"].run("strongroom backup repository list")
    lab["b"].run(f"umount /media/{folder}")


ROUTINE = Chain(
    "routine",
    [
        UPGRADE.row("--cluster cluster-aaaaaaaaaaa"),
        RECEIVER.row("--address 10.0.0.1:1"),
        Row("audit receiver delete siem --no-wait", both(lacks("audit receiver list", "siem"), has_stopped_sending), "missing", needs_approval=True, within=SETTINGS),
        Row("machine restart </dev/null", changes("stat -c %y strongroom/hsms/*/control.sock strongroom/supervisor.sock"), on="b", seen_on="b"),
        # The first approval renews the CA's own certificate on the admin's computer.
        CERTIFICATES.row("--ceremony /media/none", keeps="media/vault/ca/customerCA.crt"),
        REPOSITORY.row("/proc/missing"),
        Row("job cancel", lacks("status --json || :", "job-failed"), "--cluster cluster-aaaaaaaaaaa", on="c", before=lambda scene: fail_on_b(scene, "offsite-unwanted")),
        Row(
            "job resume",
            shows("backup repository list", "/media/offsite-wanted"),
            "--cluster cluster-aaaaaaaaaaa",
            on="c",
            makes_another=True,
            before=lambda scene: fail_on_b(scene, "offsite-wanted"),
        ),
        SHARES.row("/media/allow.json"),
    ],
    after=hand_out_shares,
)

ADDRESS = Chain(
    "address",
    [
        Row(
            SET_ADDRESS,
            lambda scene, machine: shows("status", rf"^c .*{NEW_ADDRESS} +(voter|leader) +active +ok")(scene, machine) and serves(scene, machine),
            "10.0.0.99",
            needs_approval=True,
            keeps="c/strongroom/clusters/ c/strongroom/journal.json",
            on="c",
            within=SETTINGS,
            before=add_address,
        )
    ],
    after=lambda scene: follow_machines(scene, "abc"),
)
