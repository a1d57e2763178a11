"""Compares what a command has printed with the output that a page shows below it.

The page may leave out lines. Those that it shows must be printed whole and in order. `…` stands for any text within a line.
"""

import re
from textwrap import dedent
from typing import NamedTuple


class Step(NamedTuple):
    """A block of commands in a runbook. A `text` block directly below it shows its output."""

    commands: str
    shown: list[str]


def read_steps(entry: str) -> list[Step]:
    found = re.findall(r"^ *```\w*\n(.*?)^ *```$(?:\n *```text\n(.*?)^ *```$)?", entry, re.MULTILINE | re.DOTALL)
    return [Step(dedent(commands), dedent(shown).splitlines()) for commands, shown in found]


def shown_lines(page: str, name: str, beginning: str) -> list[str]:
    """Returns the lines between the first such command and the next prompt, or the end of the block."""
    found = re.search(rf"^{name}\$ strongroom {re.escape(beginning)}.*\n((?:(?!\w+\$ |```).*\n)+)?", page, re.MULTILINE)
    assert found and found[1], f"the page shows no output for {name}$ strongroom {beginning}"
    return found[1].splitlines()


def first_missing(shown: list[str], printed: str) -> str | None:
    remaining = map(_normalise, printed.splitlines())
    for line in shown:
        pattern = re.compile(".*".join(map(re.escape, _normalise(line).split("…"))))
        if not any(map(pattern.fullmatch, remaining)):
            return line
    return None


def _normalise(line: str) -> str:
    """Columns vary in width. With --no-wait, a command reports its request as an error, after the program's name."""
    return " ".join(line.removeprefix("strongroom: ").split())
