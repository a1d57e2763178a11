"""The set-up of the page "Three machines": the real programs, etcd, a quorum, shares, HAProxy and a client.

Building it takes minutes, so tests start copies of its disks.
"""

import json
import re
import secrets
import subprocess
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

from machine import Machine, wait_for

VAULT = "/media/vault"
ADMINS = f"--as alice --as bob --as-password-file {VAULT}/alice.password --as-password-file {VAULT}/bob.password"
ROOTS = f"--ceremony {VAULT}/roots --ceremony-passphrase-file {VAULT}/roots.password"
PARTS = ("a", "b", "c", "client", "media")


def find(pattern: str, text: str) -> str:
    found = re.search(pattern, text, re.MULTILINE)
    assert found, f"{pattern} is not in:\n{text}"
    return found[1]


def copy(source: Path, folder: Path) -> None:
    subprocess.run(["cp", "--archive", "--sparse=always", source, folder], check=True)


class Lab:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.machines = {name: Machine(folder, name) for name in "abc"}
        self.client = Machine(folder, "client")

    def __getitem__(self, name: str) -> Machine:
        return self.machines[name]

    @property
    def shares(self) -> str:
        return "".join(file.read_text() for file in self.folder.glob("media/vault/shares/share-[12]-*.txt"))

    def build(self) -> None:
        first = self["a"]
        for name in ("vault", "offsite"):
            (self.folder / "media" / name).mkdir(parents=True)
        for machine in (*self.machines.values(), self.client):
            machine.boot()
        first.run(f"strongroom ceremony shares --out {VAULT}/shares --threshold 2 --holders ana,ben,cem")
        self._write_answers()
        first.run("strongroom init --store etcd --name keys.example.com --answers answers.json --yes")
        for name in "bc":
            self.join(self[name], first)
        self.wait_until_healthy()

        copy(first.files("customer/web.bundle")[0], self.client.disk)
        self.client.run("strongroom connect web.bundle")
        first.run("strongroom config haproxy >/media/haproxy.cfg")
        self._start_balancer()

    def save(self, image: Path) -> Path:
        """Takes a snapshot of all disks and of the repository at one moment."""
        with ExitStack() as pauses:
            for machine in self.machines.values():
                if machine.is_on:
                    pauses.enter_context(machine.paused())
            for part in PARTS:
                copy(self.folder / part, image)
        return image

    def load(self, image: Path, **others: Path) -> None:
        """Copies a snapshot, and boots the client. `b=older` takes one part from another snapshot."""
        for part in PARTS:
            copy(others.get(part, image) / part, self.folder)
        self.client.boot()
        self._start_balancer()

    def start(self, names: str) -> None:
        """Boots machines one after the other, and unseals them."""
        for name in names:
            self[name].boot()
            self[name].attempt("strongroom up")
        with ThreadPoolExecutor() as threads:
            list(threads.map(self.unseal, names))

    def unseal(self, name: str) -> None:
        """Unsealing is refused until etcd has elected a leader."""
        wait_for(f"the unsealing of {name}", lambda: self[name].attempt("strongroom unseal", self.shares).code == 0)

    def join(self, new: Machine, member: Machine) -> None:
        token = find(r"(SR1-\S+)", member.run("strongroom machine invite"))
        command = f"strongroom join {member.address} --zone {new.name} --token {token}"
        self.approve(new.attempt(f"{command} --no-wait", self.shares).text, member.address)
        new.run(command, self.shares)

    def approve(self, refusal: str, address: str) -> None:
        code = find(r"\(code ([0-9-]+)", refusal)
        for admin, options in (("alice", ROOTS), ("bob", "")):
            key = f"--key {VAULT}/admins/{admin}.key --key-passphrase-file {VAULT}/{admin}.password"
            self.client.run(f"strongroom approve {key} {options} --request {code} --address {address}")

    def run_with_token(self, name: str, command: str) -> None:
        """Runs a command of alice that writes a quorum token, and waits for Enter while two admins sign it."""
        sign = f"strongroom approve token --yes --key {VAULT}/admins/$admin.key --key-passphrase-file {VAULT}/$admin.password >&2"
        admins = f"until [ -s token ]; do sleep 1; done; for admin in alice bob; do {sign}; done; echo"
        self[name].run(f"rm -f token; ({admins}) | {command} --as alice --as-password-file {VAULT}/alice.password --approval token")

    def etcdctl(self, names: str, arguments: str) -> str:
        """Runs on the first of these machines, and asks the members of all of them."""
        endpoints = ",".join(f"https://{self[name].address}:2379" for name in names)
        identity = "--cacert trusted.crt --cert machine.crt --key machine.key"
        return self[names[0]].run(f"cd strongroom/clusters/*/machine && etcdctl --endpoints {endpoints} {identity} {arguments}")

    def wait_until_healthy(self) -> None:
        def is_healthy() -> bool:
            status = self["a"].attempt("strongroom status")
            return status.code == 0 and "survives the loss of any one machine" in status.text

        wait_for("three healthy machines", is_healthy)

    def close(self) -> None:
        for machine in (*self.machines.values(), self.client):
            machine.cut_power()

    def _start_balancer(self) -> None:
        self.client.run("haproxy -D -f /media/haproxy.cfg >haproxy.log 2>&1")

    def _write_answers(self) -> None:
        vault, admins = self.folder / "media/vault", ["admin", "alice", "bob"]
        for name in ("roots", *admins):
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
            "password_files": {name: f"{VAULT}/{name}.password" for name in admins},
        }
        (self["a"].disk / "answers.json").write_text(json.dumps(answers))
