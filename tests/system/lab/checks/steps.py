"""Stops a command at its durable steps: after each rename, and after each commit. steps.c is the other end."""

import re
import socket
import threading
from collections import Counter
from collections.abc import Callable
from contextlib import suppress

from checks import traces
from machines.lab import Lab
from machines.machine import Machine, Result
from probe.signers import BUILT

RANDOM = re.compile(r"(hsm|probe)-[a-z2-7]{11,}(\.[a-z2-7]{11,})?|((?<=cluster-)|(?<=backup-)|(?<=former-logs-))[a-z2-7]{11,}|[0-9a-f-]{8,}|\d+")


def without_ids(name: str) -> str:
    return RANDOM.sub("#", name)


class Stepper:
    """`decide` gets the name of each step while the command waits. If it returns true, the command is killed."""

    def __init__(self, lab: Lab, decide: Callable[[str], bool]) -> None:
        self._lab, self._decide = lab, decide

    def attempt(self, machine: Machine, line: str) -> Result:
        path = self._lab.media / "steps"
        with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as listener:
            listener.bind(str(path))
            listener.listen()
            answering = threading.Thread(target=self._answer, args=(listener, traces.read_records(self._lab)))
            answering.start()
            try:
                return machine.attempt(f"LD_PRELOAD={BUILT}/steps.so {line}; exit", self._lab.shares * 3)
            finally:
                listener.shutdown(socket.SHUT_RDWR)
                answering.join()
                path.unlink()

    def _answer(self, listener: socket.socket, records: dict[str, str]) -> None:
        counts: Counter[str] = Counter()
        with suppress(OSError):
            while True:
                with listener.accept()[0] as command:
                    renamed, step = command.recv(4096).decode(), ""
                    if renamed != "-":
                        step = "" if re.search(traces.LOGS, renamed) else f"rename {without_ids(renamed)}"
                    elif (now := traces.read_records(self._lab)) and (changed := traces.changes(records, now)):
                        records, step = now, f"commit {without_ids(changed[0])}"
                    counts[step] += 1
                    command.send(b"k" if step and self._decide(f"{step}, {counts[step]}") else b"c")
