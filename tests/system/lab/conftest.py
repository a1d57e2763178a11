"""The lab's fixtures, and the choice of cases. docs/internals/lab.md describes the variables."""

import logging
import os
import random
import shlex
import tempfile
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from checks.findings import Findings
from machines import network
from machines.lab import Lab
from snapshots import Scene, Snapshots

SEED = os.environ.get("STRONGROOM_SEED", "0")
SUITE = os.environ.get("STRONGROOM_SUITE", "lab")


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--sample", type=int, help="run only this many cases, which the seed chooses, and those that are marked `always`")


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Function]) -> None:
    if cases := os.environ.get("STRONGROOM_CASE", "").split():
        items[:] = [item for item in items if item.name in cases]
    elif (size := config.getoption("sample")) is not None and not os.environ.get("STRONGROOM_SOAK"):
        optional = [item for item in items if not item.get_closest_marker("always")]
        left_out = random.Random(SEED).sample(optional, max(0, len(optional) - size))
        items[:] = [item for item in items if item not in left_out]


def pytest_terminal_summary(terminalreporter: Any) -> None:
    failed = [report.nodeid.split("::")[-1] for outcome in ("failed", "error") for report in terminalreporter.stats.get(outcome, [])]
    for report in terminalreporter.stats.get("passed", []):
        for name, figure in report.user_properties:
            terminalreporter.write_line(f"measured: {name}: {figure}")
    for case in failed:
        terminalreporter.write_line(f"FAIL To repeat it, run: STRONGROOM_SEED={SEED} STRONGROOM_CASE={shlex.quote(case)} ./test {SUITE}")
    terminalreporter.write_line(f"{len(terminalreporter.stats.get('passed', []))} passed, {len(failed)} failed")


@pytest.fixture(scope="session")
def snapshots() -> Iterator[Snapshots]:
    logging.disable()  # PyKMIP logs each failed call
    with tempfile.TemporaryDirectory() as folder:
        network.enter(Path(folder))
        yield Snapshots(Path(os.environ.get("STRONGROOM_LAB", folder)))


@pytest.fixture
def lab(snapshots: Snapshots) -> Iterator[Lab]:
    """A lab with empty disks."""
    with closing(Lab()) as empty:
        yield empty


@pytest.fixture
def scene(lab: Lab, snapshots: Snapshots) -> Scene:
    """Three machines that serve every kind of key and credential."""
    started = snapshots.start(lab, snapshots.full)
    lab.start_balancer()
    return started


@pytest.fixture
def findings(request: pytest.FixtureRequest) -> Findings:
    return Findings(request.node.name)


@pytest.fixture
def chance(request: pytest.FixtureRequest) -> random.Random:
    return random.Random(f"{SEED} {request.node.name}")
