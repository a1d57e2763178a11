"""Programs that never restart call throughout faults and planned changes. No call fails, or takes longer than the manual says."""

import random
from collections.abc import Callable
from contextlib import closing

import pytest

from checks.events import EVENTS
from checks.findings import Findings
from checks.history import History
from checks.load import LONGEST_CALL, Load
from snapshots import Scene


@pytest.mark.parametrize("event", EVENTS)
def test_clients(scene: Scene, findings: Findings, chance: random.Random, record_property: Callable[[str, str], None], event: str) -> None:
    with closing(Load(scene)) as load, closing(History(scene, chance)) as history:
        EVENTS[event](scene, load)
        load.wait_for_calls()

    for name, outcomes in load.outcomes.items():
        kind, longest = name.split()[0], max(outcome.seconds for outcome in outcomes)
        record_property(f"{event}, {name}", f"{len(outcomes)} calls, longest {longest:.1f} s")
        if failures := [outcome.failure for outcome in outcomes if outcome.failure]:
            findings.add(f"no call of {kind} fails", f"{len(failures)} have failed, first {failures[0]}")
        elif longest > LONGEST_CALL:
            findings.add(f"no call of {kind} is slow", f"{longest:.1f} s")
    with findings.rule("the machines have one history"):
        assert not (unexplained := history.judge()), unexplained
    findings.assert_as_expected()
