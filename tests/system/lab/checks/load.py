"""Programs that log in once, and call until the test ends. All have their default settings."""

import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Any

from machines.lab import at_once
from machines.network import BALANCER
from machines.waiting import wait_for
from probe.services import connect
from probe.signers import COMMANDS, Application
from snapshots import Scene


@dataclass(frozen=True)
class Outcome:
    seconds: float
    failure: str


class Load:
    def __init__(self, scene: Scene) -> None:
        promises, self._stop = scene.promises, threading.Event()
        self._programs = {kind: Application(scene.lab, kind) for kind in COMMANDS}
        at_once(lambda program: program.log_in(promises.logins["web"]), self._programs.values())
        calls = {kind: partial(program.signs, "old", promises.hsm_keys["old"]) for kind, program in self._programs.items()}

        # Three connections, so that the load balancer gives one to each machine.
        for number in range(3):
            kms = connect("kms", BALANCER, promises.access_keys["web"], scene.lab.client.file("client/endpoint-ca.crt"))
            calls[f"boto3 {number}"] = partial(_decrypts, kms, promises.ciphertexts["old"])
        self.outcomes: dict[str, list[Outcome]] = {name: [] for name in calls}
        self._threads = [threading.Thread(target=self._repeat, args=(self.outcomes[name], call), daemon=True) for name, call in calls.items()]
        for thread in self._threads:
            thread.start()
        self.wait_for_calls()

    def wait_for_calls(self) -> None:
        """Returns when each client has called for two seconds. So a fault does not end before the clients have got round it."""
        counts = {name: len(outcomes) + 10 for name, outcomes in self.outcomes.items()}
        wait_for("calls of each client", lambda: all(len(self.outcomes[name]) >= count or self._has_failed(name) for name, count in counts.items()))

    def close(self) -> None:
        self._stop.set()
        for thread in self._threads:
            thread.join()
        at_once(Application.close, self._programs.values())

    def _has_failed(self, name: str) -> bool:
        return any(outcome.failure for outcome in self.outcomes[name])

    def _repeat(self, outcomes: list[Outcome], call: Callable[[], bool]) -> None:
        while not self._stop.wait(0.2):
            began = time.monotonic()
            try:
                failure = "" if call() else "a wrong result"
            except Exception as error:  # every failure is a result
                failure = f"{time.strftime('%T')} {error!r}"
            outcomes.append(Outcome(time.monotonic() - began, failure))


def _decrypts(kms: Any, ciphertext: str) -> bool:
    return bool(kms.decrypt(CiphertextBlob=bytes.fromhex(ciphertext))["Plaintext"] == b"old")
