"""Runs one row: with a bad value, without its rights, once, and again."""

import json
import re
import time
from collections.abc import Iterator

from checks import traces
from checks.findings import Findings
from commands.row import Row, save
from machines.admins import ADMINS, ALICE, REQUEST, VAULT
from machines.lab import at_once, find
from machines.machine import Result
from machines.waiting import wait_for, within
from snapshots import Scene

PLANTED = "planted-5ecret-value"
STRANGER = 'setpriv --reuid nobody --regid nogroup --clear-groups env -i PATH="$PATH" STRONGROOM_DIR="$STRONGROOM_DIR"'

# These records count the attempts to log in. While a cluster is closed, the HSM saves them for its audit log in events.sealed.
FAILED_LOGINS = ("/users/admin/alice", "/users/admin/bob", "/events.sealed")
LOGINS_OF_CLOUDHSM_CLI = ("/users/crypto-user/web",)

# The locks of a command's own event, of its own bundle, and of its own job.
OWN_LOCK = re.compile(r"/commands/|\.new\.lock$|/job-[^/]+\.lock$")
CRASH = re.compile(r"Unhandled exception|^ +at Strongroom\.|unexpected error", re.MULTILINE | re.IGNORECASE)


class Trial:
    def __init__(self, scene: Scene, row: Row, findings: Findings) -> None:
        self._scene, self._row, self._findings = scene, row, findings
        self._lab, self._machine = scene.lab, scene.lab[row.on]
        self._line = f"{row.program} {row.line}"

    def run(self) -> str:
        """Returns what the command has printed when it opened its request, if any, and when it first succeeded."""
        row = self._row
        if not self._machine.is_on:
            self._machine.boot()
        if callable(row.before):
            row.before(self._scene)
        elif row.before:
            self._machine.run(f"set -e; {row.before}")
        assert not any(self._ask().values()), "the effect exists before the command"

        for name, line in self._forbidden_lines():
            with self._findings.rule(f"{row.command} {name}"):
                before = self._read_state()
                result = self._attempt(line)
                self._assert_refused(result, before, row.keeps if REQUEST.search(result.text) else "")
        with self._findings.rule(f"{row.command} has no effect when it is refused"):
            assert not any(self._ask().values())

        request, first = self._attempt_with_approvals() if row.needs_approval else ("", self._attempt(self._line))
        assert first.code == row.code, first.text
        save(self._scene, **{name: json.loads(f'"{find(pattern, first.text)}"') for name, pattern in row.saves.items()})
        self._assert_effect()
        with self._findings.rule(f"{row.command} again"):
            self._repeat()
        return f"{request}\n{first.text}"

    def _forbidden_lines(self) -> Iterator[tuple[str, str]]:
        line = self._line
        yield "with a bad value", f"{self._row.program} {self._row.bad_line}"
        yield "as another Unix user", f"{STRANGER} {line}"
        if secret_file := re.search(r"(?:password|passphrase|pin)-file (\S+)", line):
            yield "with a secret in place of its file", line.replace(secret_file[1], PLANTED, 1)
        if ALICE in line:
            yield "with a wrong password", line.replace(f"{VAULT}/alice.password", f"{VAULT}/new.password")
        if ADMINS in line:
            yield "with one admin", line.replace(ADMINS, ALICE)

    def _attempt_with_approvals(self) -> tuple[str, Result]:
        member = self._machine if self._row.on in self._lab.members else self._lab[self._lab.members[0]]
        before = self._read_state()
        result = self._attempt(self._line)
        assert REQUEST.search(result.text), f"it opens no request: {result.text}"
        assert self._lab.admins.approve(result.text, member, ["alice"])
        with self._findings.rule(f"{self._row.command} with one approval"):
            self._assert_refused(self._attempt(self._line), before, self._row.keeps)
            assert not any(self._ask().values())
        if self._row.waiting_line:
            with self._findings.rule(f"{self._row.command} while it waits"):
                self._interrupt_wait(before)
        assert self._lab.admins.approve(result.text, member, ["bob"])
        return result.text, self._lab.admins.attempt(self._machine, self._line, self._lab.shares * 2, member)

    def _interrupt_wait(self, before: dict[str, str]) -> None:
        """Admins can take hours. Meanwhile the command must block no other, and must have written nothing that a kill would leave behind."""
        process = f"^strongroom {self._row.command}( |$)"
        waiting = self._machine.begin(f"strongroom {self._row.waiting_line}", self._lab.shares * 2)
        wait_for("the wait", lambda: waiting.has_ended or "waits for" in waiting.text)
        locks = self._machine.attempt(f"cd /proc/$(pgrep -f '{process}')/fd && readlink $(cd ../fdinfo && grep -sl 'FLOCK.*WRITE' *) /dev/null").text
        had_ended = waiting.has_ended
        self._machine.attempt(f"pkill -KILL -f '{process}'")
        text = waiting.wait().text
        assert not had_ended, f"it has not waited: {text}"

        # A machine that joins has no other work, and a second `join` must wait for the first.
        shared = [lock for lock in locks.split() if not OWN_LOCK.search(lock)]
        assert shared == ([f"{self._machine.dir}/changes.lock"] if self._row.command == "join" else []), f"it keeps {shared}"
        self._assert_unchanged(before, self._row.keeps, text)

    def _repeat(self) -> None:
        before, records = self._read_state(), traces.read_records(self._lab)
        second = self._lab.admins.attempt(self._machine, self._line, self._lab.shares * 2)
        if second.code != self._row.code:
            self._assert_refused(second, before)
        elif not self._row.makes_another:
            assert not (added := traces.read_records(self._lab).keys() - records.keys()), f"the second run has added {added}"
        self._assert_effect()

    def _attempt(self, line: str) -> Result:
        return self._machine.attempt(line, self._lab.shares * 2)

    def _ask(self) -> dict[str, bool]:
        names = self._row.seen_on.split() or list(self._lab.members)
        return dict(zip(names, at_once(lambda name: self._row.effect(self._scene, self._lab[name]), names)))

    def _assert_effect(self) -> None:
        answers: dict[str, bool] = {}

        def is_everywhere() -> bool:
            answers.update(self._ask())
            return all(answers.values())

        assert within(self._row.within, is_everywhere), f"after exit 0, the machines answer {answers}"

    def _assert_refused(self, result: Result, before: dict[str, str], kept: str = "") -> None:
        assert result.code in (1, 2) and result.text and not CRASH.search(result.text), f"exit code {result.code}: {result.text}"
        self._assert_unchanged(before, kept, result.text)

    def _assert_unchanged(self, before: dict[str, str], kept: str, printed: str) -> None:
        logins = LOGINS_OF_CLOUDHSM_CLI if self._row.program == "cloudhsm-cli" else FAILED_LOGINS
        changed = [name for name in traces.changes(before, self._read_state()) if not name.startswith(tuple(kept.split())) and not name.endswith(logins)]

        # Some seconds after a rotation, the KMS encrypts all its keys again. No command changes several keys.
        if len(keys := [name for name in changed if "-kms/records/keys/" in name and name in before]) > 1:
            changed = [name for name in changed if name not in keys]
        assert not changed, f"the refusal has changed {changed[:8]}: {printed}"

    def _read_state(self) -> dict[str, str]:
        """Reads twice, so that a server's temporary file does not count."""

        def read() -> dict[str, str] | None:
            first = traces.read_state(self._lab, self._machine)
            time.sleep(0.05)
            return first if first == traces.read_state(self._lab, self._machine) else None

        return wait_for("the files to stay as they are", read)
