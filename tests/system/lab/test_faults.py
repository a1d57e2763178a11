"""During each lasting fault and after it, all outputs agree with each other and with the probe. The step that the product prints ends the fault."""

import re
import time
from collections.abc import Iterator
from contextlib import suppress

import pytest

from checks.advice import ONLY_LOOKING, Operator, commands_in, read_statuses
from checks.agreement import disagreements, read_claims
from checks.faults import FAULTS, Fault
from checks.findings import Findings
from checks.outputs import Prometheus, differences, read_findings
from machines.lab import at_once
from machines.waiting import within
from probe.outcomes import Unavailable
from probe.probe import assert_kept, faults_of, probe
from snapshots import Scene

# The slowest loop that the outputs depend on compares the clocks, every ten seconds, and waits three for a silent machine.
SLOWEST_LOOP = 13
AGREES_WITHIN = 15


def is_named(scene: Scene, fault: Fault) -> bool:
    return any(re.search(fault.cause, status.text) and (status.code != 0 or fault.is_warning) for status in read_statuses(scene.lab, "ca").values())


def compare(scene: Scene, fault: Fault, findings: Findings) -> None:
    broken: list[tuple[str, str]] = []

    def agrees() -> bool:
        answers = probe(scene.lab, scene.promises)
        if wrong := [str(one) for one in answers if one.verdict == "wrong" and one.service not in fault.denying]:
            findings.add("no answer is wrong", wrong[0])
        broken[:] = disagreements(read_claims(scene.lab), answers, fault.denying)
        if not fault.stops_clients:
            broken.extend(("the other machines serve", failure) for failure in faults_of([one for one in answers if one.place in ("a", "b")]))

            # If a health URL is wrong, chance decides which call the load balancer sends to that machine.
            if not any(rule.startswith("/healthz") for rule, _ in broken):
                broken.extend(("clients work", failure) for failure in faults_of([one for one in answers if one.place == "client"]))
        return not broken

    within(AGREES_WITHIN, agrees)
    for rule, cause in broken:
        findings.add(rule, cause)


def compare_lists(scene: Scene, prometheus: Prometheus, fault: Fault, findings: Findings, is_over: bool) -> None:
    machines = [scene.lab[name] for name in scene.lab.members if scene.lab[name].is_on and (is_over or name != "b")]
    broken: list[tuple[str, str]] = []

    def check() -> Iterator[tuple[str, str]]:
        lists = at_once(read_findings, machines)
        for machine, found in zip(machines, lists):
            codes = [one["code"] for one in found if one["fault"] or fault.is_warning]

            # Only the harmed machine must know the cause. It is the last one, unless it is off.
            if not is_over and (len(set(codes)) > 1 or (machine is machines[-1] and codes != fault.codes.split())):
                yield "one fault gives one finding", f"on {machine.name}: {codes}"
        yield from differences(machines[-1], lists[-1])
        yield from prometheus.disagreements([one for found in lists for one in found])

    def agrees() -> bool:
        broken[:] = check()
        return not broken

    within(fault.noticed_within + AGREES_WITHIN, agrees)
    for rule, cause in broken:
        findings.add(rule, cause)


def write(scene: Scene) -> None:
    """Each write may be refused. The probe later asks for a key that was acknowledged."""
    with suppress(Unavailable):
        scene.promises.add_kms_key(scene.lab, "c", "meanwhile")


@pytest.mark.parametrize("fault", FAULTS, ids=lambda fault: str(fault.name))
def test_fault(scene: Scene, findings: Findings, fault: Fault) -> None:
    lab, harmed = scene.lab, scene.lab["c"]
    prometheus = Prometheus(lab)
    fault.begin(scene, harmed)
    began = time.monotonic()
    with findings.rule("status names the cause"):
        assert within(fault.noticed_within, lambda: is_named(scene, fault))
    with findings.rule("the printed step names the harmed machine"):
        printed = commands_in(lab["a"].attempt("strongroom status").text, harmed.name)
        places = {place for place, command in printed if not ONLY_LOOKING.match(command)}
        assert fault.stops_clients or places <= {harmed.name}, places

    # The other machines may react wrongly as late as the harmed one reacts rightly.
    time.sleep(max(0, began + SLOWEST_LOOP - time.monotonic()))
    compare(scene, fault, findings)
    compare_lists(scene, prometheus, fault, findings, is_over=False)
    write(scene)

    operator = Operator(scene, fault, harmed)
    try:
        operator.repair()
    except AssertionError as failure:
        findings.add("the printed step helps", str(failure))
        if not operator.has_ended_fault:
            fault.end(scene, harmed)
        lab.restart(harmed.name)
        lab.wait_until_healthy()

    # The outputs come first, because a load balancer sends no call to a server that is not healthy.
    with findings.rule("all is ok afterwards"):
        assert within(AGREES_WITHIN, lambda: all(read_claims(lab).values())), [claim for claim, is_ok in read_claims(lab).items() if not is_ok]
        assert_kept(lab, scene.promises, starting=AGREES_WITHIN)
        lab.client.run("strongroom backup list --repository /media/offsite")
    if harmed.name not in lab.members:
        prometheus.follow_machines()
    compare_lists(scene, prometheus, fault, findings, is_over=True)
    findings.assert_as_expected()
