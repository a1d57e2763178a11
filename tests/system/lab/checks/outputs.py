"""Reads the list of findings through each output, and the alerts of a real Prometheus."""

import json
import re
import urllib.request
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

from machines.lab import Lab, at_once
from machines.machine import ROOT, Machine
from machines.waiting import wait_for

NEEDS_A_PERSON = ("fault", "warning")

# These count events of the last minutes, so they outlast a fault.
OF_RATES = {"CallsFail", "CallsSlow", "HsmSlow", "HsmLoginsRefused"}

# Only the metrics could show that their own process is away. Prometheus sees that by itself.
WITHOUT_SERVERS = {"not-running", "servers-silent", "servers-down", "address-changed"}


def read_findings(machine: Machine) -> list[Any]:
    """Returns the faults and warnings of `status`."""
    return _read_list(machine, "strongroom status --json | jq -c .findings")


def differences(machine: Machine, findings: list[Any]) -> Iterator[tuple[str, str]]:
    """Yields a rule and a cause for each output that has other codes than `status`."""
    codes = {one["code"] for one in findings}
    readers = {"doctor": _of_doctor}
    if not any(one["code"] in WITHOUT_SERVERS and one["machine"] is None for one in findings):
        readers |= {"the console": _of_console, "the metrics": _of_metrics}
    for output, found in zip(readers, at_once(lambda read: read(machine), readers.values())):
        if found != codes:
            yield f"status and {output} agree", f"on {machine.name}: {codes} and {found}"


class Prometheus:
    """Runs on the client, with the product's targets and rules. A pending alert counts, because rules wait minutes before they fire."""

    def __init__(self, lab: Lab) -> None:
        self._lab = lab
        self._configure()
        lab.client.run("prometheus --config.file prometheus.yml --storage.tsdb.path metrics >prometheus.log 2>&1 &")

    def follow_machines(self) -> None:
        self._configure()
        self._lab.client.signal("HUP", "^prometheus ")

    def wait_for_all_targets(self) -> None:
        wait_for("the first evaluation", lambda: len(self._query("up==1")) == 2 * len(self._query("HsmUnhealthy")) == 2 * len(self._lab.members))

    def read_alerts(self) -> set[str]:
        return {alert["metric"]["alertname"] for alert in self._query("ALERTS")}

    def disagreements(self, findings: list[Any]) -> Iterator[tuple[str, str]]:
        """`findings` must be those of all machines."""
        alerts = self.read_alerts() - OF_RATES
        if bool(alerts) != bool(findings):
            yield "alerts and findings agree", f"{alerts} and {[one['code'] for one in findings]}"

    def _configure(self) -> None:
        common = f"global: {{ scrape_interval: 5s, evaluation_interval: 1s }}\nrule_files: [{ROOT}/monitoring/strongroom.rules.yml]\n"
        (self._lab.client.disk / "prometheus.yml").write_text(common + self._lab["a"].run("strongroom config prometheus"))

    def _query(self, expression: str) -> Any:
        answer = wait_for("Prometheus", lambda: _get(f"http://{self._lab.client.address}:9090/api/v1/query?query={expression}"))
        return json.loads(answer)["data"]["result"]


def _read_list(machine: Machine, line: str) -> list[Any]:
    result = machine.attempt(f"set -o pipefail; {line}")
    findings = [one for one in json.loads(result.text) if one["severity"] in NEEDS_A_PERSON]
    assert result.code == any(one["fault"] for one in findings), result
    return findings


def _of_doctor(machine: Machine) -> set[str]:
    return {one["code"] for one in _read_list(machine, """strongroom doctor --json | jq -c 'map(select(.severity | IN("ok", "advice") | not))'""")}


def _of_console(machine: Machine) -> set[str]:
    """Sends the request with which the console fills its pages."""
    line = "socat -t 60 - unix-connect:$(find strongroom -name control-plane.sock),shut-none | jq -r '.Findings[] | select(.IsNote | not).Code'"
    return set(machine.attempt(line, 'DescribeDeployment ""\n').text.split())


def _of_metrics(machine: Machine) -> set[str]:
    text = _get(f"http://{machine.address}:9224/metrics")
    return set(re.findall(r'strongroom_findings{code="(.*?)",severity="(?:fault|warning)"', text)) if text else {"no answer"}


def _get(url: str) -> str:
    with suppress(OSError), urllib.request.urlopen(url, timeout=10) as answer:
        return str(answer.read().decode())
    return ""
