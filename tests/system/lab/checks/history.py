"""Creates, uses and withdraws logins, access keys and KMS keys at random machines. The HSMs' history checker then judges all answers."""

import itertools
import json
import random
import subprocess
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Protocol

from machines.admins import ALICE, VAULT
from machines.lab import at_once
from machines.machine import Machine
from probe.outcomes import Denied, Unavailable
from probe.services import Services
from probe.signers import COMMANDS, hsm_at
from snapshots import Scene

# A little more than the second within which a change must reach all machines.
EVERYWHERE = 1.1


class Subject(Protocol):
    """`deed` is the checker's name for a use. `pause` is the time between two subjects, which leaves the cores to the machines."""

    deed: str
    pause: float

    def create(self, machine: Machine) -> None:
        ...

    def use(self, machine: Machine) -> None:
        ...

    def withdraw(self, machine: Machine) -> None:
        ...


def run(scene: Scene, machine: Machine, command: str) -> str:
    result = scene.lab.admins.attempt(machine, f"strongroom {command}")
    if result.code != 0:
        raise Unavailable(result.text)
    return result.text


class Login:
    deed, pause = "Sign", 8.0

    def __init__(self, scene: Scene, name: str) -> None:
        self._scene, self._name = scene, name

    def create(self, machine: Machine) -> None:
        run(self._scene, machine, f"user create {self._name} --password-file {VAULT}/new.password {ALICE}")

    def use(self, machine: Machine) -> None:
        hsm_at(machine.address).log_in(self._scene.lab, f"{self._name}:{(self._scene.lab.media / 'vault/new.password').read_text()}")

    def withdraw(self, machine: Machine) -> None:
        run(self._scene, machine, f"user delete {self._name} {ALICE}")


class AccessKey:
    deed, pause = "Use", 1.0

    def __init__(self, scene: Scene, name: str) -> None:
        self._scene, self._name, self._key = scene, name, ""

    def create(self, machine: Machine) -> None:
        run(self._scene, machine, f"iam user create {self._name}")
        key = json.loads(run(self._scene, machine, f"iam access-key create --user {self._name} --json 2>/dev/null"))
        self._key = f"{key['access_key_id']}:{key['secret_access_key']}"

    def use(self, machine: Machine) -> None:
        Services(self._scene.lab, machine.address).aws(self._key, "sts", "get_caller_identity")

    def withdraw(self, machine: Machine) -> None:
        run(self._scene, machine, f"iam access-key delete {self._key.split(':')[0]}")


class KmsKey:
    deed, pause = "Use", 1.0

    def __init__(self, scene: Scene, name: str) -> None:
        self._scene, self._name, self._key = scene, name, ""

    def create(self, machine: Machine) -> None:
        self._key = self._scene.promises.kms(self._scene.lab, machine.name, "create_key", Description=self._name)["KeyMetadata"]["KeyId"]

    def use(self, machine: Machine) -> None:
        self._scene.promises.kms(self._scene.lab, machine.name, "encrypt", KeyId=self._key, Plaintext="history")

    def withdraw(self, machine: Machine) -> None:
        self._scene.promises.kms(self._scene.lab, machine.name, "disable_key", KeyId=self._key)


KINDS: list[Callable[[Scene, str], Subject]] = [Login, AccessKey, KmsKey]


class History:
    """While it runs, nothing else may use the probe."""

    def __init__(self, scene: Scene, chance: random.Random) -> None:
        self._scene, self._began = scene, time.monotonic()
        self._numbers, self._stop = itertools.count(), threading.Event()
        self._created: dict[int, Subject] = {}
        self._calls: list[str] = []
        self._threads = ThreadPoolExecutor(len(KINDS))
        self._running = [self._threads.submit(self._repeat, kind, random.Random(chance.random())) for kind in KINDS]

    def close(self) -> None:
        self._stop.set()
        self._threads.shutdown()

    def judge(self) -> str:
        """Uses each subject once more. Returns the calls that no single machine could have answered in this way, or nothing."""
        for thread in self._running:
            thread.result()
        assert self._created, "no creation was acknowledged"
        for number, subject in self._created.items():
            self._use_everywhere(number, subject)
        print(f"the history has {len(self._calls)} calls")
        return subprocess.check_output([*COMMANDS[".NET"], "check-history"], input="\n".join(self._calls), text=True)

    def _repeat(self, kind: Callable[[Scene, str], Subject], chance: random.Random) -> None:
        lab = self._scene.lab
        for round_ in itertools.count():
            number = next(self._numbers)
            subject = kind(self._scene, f"history{number}")
            if self._record(number, "Create", subject.create, lab[chance.choice(lab.members)]):
                self._created[number] = subject
                time.sleep(EVERYWHERE)
                self._use_everywhere(number, subject)

                # Every third subject stays, so that the last uses would find a loss.
                if round_ % 3 != 1:
                    self._record(number, "Delete", subject.withdraw, lab[chance.choice(lab.members)])
                    time.sleep(EVERYWHERE)
                    self._use_everywhere(number, subject)
            if self._stop.wait(subject.pause):
                return

    def _use_everywhere(self, number: int, subject: Subject) -> None:
        at_once(lambda name: self._record(number, subject.deed, subject.use, self._scene.lab[name]), self._scene.lab.members)

    def _record(self, number: int, deed: str, call: Callable[[Machine], None], machine: Machine) -> bool:
        began, ending = self._milliseconds(), "Done"
        try:
            call(machine)
        except Denied as denial:
            print(f"history{number} at {machine.name}: {denial}")
            ending = "NoKey"
        except Unavailable:
            ending = "Unknown"
        if ending != "Unknown" or deed in ("Create", "Delete"):
            self._calls.append(f"{machine.name}/{call.__qualname__} {number} {deed} {ending} {began} {self._milliseconds() + 1}")
        return ending == "Done"

    def _milliseconds(self) -> int:
        return int((time.monotonic() - self._began) * 1000)
