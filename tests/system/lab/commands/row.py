"""The columns of the table of commands."""

import functools
import re
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Literal

from commands.effects import Effect
from machines.machine import ROOT
from snapshots import Scene

# The manual says that shared settings follow "within seconds". Servers that must start get the same time.
SETTINGS = 30


@functools.cache
def read_commands() -> dict[str, str]:
    """Returns each command's help. The suite "command-reference" checks that this page has every command of the built program."""
    sections = re.split(r"^#+ strongroom ", (ROOT / "docs/reference/commands-strongroom.md").read_text(), flags=re.MULTILINE)
    return {section.splitlines()[0]: section for section in sections[1:] if "\nUsage: " in section}


def command_of(line: str) -> str:
    """Returns an empty name if these arguments of `strongroom` don't begin with a command."""
    return max((name for name in read_commands() if f"{line} ".startswith(f"{name} ")), key=len, default="")


@dataclass(frozen=True)
class Row:
    # The program's arguments. Two shares are on its standard input.
    line: str
    effect: Effect

    # An option with a value that must be refused. Another word replaces the first argument.
    bad: str = "--dir /proc/missing"

    # Whether it opens a request, which two admins must approve.
    needs_approval: bool = False

    # Whether a second run adds records too, such as another key.
    makes_another: bool = False

    # The files or folders in which it keeps a new private key while it waits for the admins, separated by spaces.
    keeps: str = ""

    # A migration exits with 2 if the source keeps a part.
    code: int = 0

    program: Literal["strongroom", "cloudhsm-cli"] = "strongroom"
    on: str = "a"

    # The machines that must show the effect, separated by spaces. Without names, all members must.
    seen_on: str = ""

    # The seconds after which the other machines must show the effect.
    within: float = 1

    # Patterns for parts of the output, which may have the escapes of JSON.
    # Later rows get these parts as variables. No log may contain one whose name ends with SECRET.
    saves: dict[str, str] = field(default_factory=dict)

    # A text is a line for the shell of the row's machine.
    before: Callable[[Scene], object] | str = ""

    @property
    def command(self) -> str:
        if self.program == "cloudhsm-cli":
            return f"cloudhsm-cli {self.line.partition(' --')[0]}"
        return command_of(self.line)

    @property
    def waiting_line(self) -> str:
        """The same arguments, but the command waits for its approvals. Empty if it can't wait."""
        if " --no-wait" in self.line:
            return self.line.replace(" --no-wait", "")
        return self.line.replace(self.command, f"{self.command} --wait", 1) if "`--wait`" in read_commands()[self.command] else ""

    @property
    def bad_line(self) -> str:
        if not self.bad.startswith("--"):
            return re.sub(rf"(?<=^{self.command} )\S+", self.bad, self.line)
        line, count = re.subn(rf"{self.bad.split()[0]} \S+", self.bad, self.line, count=1)
        return line if count else f"{self.line} {self.bad}"


@dataclass(frozen=True)
class Chain:
    """Rows that run in one lab, in this order. With `strict`, new rights need approvals."""

    name: str
    rows: list[Row]
    start: Literal["full", "strict", "single"] = "full"
    after: Callable[[Scene], object] = lambda _: None


def save(scene: Scene, **variables: str) -> None:
    for machine in scene.lab.machines.values():
        machine.variables.update(variables)
