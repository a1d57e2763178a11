"""Cuts the power in the middle of a command."""

import re
import time
from collections.abc import Callable

from machines.lab import Lab
from machines.machine import Machine


def interrupt(lab: Lab, machine: Machine, line: str, is_due: Callable[[str], object]) -> None:
    """Cuts the power as soon as the command has got this far. `is_due` gets its output."""
    running = machine.begin(line, lab.shares)
    while not is_due(running.text):
        assert not running.has_ended or is_due(running.text), running.wait().text
        time.sleep(0.05)
    machine.cut_power()
    running.wait()
    machine.boot()


def has_noted(machine: Machine, member: str) -> bool:
    """Whether strongroom.json has a text as the value of this member. An unset member is stored as null."""
    return any(re.search(rf'"{member}":\s*"', file.read_text()) for file in machine.files("strongroom.json"))
