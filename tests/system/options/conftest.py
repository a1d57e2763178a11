"""The deployments of the tests. Two are shared, and each test leaves them serving."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from folders import Folder, temporary_folder


@pytest.fixture(scope="session")
def site() -> Iterator[Folder]:
    with temporary_folder() as folder:
        folder.run("quickstart")
        yield folder


@pytest.fixture(scope="session")
def partner() -> Iterator[Folder]:
    with temporary_folder() as folder:
        folder.run("quickstart")
        yield folder


@pytest.fixture
def empty() -> Iterator[Folder]:
    with temporary_folder() as folder:
        yield folder


@pytest.fixture
def other() -> Iterator[Folder]:
    """A second empty folder."""
    with temporary_folder() as folder:
        yield folder


@pytest.fixture(autouse=True)
def work_in_own_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def pytest_terminal_summary(terminalreporter: Any) -> None:
    passed, failed, errors = (len(terminalreporter.stats.get(kind, [])) for kind in ("passed", "failed", "error"))
    terminalreporter.write_line(f"{passed} passed, {failed + errors} failed")
