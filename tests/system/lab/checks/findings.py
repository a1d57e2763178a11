"""Collects the broken rules of one case, so that one run shows all of them."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

LIST = Path(__file__).parents[1] / "expected-failures.txt"


def read_expected() -> list[list[str]]:
    """Returns the case, the rule and the cause of each line."""
    return [[cell.strip() for cell in line.split("|", 2)] for line in LIST.read_text().splitlines() if line and not line.startswith("#")]


class Findings:
    def __init__(self, case: str) -> None:
        self._expected = {rule for listed, rule, _ in read_expected() if listed == case}
        self._broken: dict[str, str] = {}

    def add(self, rule: str, cause: str) -> None:
        print(f"broken rule: {rule}: {cause}", flush=True)
        self._broken.setdefault(rule, cause)

    @contextmanager
    def rule(self, name: str) -> Iterator[None]:
        """A failed assertion ends only this block."""
        try:
            yield
        except AssertionError as broken:
            self.add(name, str(broken))

    def assert_as_expected(self) -> None:
        """An expected failure that no longer happens fails too, so that the list stays true."""
        new = [f"{rule}: {cause}" for rule, cause in self._broken.items() if rule not in self._expected]
        fixed = [f"{rule}: this rule is kept now. Remove its line from {LIST.name}" for rule in self._expected - self._broken.keys()]
        assert not new + fixed, "\n".join(new + fixed)
