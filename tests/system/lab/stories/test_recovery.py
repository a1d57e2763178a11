"""One survivor continues the cluster. The lost machines come back, and must not serve as a second cluster."""

import time
from contextlib import closing

import pytest

from commands.clusters import lose_majority
from machines.admins import ADMINS, PASSWORDS
from machines.lab import BACK_UP, STATUS, Lab, at_once, page
from machines.waiting import wait_for
from probe.outcomes import Denied, Unavailable
from probe.probe import assert_kept, probe, verdicts
from probe.signers import Application
from snapshots import STARTING, Scene, Snapshots
from stories.interruptions import has_noted, interrupt

RECOVER = f"{page('c', 'machine recover')} {PASSWORDS}"


def connect_to(lab: Lab, name: str) -> None:
    lab.client.run(f"strongroom connect web.bundle --address {lab[name].address}")


def power_on_without_repository(lab: Lab, names: str) -> None:
    """Otherwise the survivor's backup would stop these machines first."""
    for name in names:
        lab[name].boot()
        lab[name].run("mount -t tmpfs empty /media/offsite")
    lab.power_on(names)


def test_lost_machines_stop_when_they_learn_of_the_recovery(scene: Scene) -> None:
    lab, promises, c = scene.lab, scene.promises, scene.lab["c"]
    c.assert_refuses(RECOVER, "still has a majority", lab.shares)
    time.sleep(6)  # until c has noted its position, which it compares with that of the backups
    lose_majority(scene)
    c.assert_refuses(f"strongroom machine recover --off a {ADMINS}", "--off a --off b")

    interrupt(lab, c, RECOVER, lambda: has_noted(c, "transfer"))
    lab.power_on("c")
    c.run(RECOVER, lab.shares)
    lab.client.run(page("client", f"connect web.bundle --address {c.address}"))
    promises.add_hsm_key(lab, "after")
    promises.add_kms_key(lab, "c", "after")

    # The lost machines reach only a client that has logged in at the survivor.
    c.drop(f"ip saddr {lab['a'].address}", f"ip saddr {lab['b'].address}")
    power_on_without_repository(lab, "ab")
    at_once(lab.unseal, "ab")
    lab["a"].wait_until_succeeds("strongroom ready")
    with closing(Application(lab, "C")) as program:
        program.log_in(promises.logins["web"])
        assert program.signs("old", promises.hsm_keys["old"])
        lab.client.drop(f"ip saddr {c.address}")
        connect_to(lab, "a")
        with pytest.raises((Unavailable, Denied)):
            program.signs("old", promises.hsm_keys["old"])
    assert any("without this HSM" in log.read_text() for log in lab.folder.glob("[ab]/*/hsms/*/hsm.log"))
    lab.client.drop()
    connect_to(lab, "c")

    # They reach the survivor.
    lab.cut_power("ab")
    c.drop()
    power_on_without_repository(lab, "ab")
    for name in "ab":
        lab[name].attempt("strongroom unseal --yes", lab.shares)
        lab[name].wait_until_refuses(STATUS, "has seen a newer state")
        assert not lab[name].succeeds("strongroom ready")
    assert verdicts(probe(lab, promises, "ab")) == {"unavailable"}
    assert_kept(lab, promises, "c")
    c.run(STATUS)


def test_learner_recovers_only_if_admins_give_up_a_newer_backup(lab: Lab, snapshots: Snapshots) -> None:
    scene = snapshots.start(lab, snapshots.first)
    a, b, repository = lab["a"], lab["b"], lab.media / "offsite"
    scene.promises.add_hsm_key(lab, "seen")
    scene.promises.add_kms_key(lab, "a", "seen")
    b.boot()
    lab.join(b, a)
    b.cut_power()
    scene.promises.kms(lab, "a", "create_key")
    a.run(BACK_UP)
    a.cut_power()
    lab.power_on("b")
    wait_for("b's member", lambda: b.succeeds("pgrep -x etcd"))
    recover = f"strongroom machine recover --off a {ADMINS}"

    away = repository.rename(lab.media / "away")
    b.assert_refuses(recover, "Cannot look for a newer backup")
    away.rename(repository)
    b.assert_refuses(recover, "may have keys that b lacks")
    b.assert_refuses(f"{recover} --ignore-newer-backup", "Add --yes")  # b is sealed, so it can't check the passwords
    b.run(f"{recover} --ignore-newer-backup --yes", lab.shares)

    connect_to(lab, "b")
    assert_kept(lab, scene.promises, "b", STARTING)
    assert "KMS: 1 key" in b.attempt(STATUS).text


def test_new_machine_joins_the_survivor(scene: Scene) -> None:
    lab = scene.lab
    lose_majority(scene)
    lab.assert_as_shown("c", "machine recover", lab["c"].run(RECOVER, lab.shares))
    connect_to(lab, "c")

    lab["d"].boot()
    lab.join(lab["d"], lab["c"])

    assert_kept(lab, scene.promises, "cd", STARTING)
