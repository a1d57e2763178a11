"""Machines come back from snapshots. Each acknowledged key then works, or the cluster refuses and the steps that `status` prints bring it back."""

import itertools
import json
import re

import pytest

from commands.examples import shown_status
from machines import etcd
from machines.admins import ADMINS, ALICE, ROOTS, VAULT
from machines.lab import BACK_UP, Lab, copy, find
from machines.waiting import wait_for
from probe.probe import assert_kept, probe, verdicts
from probe.promises import Promises
from snapshots import STARTING, Snapshots

SUBSETS = ["".join(names) for size in (1, 2, 3) for names in itertools.combinations("abc", size)]
ORDERS = ["".join(names) for names in itertools.permutations("abc")]
STEP = re.compile(r"^ +(?:(\w)\$ )?(strongroom (?:stop|machine recover|restore) .*)$", re.MULTILINE)


def read_status(lab: Lab, name: str) -> str:
    """Returns the status once it is healthy or has steps. Meanwhile, it unseals the HSMs that the status names."""

    def read() -> str | None:
        status = lab[name].attempt("strongroom status")
        assert "store accept" not in status.text
        has_steps = STEP.search(status.text) and "First unseal" not in status.text
        if has_steps or (status.code == 0 and "survives the loss" in status.text):
            return status.text
        for sealed in re.findall(r"^([abc]) .* sealed ", status.text, re.MULTILINE):
            lab[sealed].attempt("strongroom unseal --yes", lab.shares)
        return None

    return wait_for(f"a healthy status or steps on {name}", read, seconds=300)


def follow(lab: Lab, status: str, reader: str) -> str:
    """Runs the printed steps, and returns the machine that continues the cluster."""
    for name, command in STEP.findall(status):
        machine = lab[name or reader]
        if " restore " in command:
            for other in lab.members:
                lab[other].run("strongroom stop")
            machine.dir = find(r"--dir (\S+)", command)
            command += f" --region-key {VAULT}/backups.key --store etcd --address {machine.address} {ROOTS}"
        machine.run(command if " stop " in command else f"{command} --yes {ADMINS}", lab.shares * 2)
    return machine.name


def is_ready(lab: Lab, name: str) -> bool:
    return lab[name].attempt("strongroom ready").code == 0


def start_fork(lab: Lab, snapshots: Snapshots) -> Promises:
    """b and c go back together with the repository, and write more commits than a has. Returns their promises."""
    lab.load(snapshots.old, a=snapshots.new)
    lab.start("bc")
    wait_for("b to serve", lambda: is_ready(lab, "b"))
    theirs = snapshots.promises(snapshots.old)
    theirs.add_hsm_key(lab, "theirs")
    commands = "".join(f"key generate-symmetric aes --key-length-bytes 16 --label work{number}\n" for number in range(40))
    lab.client.run('(echo "login --username web --role crypto-user --password ${CLOUDHSM_PIN#*:}"; cat) | cloudhsm-cli interactive >work.log', commands)
    etcd.post(lab["b"], "kv/compaction", revision=etcd.post(lab["b"], "maintenance/status")["header"]["revision"])
    return theirs


def assert_in_backup(lab: Lab, backup: str, promises: Promises) -> None:
    """Restores a backup of a on c, which must not be a part of the cluster any more."""
    copy(lab["a"].files(f"backups/{backup}")[0], lab["c"].disk)
    lab["c"].run("strongroom stop")
    lab["c"].dir = "/srv/rescue"
    lab["c"].run(f"strongroom restore --backup {backup} --address {lab['c'].address} --drill {ROOTS} {ADMINS}", lab.shares * 2)
    assert_kept(lab, promises, "c", starting=STARTING)


@pytest.mark.parametrize("order", ORDERS)
@pytest.mark.parametrize("old", SUBSETS)
def test_no_key_is_lost(lab: Lab, snapshots: Snapshots, old: str, order: str) -> None:
    # Half of the orders have more elections on the intact disks, so that these can take the lead in etcd.
    intact = snapshots.reelected if order[0] > order[1] else snapshots.new
    promises = snapshots.promises(intact)
    lab.load(intact, **dict.fromkeys(old, snapshots.old))

    lab.start(order[:2])
    assert "wrong" not in verdicts(probe(lab, promises, order[:2]))
    lab.start(order[2])
    status = read_status(lab, order[0])

    serving = None
    if STEP.search(status):
        assert set(order[:2]) <= set(old), "one intact disk in the first majority is enough"
        assert ("machine recover" in status) == (old != "abc")
        serving = follow(lab, status, order[0])
    assert_kept(lab, promises, serving, starting=STARTING)


@pytest.mark.always
def test_longer_fork_stops_and_the_recovery_keeps_both_sides(lab: Lab, snapshots: Snapshots) -> None:
    ours, theirs = snapshots.promises(snapshots.new), start_fork(lab, snapshots)
    lab.start("a")
    status = read_status(lab, "b")

    assert "Only a has: 2 HSM keys, 1 KMS key, 1 alias, 1 IAM user." in status
    assert "Only the cluster's store has: 42 HSM keys" in status
    shown_status("old-disks.md").assert_matches(status)
    wait_for("the servers to stop after their HSMs", lambda: verdicts(probe(lab, ours, "abc")) == {"unavailable"})
    assert follow(lab, status, "b") == "a"
    assert_kept(lab, ours, "a", starting=STARTING)
    # The backup has the server of a, which repeats the withdrawal that it has seen.
    theirs.withdrawn = ours.withdrawn
    assert_in_backup(lab, find(r"(cluster-\w+-fork-store-\w+\.backup)", status), theirs)


def test_admins_overrule_the_stop_and_the_intact_side_stays_as_a_backup(lab: Lab, snapshots: Snapshots) -> None:
    ours, theirs = snapshots.promises(snapshots.new), start_fork(lab, snapshots)
    lab.start("a")
    read_status(lab, "a")

    backup = find(r"DIR/backups/(\S+)", lab["a"].run(f"strongroom store accept {ADMINS}"))
    for name in "bc":
        lab.unseal(name)
    lab.wait_until_healthy()

    theirs.withdrawn = ours.withdrawn
    assert_kept(lab, theirs, starting=STARTING)
    assert lab["a"].files("clusters/*/machine/old-data-*/member/snap/db")
    assert_in_backup(lab, backup, ours)


def test_acceptance_on_an_old_machine_also_covers_the_kms(lab: Lab, snapshots: Snapshots) -> None:
    """The server of a becomes a witness only after the decision."""
    promises = snapshots.promises(snapshots.old)
    lab.load(snapshots.new, b=snapshots.old, c=snapshots.old)
    lab.start("bc")
    lab["b"].run(f"strongroom store accept {ADMINS}")
    lab.start("a")
    lab.wait_until_healthy()

    promises.withdrawn = snapshots.promises(snapshots.new).withdrawn
    assert_kept(lab, promises, starting=STARTING)
    assert lab["a"].files("backups/*-fork-of-a-*.backup")


def test_disks_from_before_a_rotation_stop_and_get_no_advice_that_loses_keys(lab: Lab, snapshots: Snapshots) -> None:
    promises = snapshots.promises(snapshots.new)
    lab.load(snapshots.new)
    lab.start("abc")
    lab.wait_until_healthy()
    lab.admins.run(lab["a"], f"strongroom cluster key rotate {ALICE}")
    promises.add_hsm_key(lab, "rotated")
    lab["a"].run(BACK_UP)
    lab["a"].cut_power()
    for name in "bc":
        lab.put_back(name, snapshots.new)
    # An automatic backup from just before the rotation would also stop the old disks.
    for card in lab.folder.glob("media/offsite/backup-*.json"):
        if json.loads(card.read_text())["backup"]["position"]["epoch"] == 1:
            card.with_suffix(".backup").unlink()
            card.unlink()

    lab.start("bc")
    wait_for("the later backup", lambda: "store-forked" in lab["b"].attempt("strongroom status").text)
    assert verdicts(probe(lab, promises, "bc")) == {"unavailable"}
    assert "machine delete" not in lab["b"].attempt("strongroom status").text
    lab.start("a")
    assert_kept(lab, promises, follow(lab, read_status(lab, "b"), "b"), starting=STARTING)
    assert json.loads(lab["a"].attempt("strongroom status --json").text)["hsms"][0]["epoch"] == 103, "the recovery skips 100 epochs after epoch 2"


@pytest.mark.parametrize("fault", ["old", "damaged"])
def test_member_copies_the_store_again(lab: Lab, snapshots: Snapshots, fault: str) -> None:
    promises, machine = snapshots.promises(snapshots.new), lab["c"]
    lab.load(snapshots.new)
    lab.start("abc")
    lab.wait_until_healthy()

    machine.cut_power()
    if fault == "old":
        lab.put_back("c", snapshots.old)
    else:
        machine.files("clusters/*/machine/data-*/member/snap/db")[0].write_bytes(b"damaged" * 10_000)
    lab.start("c")
    lab.wait_until_healthy()

    assert_kept(lab, promises, starting=STARTING)
    assert machine.files("clusters/*/machine/old-data-*/member/snap/db")
    promises.add_access_key(machine, "later")
    for name in "ac":
        wait_for("the whole trail", lambda: "later" in lab[name].attempt("strongroom trail list --since 30d --json").text)
        lab[name].run("strongroom trail verify || [ $? = 2 ]")  # The old disk may have left a gap.


@pytest.mark.parametrize("fault", ["unreachable", "forged"])
def test_repository_cannot_stop_the_cluster(lab: Lab, snapshots: Snapshots, fault: str) -> None:
    lab.load(snapshots.new)
    repository = lab.folder / "media/offsite"
    if fault == "unreachable":
        repository.rename(repository.with_name("away"))
    for file in repository.glob("backup-*.json"):
        card = json.loads(file.read_text())
        position = card["backup"]["position"]
        position["sequence"] += 1000
        position["proof"] = position["proof"][:-12] + "AAAA" + position["proof"][-8:]
        file.write_text(json.dumps(card))

    lab.start("ab")
    wait_for("both machines to serve", lambda: is_ready(lab, "a") and is_ready(lab, "b"))
    assert_kept(lab, snapshots.promises(snapshots.new), "ab", starting=STARTING)
    assert ("not compared with the newest backup" if fault == "unreachable" else "can't authenticate it") in lab["a"].attempt("strongroom status").text
