"""Machines that only have much to do cause no false alarm."""

import os
import re
import time

from checks.outputs import Prometheus, read_findings
from machines.lab import at_once
from probe.signers import hsm_at
from snapshots import Scene

FALSE_ALARM = re.compile(r"stopped|\bdown\b|not running|not started|machine delete|machine recover")


def test_idle_and_busy_machines_raise_no_alert_and_checks_log_nothing(scene: Scene) -> None:
    lab, hsm = scene.lab, hsm_at(scene.lab["a"].address)
    prometheus = Prometheus(lab)
    prometheus.wait_for_all_targets()

    def count_lines() -> int:
        return sum(len(log.read_text().splitlines()) for log in [*lab["b"].files("servers.log"), *lab["b"].files("hsms/*/hsm.log")])

    lines = count_lines()
    lab["b"].run("for _ in $(seq 30); do strongroom ready || exit; done")
    assert count_lines() - lines < 15
    assert prometheus.read_alerts() == set()

    hsm.log_in(lab, scene.promises.logins["web"])
    end = time.monotonic() + 15
    while time.monotonic() < end:
        hsm.ask("sign old")
    assert prometheus.read_alerts() <= {"HsmSlow", "CallsSlow"}
    assert [read_findings(lab[name]) for name in lab.members] == [[], [], []]


def test_overloaded_machines_are_not_called_stopped(scene: Scene) -> None:
    lab = scene.lab
    lab.client.run(f"for _ in $(seq {10 * len(os.sched_getaffinity(0))}); do setsid -f timeout 120 sha256sum /dev/zero; done")
    for _ in range(3):
        for status in at_once(lambda name: lab[name].attempt("strongroom status"), lab.members):
            assert not FALSE_ALARM.search(status.text), status.text


def test_frozen_machines_are_not_called_stopped(scene: Scene) -> None:
    """The other machines' kernels still answer, as under any load."""
    lab = scene.lab
    with lab["c"].paused():
        assert not FALSE_ALARM.search(lab["a"].assert_refuses("strongroom status", "c: it runs, but has not answered"))
        with lab["b"].paused():
            assert not FALSE_ALARM.search(lab["a"].assert_refuses("strongroom status", "no leader has answered"))
