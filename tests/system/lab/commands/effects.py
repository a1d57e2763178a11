"""An effect is a question to one machine. Its answer is false before a command, and true afterwards."""

import re
from collections.abc import Callable

from machines.machine import Machine
from probe.outcomes import Denied, Unavailable
from probe.services import Services
from probe.signers import hsm_at
from snapshots import Scene

Effect = Callable[[Scene, Machine], bool]
Call = Callable[[Scene, Machine], object]


def succeeds(line: str) -> Effect:
    return lambda _, machine: machine.succeeds(line)


def shows(command: str, pattern: str) -> Effect:
    """The exit code does not count, because `status` also fails for other causes."""
    return lambda _, machine: bool(re.search(pattern, machine.attempt(f"strongroom {command}").text, re.MULTILINE))


def lacks(command: str, pattern: str) -> Effect:
    return lambda _, machine: not re.search(pattern, machine.run(f"strongroom {command}"), re.MULTILINE)


def changes(line: str) -> Effect:
    """True when a line prints something else than at its first run on that machine."""
    first: dict[Machine, str] = {}

    def has_changed(_: Scene, machine: Machine) -> bool:
        now = machine.run(line)
        return first.setdefault(machine, now) != now

    return has_changed


def both(one: Effect, other: Effect) -> Effect:
    return lambda scene, machine: all([one(scene, machine), other(scene, machine)])


def works(call: Call) -> Effect:
    return lambda scene, machine: _fail(call, scene, machine) is None


def is_denied(call: Call) -> Effect:
    return lambda scene, machine: isinstance(_fail(call, scene, machine), Denied)


def fails(call: Call) -> Effect:
    return lambda scene, machine: _fail(call, scene, machine) is not None


def value(machine: Machine, name: str) -> str:
    """Returns a value that a row has saved."""
    if name not in machine.variables:
        raise Denied(f"{name} does not exist yet")
    return machine.variables[name]


def services(scene: Scene, machine: Machine) -> Services:
    return Services(scene.lab, machine.address)


def as_admin(service: str, operation: str, **members: object) -> Call:
    return lambda scene, machine: services(scene, machine).aws(scene.promises.admin, service, operation, **members)


def with_saved_key(service: str, operation: str) -> Call:
    return lambda scene, machine: services(scene, machine).aws(f"{value(machine, 'KEY')}:{value(machine, 'SECRET')}", service, operation)


def login(user: str, password_file: str) -> Call:
    return lambda scene, machine: hsm_at(machine.address).log_in(scene.lab, f"{user}:{(scene.lab.media / password_file).read_text().strip()}")


def _fail(call: Call, scene: Scene, machine: Machine) -> Exception | None:
    try:
        call(scene, machine)
    except (Denied, Unavailable, FileNotFoundError) as failure:
        print(f"{machine.name}: {failure!r}")
        return failure
    return None
