"""Cuts the power in the middle of a command."""

import re
from collections.abc import Callable

from checks.steps import Stepper
from machines.lab import Lab
from machines.machine import Machine


def interrupt(lab: Lab, machine: Machine, line: str, is_due: Callable[[], object]) -> None:
    """Cuts the power at the first durable step after which `is_due` holds. The command waits meanwhile, so it can't run past that step."""

    def cut_power_if_due(_step: str) -> bool:
        if is_due():
            machine.cut_power()
        return False

    result = Stepper(lab, cut_power_if_due).attempt(machine, line)
    assert not machine.is_on, result.text
    machine.boot()


def has_noted(machine: Machine, member: str) -> bool:
    """Whether strongroom.json has a text as the value of this member. An unset member is stored as null."""
    return any(re.search(rf'"{member}":\s*"', file.read_text()) for file in machine.files("strongroom.json"))
