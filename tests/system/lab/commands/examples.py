"""Finds the output that the operator's pages show, and the row whose output must match it."""

import re
import textwrap
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from commands.row import Row, command_of
from machines.machine import ROOT
from machines.transcript import first_missing

FOLDER = ROOT / "docs/operate"

# The lab's set-up and the suite "runbooks" run the commands of these pages themselves.
RUN_ELSEWHERE = ("machines", "incidents", "routine", "cluster-key", "repair")
PAGES = [page for page in sorted(FOLDER.glob("*.md")) if page.stem not in RUN_ELSEWHERE]

# They also run the sections of other pages that have such a mark.
RUN_ELSEWHERE_MARK = re.compile(r"<!-- tested by: .*(tests/system/runbooks|test_page\.py)")


@dataclass(frozen=True)
class Example:
    """A command in a `console` block, and the lines below it."""

    page: str
    line: str
    output: list[str]

    def find_row(self, rows: list[Row]) -> Row | None:
        """If the command has several rows, returns the first of those that share the most words with the example."""
        command = command_of(self.line.removeprefix("strongroom "))
        candidates = [row for row in rows if row.command == command]
        if not candidates:
            return None
        return max(candidates, key=lambda row: len(set(row.line.split()) & set(self.line.split())))

    def assert_matches(self, printed: str) -> None:
        missing = first_missing(self.output, printed)
        assert missing is None, f"{self.page} shows `{missing}` below `{self.line}`, but the command has printed:\n{printed}"


def read_blocks(page: Path, language: str) -> list[str]:
    """Removes the indentation of numbered steps, and joins continued lines."""
    sections = [section for section in page.read_text().split("\n## ") if not RUN_ELSEWHERE_MARK.search(section)]
    blocks = re.findall(r"^ *```(\w*)\n(.*?)^ *```$", "\n".join(sections), re.MULTILINE | re.DOTALL)
    return [textwrap.dedent(text).replace("\\\n", "") for name, text in blocks if name == language]


def read_examples(page: Path) -> Iterator[Example]:
    for block in read_blocks(page, "console"):
        for part in re.split(r"^\w*\$ ", block, flags=re.MULTILINE):
            line, _, output = part.partition("\n")
            if output:
                yield Example(page.name, line, output.splitlines())


def shown_status(page: str, code: str = "") -> Example:
    """`status` has no row, so a test that causes the page's fault compares this example. The finding's code chooses among several."""
    [example] = [example for example in read_examples(FOLDER / page) if example.line == "strongroom status" and code in example.output[0]]
    return example
