"""Every command that changes something runs with a bad value, without its rights, once, and again."""

import re

import pytest

from checks import traces
from checks.findings import Findings
from commands.clusters import BACKUPS, DISASTERS, HSMS, MACHINES, RETIREMENT, TRUST
from commands.identities import IAM, USERS
from commands.keys import KMS, TRANSFERS, VOLUMES
from commands.row import Chain, read_commands
from commands.servers import DATABASES, ENDPOINT
from commands.setups import BY_HAND, SETUPS
from commands.trial import PLANTED, Trial
from machines.admins import ADMINS
from machines.lab import Lab
from machines.machine import ROOT
from snapshots import Snapshots

CHAINS = [IAM, USERS, ENDPOINT, DATABASES, KMS, TRANSFERS, VOLUMES, MACHINES, DISASTERS, TRUST, BACKUPS, HSMS, RETIREMENT, BY_HAND, SETUPS]
LEFT_TO_THE_LAB = re.findall(r"^lab-(\w+): .*? \| (.*)", (ROOT / "tests/system/custody/commands.txt").read_text(), re.MULTILINE)
ONLY_READING = re.compile(
    r"status|ready|doctor|logs|usage|help|version|config (haproxy|prometheus)|completion \w+|trail (follow|verify)"
    r"|cluster (csr|certificates)|kms (access|servers|domain-keys)|.* (list(-\w+)?|describe|show)"
)


@pytest.mark.always
def test_each_command_has_a_row() -> None:
    assert {row.command for chain in CHAINS for row in chain.rows} == {name for name in read_commands() if not ONLY_READING.fullmatch(name)}


@pytest.mark.always
def test_rows_show_what_the_table_of_persons_leaves_to_the_lab() -> None:
    """A trial also runs a guarded row with one approval, or with one admin."""
    assert LEFT_TO_THE_LAB
    for result, line in LEFT_TO_THE_LAB:
        if result == "reads":
            assert ONLY_READING.fullmatch(line)
            continue
        rows = [row for chain in CHAINS for row in chain.rows if f"{line} ".startswith(f"{row.command} ")]
        row = max(rows, key=lambda row: len(row.command))
        assert result == ("approvals" if row.needs_approval or ADMINS in row.line else "done"), line


@pytest.mark.parametrize("chain", CHAINS, ids=lambda chain: str(chain.name))
def test_commands(lab: Lab, snapshots: Snapshots, findings: Findings, chain: Chain) -> None:
    # Both are read before a machine boots, because a row takes backups from the other one.
    single, full = snapshots.single, snapshots.full
    scene = snapshots.start(lab, single if chain.start == "single" else full)
    if chain.start == "strict":
        lab.admins.run_with_token("cluster setting set --approve-rights on")
        for result, line in LEFT_TO_THE_LAB:
            if result == "reads":
                lab["a"].run(f"strongroom {line}")

    secrets = {PLANTED, *scene.promises.secrets}
    for row in chain.rows:
        with findings.rule(row.command):
            Trial(scene, row, findings).run()
        secrets |= {value for name, value in lab.client.variables.items() if name.endswith("SECRET")}

    with findings.rule("the probe passes after a restart"):
        chain.after(scene)
        lab.wait_until_healthy()
        lab.restart(lab.members)
        scene.settle()
    with findings.rule("no log has a secret"):
        assert not (logged := traces.find_logged(lab, list(secrets))), logged
    findings.assert_as_expected()
