"""An operator who does what `status` prints, and nothing else."""

import re
from collections.abc import Iterator

from checks.faults import Fault
from machines.admins import ALICE
from machines.lab import Lab, at_once
from machines.machine import Machine, Result
from machines.waiting import within
from snapshots import Scene

COMMAND = re.compile(r"`(strongroom [^`]+)`|(?:: |^ *(?:\$ )?)((?:strongroom|kill) .*)")
ONLY_LOOKING = re.compile(r"strongroom (status|doctor|logs)")
WARNING = re.compile(r"^warning \[.*\n(  .*\n)*", re.MULTILINE)
ROUNDS, SECONDS_OF_A_ROUND = 5, 12

# What a person would type at the prompts.
ANSWERS = {"machine delete": "--no-wait", "kms enable": ALICE}


def read_statuses(lab: Lab, names: str) -> dict[str, Result]:
    running = [name for name in names if lab[name].is_on]
    return dict(zip(running, at_once(lambda name: lab[name].attempt("strongroom status"), running)))


def commands_in(text: str, reader: str, situation: str = "(?!)") -> Iterator[tuple[str, str]]:
    """Yields a machine and a command. A sentence that begins with a condition counts only if `situation` matches that condition."""
    for line in re.sub(r":\n +(\$ )?", ": ", re.sub(f"If {situation}", "", text)).splitlines():
        place = re.search(r"On (\w), run", line)
        for found in COMMAND.finditer(re.split(r"(?:^ *|\. )(?:Only if|If) ", line)[0]):
            yield place[1] if place else reader, found[1] or found[2]


class Operator:
    def __init__(self, scene: Scene, fault: Fault, harmed: Machine) -> None:
        self._scene, self._fault, self._harmed = scene, fault, harmed
        self._lab = scene.lab
        self.has_ended_fault = False
        self.has_acted = False

    def repair(self) -> None:
        for _ in range(ROUNDS):
            self._take_next_step()
            if not self.has_acted:
                break
            if within(max(SECONDS_OF_A_ROUND, self._fault.noticed_within / 4), self._is_repaired):
                return
        raise AssertionError("".join(status.text for status in self._read().values()))

    def _read(self) -> dict[str, Result]:
        return read_statuses(self._lab, f"{self._harmed.name}a")

    def _is_repaired(self) -> bool:
        """A fault that has failed the status may leave a warning, for example about damaged older backups."""
        return all(status.code == 0 and not (self._fault.is_warning and re.search(self._fault.cause, status.text)) for status in self._read().values())

    def _take_next_step(self) -> None:
        """Faults come before warnings, and the harmed machine's own advice comes first."""
        texts = [(name, status.text) for name, status in self._read().items()]
        looks = {step for name, text in texts for step in commands_in(text, name) if ONLY_LOOKING.match(step[1])}
        texts += [(name, self._lab[name].attempt(command).text) for name, command in sorted(looks)]
        if not self.has_ended_fault and any(re.search(self._fault.request, text) for _, text in texts):
            self._fault.end(self._scene, self._harmed)
            self.has_ended_fault = self.has_acted = True
            texts = [(name, status.text) for name, status in self._read().items()]

        without_warnings = [(name, WARNING.sub("", text)) for name, text in texts]
        for reader, text in without_warnings + texts:
            if steps := [step for step in commands_in(text, reader, self._fault.situation) if not ONLY_LOOKING.match(step[1])]:
                self._run(steps)
                self.has_acted = True
                return

    def _run(self, steps: list[tuple[str, str]]) -> None:
        for name, command in dict.fromkeys(steps):
            answers = [options for known, options in ANSWERS.items() if known in command]
            self._lab.admins.attempt(self._lab[name], " ".join([command, *answers]), self._lab.shares)
