"""Builds the lab once, and takes the snapshots from which the tests start. Needs root, and a network namespace of its own.

To keep the snapshots between runs, set STRONGROOM_LAB to a folder. The snapshots link to the programs that made them.
"""

import json
import os
import shutil
import socket
import tempfile
from collections.abc import Iterator
from contextlib import closing
from dataclasses import asdict, dataclass
from pathlib import Path

import pytest

from lab import Lab
from machine import BRIDGE, ip
from probe import Promises, assert_kept


@dataclass(frozen=True)
class Snapshots:
    """`new` has keys, a withdrawal and a backup that `old` lacks. `reelected` is `new` after more elections in etcd, as after some weeks."""

    old: Path
    new: Path
    reelected: Path

    def promises(self, image: Path) -> Promises:
        return Promises(**json.loads((image / "promises.json").read_text()))


def take(lab: Lab, snapshots: Snapshots) -> None:
    promises = Promises()

    def save(image: Path) -> None:
        image.mkdir(parents=True)
        (lab.save(image) / "promises.json").write_text(json.dumps(asdict(promises)))

    lab.build()
    promises.add_hsm_key(lab, "old")
    promises.add_kms_key(lab["a"], "old")
    promises.add_access_key(lab["b"], "leaver")
    save(snapshots.old)

    promises.add_hsm_key(lab, "new")
    promises.add_kms_key(lab["a"], "new")
    promises.add_access_key(lab["b"], "newcomer")
    promises.withdraw(lab["c"], "leaver")
    lab["a"].run('strongroom backup --region "$AWS_REGION"')
    assert_kept(lab, promises)
    save(snapshots.new)

    for name in "abcabc":
        member = json.loads(lab.etcdctl(name, "endpoint status --write-out json"))[0]["Status"]["header"]["member_id"]
        lab.etcdctl("abc", f"move-leader {member:x}")
    save(snapshots.reelected)


@pytest.fixture(scope="session")
def snapshots() -> Iterator[Snapshots]:
    assert not any(name.startswith(("eth", "en", "wl")) for _, name in socket.if_nameindex()), "run the lab with ./test system lab"
    ip(f"link add {BRIDGE} up type bridge")
    with tempfile.TemporaryDirectory() as folder:
        images = Path(os.environ.get("STRONGROOM_LAB", f"{folder}/images"))
        taken = Snapshots(images / "old", images / "new", images / "reelected")
        if not taken.reelected.exists():
            with closing(Lab(Path(folder))) as built:
                take(built, taken)
        yield taken


@pytest.fixture
def lab(snapshots: Snapshots) -> Iterator[Lab]:
    """A lab without disks. Call `load`."""
    folder = Path(tempfile.mkdtemp())
    with closing(Lab(folder)) as empty:
        yield empty
    for log in sorted([*folder.glob("?/*/servers.log"), *folder.glob("?/*/hsms/*/hsm.log")]):
        print(f"--- {log.relative_to(folder)}", *log.read_text().splitlines()[-15:], sep="\n")
    shutil.rmtree(folder)
