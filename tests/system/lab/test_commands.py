"""Every command that changes something runs with a bad value, without its rights, once, and again."""

import re

import pytest

from checks import traces
from checks.findings import Findings
from commands.cloudhsm_cli import HSM_KEYS
from commands.clusters import BACKUPS, DISASTERS, HSMS, MACHINES, RETIREMENT, TRUST
from commands.examples import PAGES, read_blocks, read_examples, shown_status
from commands.identities import CONTROL, IAM, USERS
from commands.jobs import ADDRESS, ROUTINE
from commands.keys import KMS, TRANSFERS, VOLUMES
from commands.row import Chain, read_commands
from commands.servers import DATABASES, ENDPOINT
from commands.setups import BY_HAND, SETUPS
from commands.trial import PLANTED, Trial
from machines.admins import ADMINS, ALICE
from machines.lab import Lab
from machines.machine import ROOT
from snapshots import Snapshots

CHAINS = [
    *(IAM, USERS, CONTROL, ENDPOINT, DATABASES, KMS, TRANSFERS, VOLUMES, HSM_KEYS),
    *(MACHINES, DISASTERS, TRUST, BACKUPS, HSMS, RETIREMENT, ROUTINE, ADDRESS, BY_HAND, SETUPS),
]
ROWS = [row for chain in CHAINS for row in chain.rows if row.program == "strongroom"]
EXAMPLES = [(example, example.find_row(ROWS)) for page in PAGES for example in read_examples(page)]
INPUT = re.compile(r"(strongroom|cloudhsm-cli|login|quorum|user) |quit$|etcd://|[A-Z_]+=")
LEFT_TO_THE_LAB = re.findall(r"^lab-(\w+): .*? \| (.*)", (ROOT / "tests/system/custody/commands.txt").read_text(), re.MULTILINE)
ONLY_READING = re.compile(
    r"status|ready|doctor|logs|help|version|config \w+|completion \w+|trail (follow|verify)|cluster certificate export|.* (list|show( \w+)?)"
)
# These need an etcd that Strongroom does not run. stories/site.py runs them.
WITH_OWN_ETCD = {"hsm enroll", "hsm admit", "hsm join"}


@pytest.mark.always
def test_each_command_has_a_row() -> None:
    assert {row.command for row in ROWS} | WITH_OWN_ETCD == {name for name in read_commands() if not ONLY_READING.fullmatch(name)}


@pytest.mark.always
def test_rows_show_what_the_table_of_persons_leaves_to_the_lab() -> None:
    """A trial also runs a guarded row with one approval, or with one admin."""
    assert LEFT_TO_THE_LAB
    for result, line in LEFT_TO_THE_LAB:
        if result == "reads":
            assert ONLY_READING.fullmatch(line)
            continue
        rows = [row for row in ROWS if f"{line} ".startswith(f"{row.command} ")]
        row = max(rows, key=lambda row: len(row.command))
        assert result == ("approvals" if row.needs_approval or ADMINS in row.line else "done"), line


@pytest.mark.always
def test_pages_show_only_output_that_a_test_compares() -> None:
    assert EXAMPLES
    sources = "".join(file.read_text() for file in (ROOT / "tests/system/lab").rglob("*.py"))
    compared = [shown_status(page, code) for page, code in re.findall(r'shown_status\("([\w-]+\.md)"(?:, "([\w-]+)")?\)', sources)]
    for example, row in EXAMPLES:
        assert row or example in compared, f"{example.page}: no test compares the output of `{example.line}`"

    for page in PAGES:
        advice = f"{page.name}: put output below its command, in a `console` block"
        assert all(re.match(r"\w*\$ ", block) for block in read_blocks(page, "console")), advice
        assert not re.search(r"^ *> ", page.read_text(), re.MULTILINE), advice
        for block in read_blocks(page, "text") + read_blocks(page, ""):
            assert all(map(INPUT.match, block.splitlines())), f"{advice}:\n{block}"


@pytest.mark.parametrize("chain", CHAINS, ids=lambda chain: str(chain.name))
def test_commands(lab: Lab, snapshots: Snapshots, findings: Findings, chain: Chain) -> None:
    # Both are read before a machine boots, because a row takes backups from the other one.
    single, full = snapshots.single, snapshots.full
    scene = snapshots.start(lab, single if chain.start == "single" else full)
    if chain.start == "strict":
        lab.admins.run(lab["a"], f"strongroom setting set approve-rights on {ALICE}")
        for result, line in LEFT_TO_THE_LAB:
            if result == "reads":
                lab["a"].run(f"strongroom {line}")

    secrets = {PLANTED, *scene.promises.secrets}
    for row in chain.rows:
        with findings.rule(row.command):
            printed = Trial(scene, row, findings).run()
            for example, its_row in EXAMPLES:
                if its_row is row:
                    example.assert_matches(printed)
        secrets |= {value for name, value in lab.client.variables.items() if name.endswith("SECRET")}

    with findings.rule("the probe passes after a restart"):
        chain.after(scene)
        lab.wait_until_healthy()
        lab.restart(lab.members)
        scene.settle()
    with findings.rule("no log has a secret"):
        assert not (logged := traces.find_logged(lab, list(secrets))), logged
    findings.assert_as_expected()
