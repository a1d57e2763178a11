"""The set-up of the page "Three machines": the real programs, etcd, a quorum, shares, HAProxy and a client.

Building it takes a minute, so tests start copies of its disks.
"""

import json
import re
import secrets
import shutil
import tempfile
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from typing import TypeVar

from machines import etcd
from machines.admins import VAULT, Admins
from machines.machine import PROGRAMS, ROOT, Machine
from machines.network import ADDRESSES, system
from machines.transcript import first_missing, shown_lines
from machines.waiting import wait_for

T = TypeVar("T")
U = TypeVar("U")
PARTS = ("a", "b", "c", "client", "media")
REGION = "xx-central-1"
BACK_UP = f"strongroom backup create --region {REGION}"
ANSWERS = "--answers /srv/answers.json --yes"
STATUS = "strongroom status"
PAGE = ROOT / "docs/operate/machines.md"
RESTORE_PAGE = ROOT / "docs/operate/restore.md"


def find(pattern: str, text: str) -> str:
    found = re.search(pattern, text, re.MULTILINE)
    assert found, f"{pattern} is not in:\n{text}"
    return found[1]


def read_pages() -> str:
    return PAGE.read_text() + RESTORE_PAGE.read_text()


def page(name: str, beginning: str, token: str = "") -> str:
    """Returns the first command of the two pages that runs on this machine, and has this beginning."""
    return find(rf"^{name}\$ (strongroom {re.escape(beginning)}.*)", read_pages()).replace("TOKEN", token)


def token_in(text: str) -> str:
    return find(r"(SR1-\S+)", text)


def copy(source: Path, folder: Path) -> None:
    system("cp", "--archive", "--sparse=always", source, folder)


def at_once(work: Callable[[T], U], items: Iterable[T]) -> list[U]:
    with ThreadPoolExecutor(32) as threads:
        return list(threads.map(work, items))


class Lab:
    def __init__(self, **kinds: type[Machine]) -> None:
        """`a=Container` chooses another kind for the machine a."""
        self.folder = Path(tempfile.mkdtemp())
        self.media = self.folder / "media"
        self.machines = {name: kinds.get(name, Machine)(self.folder, name) for name in ADDRESSES}
        self.client = self["client"]
        self.admins = Admins(self.client)
        self.members = "abc"
        self._is_balancing = False

    def __getitem__(self, name: str) -> Machine:
        return self.machines[name]

    @property
    def shares(self) -> str:
        return "".join(file.read_text() for file in self.media.glob("vault/shares/share-[12]-*.txt"))

    def assert_as_shown(self, name: str, beginning: str, printed: str) -> None:
        """Checks the output that the page shows for `page(name, beginning)`. The page does not describe earlier releases."""
        if self["a"].programs == PROGRAMS:
            missing = first_missing(shown_lines(read_pages(), name, beginning), printed)
            assert missing is None, f"the manual shows the line\n{missing}\nbut `{beginning}` has printed:\n{printed}"

    def prepare(self, offline: str = "a", **answers: object) -> None:
        """Creates what `init` needs on the machine a. `offline` is the machine that creates the shares."""
        for name in ("vault", "offsite"):
            (self.media / name).mkdir(parents=True)
        self.client.boot()
        self["a"].boot()

        # The lab also plays the holders, so it keeps their shares where its snapshots include them.
        ceremony = page("offline", "shares create").replace("/dev/shm", VAULT)
        self.assert_as_shown("offline", "shares create", self[offline].run(ceremony))
        self._write_answers(answers)

    def create(self, init: str) -> str:
        """Creates the cluster on the machine a, after `prepare`. Returns what `init` has printed."""
        printed = self["a"].run(f"{init} {ANSWERS}")
        self.members = "a"
        self.weaken_passphrases()
        self.wait_until_healthy()
        self.connect_client()
        return printed

    def grow(self, token: str) -> None:
        """Adds the machines b and c, and the load balancer."""
        for name in "bc":
            self[name].boot()
            join = f"{page(name, 'join', token)} --no-wait"
            request = self[name].assert_refuses(join, "waits for 2 admins", self.shares)
            assert self.admins.approve(request, None)
            self.assert_as_shown(name, "join", request + self[name].run(join, self.shares))
            self.members += name
        self.wait_until_healthy()
        self.connect_client()
        self.balance()

    def weaken_passphrases(self) -> None:
        """Encrypts the admins' and the CAs' keys with fewer rounds. Opening them would otherwise take a third of the tests' time."""
        for key in self.media.glob("vault/*/*.key"):
            passphrase = (self.media / "vault" / f"{key.stem if key.parent.name == 'admins' else 'roots'}.password").read_text()
            weak = key.with_suffix(".weak")
            system("openssl", "pkcs8", "-topk8", "-iter", 1000, "-in", key, "-passin", f"pass:{passphrase}", "-passout", f"pass:{passphrase}", "-out", weak)
            weak.replace(key)

    def connect_client(self) -> None:
        copy(self["a"].file("customer/web.bundle"), self.client.disk)
        self.assert_as_shown("client", "connect", self.client.run(page("client", "connect")))

    def save(self, image: Path) -> None:
        """Takes a snapshot of all disks and of the repository at one moment."""
        with ExitStack() as pauses:
            for name in self.members:
                pauses.enter_context(self[name].paused())
            for part in PARTS:
                copy(self.folder / part, image)

    def load(self, image: Path, **others: Path) -> None:
        """Copies a snapshot, and boots the client. `b=older` takes one part from another snapshot."""
        for part in PARTS:
            copy(others.get(part, image) / part, self.folder)
        self.members = "".join(name for name in "abc" if self[name].files("strongroom.json"))
        self.client.boot()

    def put_back(self, name: str, image: Path) -> None:
        self[name].erase()
        copy(image / name, self.folder)

    def power_on(self, names: str) -> None:
        """Starts machines one after the other. The package's service would run `up`."""
        for name in names:
            if not self[name].is_on:
                self[name].boot()
            self[name].attempt("strongroom up")

    def cut_power(self, names: str) -> None:
        for name in names:
            self[name].cut_power()

    def start(self, names: str) -> None:
        self.power_on(names)
        at_once(self.unseal, names)

    def restart(self, names: str) -> None:
        self.cut_power(names)
        self.start(names)

    def unseal(self, name: str) -> None:
        """Unsealing is refused until etcd has elected a leader. An old disk also needs a confirmation, for which 0.11.0 has no option."""
        lines = ("strongroom unseal", "strongroom unseal --yes")
        wait_for(f"the unsealing of {name}", lambda: any(self[name].succeeds(line, self.shares) for line in lines))

    def invite(self, new: Machine, member: Machine) -> str:
        return f"strongroom join {member.address} --zone {new.name} --token {token_in(member.run(page('b', 'machine invite')))}"

    def join(self, new: Machine, member: Machine) -> None:
        self.admins.run(new, f"{self.invite(new, member)} --no-wait", self.shares, member)

    def elect(self, name: str) -> None:
        """Makes a machine the leader of etcd."""
        leader = wait_for("a leader", lambda: [self[member] for member in self.members if etcd.is_leader(self[member])])[0]
        etcd.post(leader, "maintenance/transfer-leadership", targetID=etcd.member_id(self[name]))

    def is_healthy(self) -> bool:
        status = self[self.members[0]].attempt(STATUS)
        return status.code == 0 and (len(self.members) < 3 or "survives the loss of any one machine" in status.text)

    def wait_until_healthy(self) -> None:
        wait_for("healthy machines", self.is_healthy)

    def balance(self) -> None:
        """Gives the load balancer the present machines."""
        self[self.members[0]].run(f"{page('a', 'config haproxy')} >/media/haproxy.cfg")
        self._is_balancing = False
        self.start_balancer()

    def start_balancer(self) -> bool:
        """Returns false if the lab has none. Its checks keep the machines busy, so it starts only when a test needs it."""
        if not self._is_balancing and (self.media / "haproxy.cfg").exists():
            self.client.run("haproxy -D -f /media/haproxy.cfg -sf $(pgrep -x haproxy) >>haproxy.log 2>&1")
            self._is_balancing = True
        return self._is_balancing

    def close(self) -> None:
        for log in sorted([*self.folder.glob("?/*/servers.log"), *self.folder.glob("?/*/hsms/*/hsm.log")]):
            print(f"--- {log.relative_to(self.folder)}", *log.read_text(errors="replace").splitlines()[-15:], sep="\n")
        for machine in self.machines.values():
            machine.close()
        shutil.rmtree(self.folder)

    def _write_answers(self, others: dict[str, object]) -> None:
        vault, admins = self.media / "vault", ["admin", "alice", "bob"]
        for name in ("roots", "new", *admins):
            (vault / f"{name}.password").write_text(secrets.token_hex(12))
        (vault / "two-shares").write_text(self.shares)
        answers = {
            "organisation": "Example Ltd",
            "ceremony": f"{VAULT}/roots",
            "ceremony_passphrase_file": f"{VAULT}/roots.password",
            "ca": f"{VAULT}/ca",
            "mode": "NON_FIPS",
            "root_of_trust": "shares",
            "share_set": f"{VAULT}/shares",
            "hsm_passphrase_file": f"{VAULT}/two-shares",
            "hsms": [self["a"].address],
            "admins": admins,
            "admin_keys": f"{VAULT}/admins",
            "applications": ["web"],
            "kms": self["a"].address,
            "backups": "/media/offsite",
            # Tests turn this protection on themselves. Otherwise each of their access keys would wait for two admins.
            "approve_rights": False,
            "password_files": {name: f"{VAULT}/{name}.password" for name in admins},
        }
        (self["a"].disk / "answers.json").write_text(json.dumps({**answers, **others}))
