"""Each long command is killed at each durable step and repeated, or paused at one while a rival runs. The result equals that of an undisturbed run."""

import random
import re
import time
from collections import Counter
from collections.abc import Callable
from contextlib import closing

import pytest

from checks import traces
from checks.findings import Findings
from checks.procedures import PROCEDURES, Procedure
from checks.steps import Stepper, without_ids
from commands.trial import CRASH
from machines.admins import ADMINS, ROOTS, VAULT
from machines.lab import Lab
from machines.machine import Result, Running
from machines.waiting import within
from snapshots import Scene, Snapshots

KILLED = 128 + 9
MAX_RUNS = 150

# A rival that has not ended after this time waits for the paused command.
RIVALS_TIME = 5


class Run:
    """One procedure in a copy of the lab."""

    def __init__(self, lab: Lab, snapshots: Snapshots, procedure: Procedure) -> None:
        self.scene: Scene = snapshots.start(lab, snapshots.full if procedure.start == "full" else snapshots.single)
        self._lab, self._procedure, self._machine = lab, procedure, lab[procedure.on]
        self._line = f"strongroom {procedure.line}"
        if not self._machine.is_on:
            self._machine.boot()
        procedure.before(self.scene)

    def repeat(self, kills: Callable[[str], bool]) -> Result:
        """Repeats the command after each kill and after each approval."""
        for _ in range(MAX_RUNS):
            result = Stepper(self._lab, kills).attempt(self._machine, self._line)
            if result.code == KILLED:
                self._procedure.after_kill(self.scene)
            elif result.code == 0 or not self._lab.admins.approve(result.text, self._lab["a"]):
                return result
        raise AssertionError("the command makes no progress")

    def cut_power_at(self, step: str) -> None:
        """Kills the command when the journal names the step, and restarts the machine. Its HSM is then stopped."""

        def is_due(_: str) -> bool:
            return any(step in journal.read_text() for journal in self._machine.files("journal.json"))

        result = Stepper(self._lab, is_due).attempt(self._machine, self._line)
        if result.code != KILLED and self._lab.admins.approve(result.text, self._lab["a"]):
            result = Stepper(self._lab, is_due).attempt(self._machine, self._line)
        assert result.code == KILLED, result.text
        self._machine.cut_power()
        self._machine.boot()

    def begin_rival(self) -> Running:
        return self._lab[self._procedure.rival_on or self._procedure.on].begin(self._line, self._lab.shares * 3)

    def check(self) -> None:
        self._procedure.after(self.scene)
        self.scene.settle()
        assert not (stored := traces.find_secrets(traces.files_in(self._machine.disk), traces.peoples_secrets(self._lab))), stored

    def read_shape(self) -> Counter[str]:
        """Returns the names of the files and records, without their random parts."""
        names = [without_ids(name) for name in traces.read_state(self._lab, self._machine)]
        return Counter(set(names) if self._procedure.makes_another else names)

    def assert_shape(self, expected: Counter[str]) -> None:
        within(10, lambda: self.read_shape() == expected)
        found = self.read_shape()
        assert found == expected, f"more than after an undisturbed run: {list(found - expected)}, less: {list(expected - found)}"


def run_undisturbed(run: Run) -> list[str]:
    steps: list[str] = []

    def note(step: str) -> bool:
        steps.append(step)
        return False

    assert (result := run.repeat(note)).code == 0, result.text
    print("the steps are:", *steps, sep="\n    ")
    return steps


def kill_at_each_step(run: Run) -> None:
    passed: set[str] = set()

    def is_new(step: str) -> bool:
        if step in passed:
            return False
        print(f"killed after: {step}")
        passed.add(step)
        return True

    # After the last step, the repetition is like a second run, which may be refused. The checks then show whether the work is done.
    assert (result := run.repeat(is_new)).code in (0, 1) and not CRASH.search(result.text), result.text


def race(run: Run, position: int) -> None:
    """Commits can be noticed together. So a run may have fewer steps, and the rival then starts at its end."""
    rivals: list[Running] = []
    passed: list[str] = []

    def pause(step: str) -> bool:
        if len(passed) == position:
            print(f"paused after: {step}")
            rivals.append(run.begin_rival())
            within(RIVALS_TIME, lambda: rivals[0].has_ended)
        passed.append(step)
        return False

    results = [run.repeat(pause), (rivals or [run.begin_rival()])[0].wait()]
    assert all(result.code in (0, 1) and not CRASH.search(result.text) for result in results), results
    assert any(result.code == 0 for result in results), results


@pytest.mark.parametrize("procedure", PROCEDURES, ids=lambda procedure: str(procedure.name))
def test_steps(snapshots: Snapshots, findings: Findings, chance: random.Random, procedure: Procedure) -> None:
    with closing(Lab()) as lab:
        run = Run(lab, snapshots, procedure)
        position = chance.randrange(len(run_undisturbed(run)))
        run.check()
        expected = run.read_shape()

    disturbances: dict[str, Callable[[Run], None]] = {"after kills": kill_at_each_step, "with a rival": lambda run: race(run, position)}
    for name, disturb in disturbances.items():
        with closing(Lab()) as lab, findings.rule(f"it finishes {name}"):
            run = Run(lab, snapshots, procedure)
            disturb(run)
            run.check()
            with findings.rule(f"it leaves the same files and records {name}"):
                run.assert_shape(expected)
    findings.assert_as_expected()


LAST_STEPS = {
    "recover": "make a backup",
    "restore": "let the admins accept",
    "store-move": "delete the SQLite",
    "join": "copy the settings",
    "new-address": "install the new certificate",
}


@pytest.mark.parametrize("state", ["stopped", "sealed"])
@pytest.mark.parametrize("procedure", [one for one in PROCEDURES if one.name in LAST_STEPS], ids=lambda procedure: str(procedure.name))
def test_repetition_serves_after_a_late_power_cut(lab: Lab, snapshots: Snapshots, procedure: Procedure, state: str) -> None:
    run, machine = Run(lab, snapshots, procedure), lab[procedure.on]
    run.cut_power_at(LAST_STEPS[procedure.name])
    if state == "sealed":
        machine.attempt("strongroom up")

    result = run.repeat(lambda _: False)
    assert result.code == 0 and "No backup has" not in result.text, result.text
    assert not re.search("hsm-sealed|not-running|procedure-unfinished", status := machine.attempt("strongroom status").text), status


@pytest.mark.parametrize("procedure", [one for one in PROCEDURES if ROOTS in one.line and one.name != "identity-cas"], ids=lambda one: str(one.name))
def test_wrong_identity_cas_are_named(lab: Lab, snapshots: Snapshots, procedure: Procedure) -> None:
    Run(lab, snapshots, procedure)
    machine, line = lab[procedure.on], f"strongroom {procedure.line}".replace(f"{VAULT}/roots ", f"{VAULT}/other ")
    assert "ceremony create" not in machine.assert_refuses(line, "no identity CAs", lab.shares)

    machine.run(f"strongroom ceremony create --out {VAULT}/other --passphrase-file {VAULT}/roots.password")
    result = machine.attempt(line, lab.shares * 3)
    assert "has other identity CAs" in result.text and result.code != 0, result.text


def test_restore_of_a_file_names_wrong_identity_cas(lab: Lab, snapshots: Snapshots) -> None:
    lab.load(snapshots.full)
    x, file = lab["x"], next(lab.media.glob("offsite/*.backup")).name
    x.boot()
    x.run("strongroom ceremony create --out other --no-passphrase")
    line = f"strongroom restore --backup /media/offsite/{file} --drill"
    assert "has other identity CAs" in x.run(f"{line} --ceremony other --yes", lab.shares)
    x.assert_refuses(f"{line} {ROOTS}", "--ceremony", lab.shares)


@pytest.mark.parametrize("omitted", ["", " --stolen"], ids=["printed", "plain"])
def test_interrupted_removal_remembers_the_theft(scene: Scene, omitted: str) -> None:
    lab, line = scene.lab, "strongroom machine delete a --stolen --no-wait"
    b, c = lab["b"], lab["c"]
    assert lab.admins.approve(b.attempt(line).text, b)
    b.assert_refuses(line.replace(" --stolen", ""), "already asks to remove a as stolen")
    assert Stepper(lab, lambda step: step.startswith("commit")).attempt(b, line).code == KILLED

    printed = re.findall(r"On another machine, run: (.*)", c.wait_until_refuses("strongroom status", "machine-leaving"))[-1]
    assert "--stolen" in printed

    # The admins don't approve again.
    result = c.attempt(f"{printed.replace(omitted, '')} --no-wait")
    assert result.code == 0 and "The thief" in result.text and "has destroyed its keys" not in result.text, result.text
    lab.members = "bc"


@pytest.mark.parametrize("printed", ["has destroyed its keys", "refuses its certificate"], ids=["erased", "leaving"])
def test_removal_fails_when_the_theft_is_reported_too_late(scene: Scene, printed: str) -> None:
    lab, b, line = scene.lab, scene.lab["b"], "strongroom machine delete a --no-wait"
    assert lab.admins.approve(b.attempt(line).text, b)
    running = b.begin(f"echo $$ >pid; exec {line}")
    while printed not in running.text and not running.has_ended:
        time.sleep(0.02)
    b.attempt("kill -9 $(cat pid)")
    assert printed in running.wait().text
    lab.members = "bc"

    for _ in range(2):
        result = lab.admins.attempt(b, f"{line} --stolen")
        assert result.code == 1 and "key rotate --end-logins" in result.text and "The thief" in result.text, result.text
        assert "all login tickets end" not in result.text, result.text


def test_survivor_notes_no_contact_after_the_loss(scene: Scene) -> None:
    c = scene.lab["c"]
    scene.lab.cut_power("ab")
    lost = time.time()
    contact = c.file("clusters/*/machine/last-contact")
    within(20, lambda: contact.stat().st_mtime > lost)
    assert 0 < contact.stat().st_mtime <= lost

    c.file("clusters/*/machine/machines.json").unlink()
    c.assert_refuses(f"strongroom machine recover --off a --off b {ADMINS}", "machines.json is missing")
