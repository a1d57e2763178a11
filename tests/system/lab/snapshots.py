"""Builds the lab once, and keeps the snapshots from which the tests start."""

import fcntl
import json
import shutil
from collections.abc import Callable
from contextlib import closing
from dataclasses import asdict, dataclass
from pathlib import Path

from machines.lab import BACK_UP, Lab, page, token_in
from probe.probe import assert_kept
from probe.promises import Promises

STARTING = 60


@dataclass(frozen=True)
class Scene:
    """A lab that serves, and what it has promised."""

    lab: Lab
    promises: Promises
    snapshots: "Snapshots"

    def settle(self, names: str | None = None) -> None:
        """Waits for machines that have just been started, and then asks the probe."""
        self.lab.wait_until_healthy()
        assert_kept(self.lab, self.promises, names, STARTING)


class Snapshots:
    """Several processes can share the folder. Read a property before you boot a machine, because the first read builds a lab."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder

    @property
    def old(self) -> Path:
        return self._take("three", _build_three) / "old"

    @property
    def first(self) -> Path:
        """The machine a with etcd, before others have joined."""
        return self.old.with_name("first")

    @property
    def new(self) -> Path:
        """Has keys, a withdrawal and a backup that `old` lacks."""
        return self.old.with_name("new")

    @property
    def reelected(self) -> Path:
        """`new` after more elections in etcd, as after some weeks."""
        return self.old.with_name("reelected")

    @property
    def full(self) -> Path:
        """Has every kind of key and credential."""
        return self.old.with_name("full")

    @property
    def single(self) -> Path:
        """One machine with SQLite, and every kind of key and credential."""
        return self._take("one", _build_one) / "single"

    def promises(self, image: Path) -> Promises:
        return Promises(**json.loads((image / "promises.json").read_text()))

    def start(self, lab: Lab, image: Path) -> Scene:
        lab.load(image)
        lab.start(lab.members)
        lab.wait_until_healthy()
        return Scene(lab, self.promises(image), self)

    def _take(self, name: str, build: Callable[[Lab, Path], None]) -> Path:
        taken, unfinished = self._folder / name, self._folder / f"{name}.unfinished"
        self._folder.mkdir(exist_ok=True)
        with taken.with_suffix(".lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not taken.exists():
                shutil.rmtree(unfinished, ignore_errors=True)
                with closing(Lab()) as lab:
                    build(lab, unfinished)
                unfinished.rename(taken)
        return taken


def _save(lab: Lab, promises: Promises, image: Path) -> None:
    image.mkdir(parents=True)
    lab.save(image)
    (image / "promises.json").write_text(json.dumps(asdict(promises)))


def _add_keys(lab: Lab, promises: Promises, label: str, user: str) -> None:
    promises.add_hsm_key(lab, label)
    promises.add_kms_key(lab, "a", label)
    promises.add_access_key(lab[lab.members[-1]], user)


def _back_up_and_save(lab: Lab, promises: Promises, image: Path) -> None:
    lab["a"].run(BACK_UP)
    assert_kept(lab, promises, starting=STARTING)
    _save(lab, promises, image)


def _build_three(lab: Lab, folder: Path) -> None:
    lab.prepare()
    printed = lab.create(page("a", "init"))
    lab.assert_as_shown("a", "init", printed)
    token = token_in(printed)
    promises = Promises.after_init(lab)
    _save(lab, promises, folder / "first")

    lab.grow(token)
    _add_keys(lab, promises, "old", "leaver")
    _save(lab, promises, folder / "old")

    _add_keys(lab, promises, "new", "newcomer")
    promises.withdraw_access_key(lab["b"], "leaver")
    _back_up_and_save(lab, promises, folder / "new")

    for name in "bcabca":
        lab.elect(name)
    _save(lab, promises, folder / "reelected")

    lab.wait_until_healthy()
    promises.add_other_kinds(lab)
    lab.balance()
    _back_up_and_save(lab, promises, folder / "full")


def _build_one(lab: Lab, folder: Path) -> None:
    lab.prepare()
    lab.create("strongroom init")
    promises = Promises.after_init(lab)
    _add_keys(lab, promises, "old", "newcomer")
    promises.add_other_kinds(lab)
    _back_up_and_save(lab, promises, folder / "single")
