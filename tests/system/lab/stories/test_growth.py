"""A deployment begins with SQLite and grows. Joins meet wrong input and power cuts."""

import json
import time

import pytest

from checks import harms
from checks.steps import Stepper
from commands.clusters import follow_machines, follow_removal
from machines.admins import ADMINS, ALICE, REQUEST, ROOTS, VAULT, key_of
from machines.lab import BACK_UP, STATUS, Lab, copy, find, page, token_in
from machines.machine import Machine
from machines.waiting import wait_for
from probe.outcomes import Denied
from probe.probe import assert_kept
from probe.promises import access_key_of
from probe.signers import hsm_at
from snapshots import STARTING, Scene, Snapshots
from stories.interruptions import has_noted, interrupt


def list_machines(machine: Machine) -> str:
    return "".join(one["name"] for one in json.loads(machine.attempt("strongroom status --json").text)["machines"]["machines"])


@pytest.mark.always
def test_one_machine_grows_to_three(lab: Lab, snapshots: Snapshots) -> None:
    scene = snapshots.start(lab, snapshots.single)
    a, b, c = lab["a"], lab["b"], lab["c"]
    a.assert_refuses("strongroom machine invite", "store move")

    interrupt(lab, a, page("a", "store move"), lambda: has_noted(a, "transfer"))
    a.run(page("a", "store move"), lab.shares)
    a.run(STATUS)

    b.boot()
    join = lab.invite(b, a)
    interrupt(lab, b, join, lambda: b.files("strongroom.json"))
    assert lab.admins.approve(b.assert_refuses(f"{join} --no-wait", "waits for 2 admins", lab.shares), a)
    interrupt(lab, b, join, lambda: "b" in list_machines(a))
    interrupt(lab, b, join, lambda: has_noted(b, "peers"))
    interrupt(lab, b, join, lambda: b.files("clusters/*/machine/admission.json"))
    b.run(join, lab.shares)
    assert list_machines(a) == "ab"
    assert "Two machines don't survive the loss of a" in a.run(STATUS)

    # The cluster serves without its learner, but no further machine joins.
    b.cut_power()
    scene.promises.add_kms_key(lab, "a", "alone")
    c.boot()
    c.assert_refuses(lab.invite(c, a), "can't reach b", lab.shares)
    lab.start("b")
    lab.join(c, a)
    lab.members = "abc"
    lab.wait_until_healthy()
    assert_kept(lab, scene.promises, starting=STARTING)

    a.assert_refuses(f"strongroom hsm create {ROOTS}", "loopback address")
    a.assert_refuses("strongroom hsm set-address --address 10.0.0.99", "machine set-address")


def test_move_takes_the_endpoint_off_loopback(lab: Lab, snapshots: Snapshots) -> None:
    scene, a = snapshots.start(lab, snapshots.single), lab["a"]
    a.run("rm strongroom/endpoint/endpoint.json && strongroom endpoint enable")

    moved = find(r"the endpoint has moved to (\S+),", a.run(page("a", "store move"), lab.shares))

    assert moved == f"https://{a.address}:2226"
    scene.settle()


def test_two_lost_machines_of_five_are_removed_together(scene: Scene) -> None:
    lab, a = scene.lab, scene.lab["a"]
    for name in "dx":
        lab[name].boot()
        lab.join(lab[name], a)
    lab.cut_power("dx")

    both = find(r"lost for good, run: (strongroom machine delete d x)", a.wait_until_refuses(STATUS, "delete d x"))
    alone = lab.admins.attempt(a, "strongroom machine delete d --no-wait")
    assert alone.code == 1 and alone.text.strip().endswith(" d x"), alone.text
    lab.admins.run(a, f"{both} --no-wait")

    follow_removal(scene, "abc")
    scene.settle()


def test_continued_restore_uses_the_etcd_that_its_first_run_has_created(lab: Lab, snapshots: Snapshots) -> None:
    snapshots.start(lab, snapshots.single)
    x = lab["x"]
    x.boot()
    restore = f"strongroom restore --repository /media/offsite --drill --address {x.address} {ROOTS} {ADMINS}"
    x.assert_refuses(f"{restore} --store etcd --root-of-trust passphrase", "No HSM was made")
    x.assert_refuses(STATUS, "restore .* --root-of-trust passphrase .* --as alice --as bob")
    x.assert_refuses(restore, "began with --root-of-trust, which", lab.shares)

    x.run(f"{restore} --root-of-trust shares", lab.shares)

    assert json.loads(x.file("hsms/*/hsm.json").read_text())["store"].startswith("etcd://")


def test_repeated_restore_refuses_changed_options(lab: Lab, snapshots: Snapshots) -> None:
    snapshots.start(lab, snapshots.single)
    x = lab["x"]
    x.boot()
    restore = f"strongroom restore --repository /media/offsite {ROOTS} {ADMINS}"
    drill = f"{restore} --drill"
    x.assert_refuses(f"{drill} --zone c", "for its shares")

    for option in ("--store etcd", f"--address {x.address}", "--zone b", "--root-of-trust passphrase"):
        assert "empty --dir" in x.assert_refuses(f"{drill} {option}", f"can't apply {option}", lab.shares)
    x.run(restore, lab.shares)  # stays a drill

    assert json.loads(x.file("strongroom.json").read_text())["hsms"][0]["zone"] == "c"
    assert not any("/media/offsite" in file.read_text() for file in x.files("regions/*/region.json"))


def kill_at(lab: Lab, machine: Machine, line: str, step: str) -> None:
    stepper = Stepper(lab, lambda _: any(step in file.read_text() for file in machine.files("journal.json")))
    assert stepper.attempt(machine, line).code != 0


@pytest.mark.parametrize("trial", ["--drill", "--without-kms"])
def test_killed_drill_keeps_its_options(scene: Scene, trial: str) -> None:
    lab, x = scene.lab, scene.lab["x"]
    x.boot()
    restore = f"strongroom restore --repository /media/offsite --address {x.address} {ROOTS} {ADMINS}"
    kill_at(lab, x, f"{restore} {trial} --zone c", "create the HSM")

    if trial == "--without-kms":
        x.assert_refuses(f"{restore} --zone c", f"add {trial}", lab.shares)
        restore += f" {trial}"
    x.assert_refuses(restore, "began with --zone", lab.shares)
    x.run(f"{restore} --zone c", lab.shares)

    assert not any("/media/offsite" in file.read_text() for file in x.files("regions/*/region.json"))


def test_killed_drill_keeps_its_backup(scene: Scene) -> None:
    lab, x = scene.lab, scene.lab["x"]
    x.boot()
    drill = f"strongroom restore --repository /media/offsite --drill --address {x.address} {ROOTS} {ADMINS}"
    kill_at(lab, x, drill, "install the KMS")
    scene.promises.add_kms_key(lab, "a", "later")
    lab["a"].run(BACK_UP)

    x.assert_refuses(f"strongroom store accept {ADMINS}", "not ready to be accepted")
    x.run(drill, lab.shares)

    assert not any(x.files("journal.json"))


def test_invitation_asks_for_an_external_key_when_the_hsm_has_one(lab: Lab, snapshots: Snapshots) -> None:
    scene = snapshots.start(lab, snapshots.first)
    a = lab["a"]
    assert "--external-key" not in a.run("strongroom machine invite")

    harms.use_external_key(scene, a)

    assert "--external-key KEY --external-key-env FILE" in a.run("strongroom machine invite")


def test_wrong_input_to_join_leaves_nothing_behind(lab: Lab, snapshots: Snapshots) -> None:
    snapshots.start(lab, snapshots.first)
    a, b = lab["a"], lab["b"]
    b.boot()
    expired = token_in(a.run("strongroom machine invite --valid-for 1s"))
    join = lab.invite(b, a)
    token = token_in(join)
    time.sleep(2)

    refused = {
        "expired": join.replace(token, expired),
        "incomplete or mistyped": join.replace(token, token[:60]),
        "token": join.replace(token, f"{token[:-4]}AAAA"),
        "does not answer": join.replace(a.address, lab["c"].address),
        "already has the machine a": f"{join} --machine a",
        "clocks": f"faketime -f +10m {join}",
    }
    for cause, line in refused.items():
        b.assert_refuses(line, cause, lab.shares)
    b.drop("tcp dport 2380")
    b.assert_refuses(join, "port 2380", lab.shares)
    b.drop()
    assert not b.files("strongroom.json")

    waiting = b.begin(join, lab.shares)
    code = wait_for("a request", lambda: REQUEST.search(waiting.text))[1]
    lab.client.run(f"strongroom approve {key_of('bob')} --reject {code}")
    assert (result := waiting.wait()).code != 0 and "was rejected" in result.text

    refusal = b.assert_refuses(f"{join} --no-wait", "waits for 2 admins", lab.shares)
    lab.client.run("strongroom ceremony create --out other-roots --no-passphrase")
    approval = f"strongroom approve {key_of('alice')} --ceremony other-roots --request {find(REQUEST.pattern, refusal)}"
    lab.client.assert_refuses(approval, "identity CAs of another cluster")
    assert lab.admins.approve(refusal, a, ["bob"])
    b.assert_refuses(f"{join} --no-wait", "waits for 1 admin", lab.shares)
    b.assert_refuses(join.replace(a.address, b.address), f"with the address {a.address}", lab.shares)
    assert list_machines(a) == "a"


def test_joining_hsm_gets_the_inviters_root_of_trust_or_the_given_one(lab: Lab, snapshots: Snapshots) -> None:
    snapshots.start(lab, snapshots.first)
    for name, root, option, secrets in (("b", "shares", "", lab.shares), ("c", "passphrase", "--root-of-trust passphrase", "correct-horse-battery\n" * 2)):
        new = lab[name]
        new.boot()

        new.assert_refuses(f"{lab.invite(new, lab['a'])} --no-wait {option}", REQUEST.pattern, secrets)

        assert [(hsm["zone"], hsm["root_of_trust"]) for hsm in json.loads(new.file("strongroom.json").read_text())["hsms"]] == [(name, root)]


def test_credentials_are_replaced_with_an_overlap(scene: Scene) -> None:
    lab, promises, client = scene.lab, scene.promises, scene.lab.client

    def use_bundle(machine: Machine, name: str) -> None:
        copy(machine.disk / name, client.disk)
        client.run(f"strongroom connect {name}")
        promises.logins["web"], promises.access_keys["web"] = client.run('echo "$STRONGROOM_PIN"').strip(), access_key_of(client)

    def is_denied(pin: str) -> bool:
        try:
            hsm_at(lab["a"].address).log_in(lab, pin)
        except Denied:
            return True
        return False

    lab.admins.run(lab["a"], f"{page('a', 'app rotate')} --as-password-file {VAULT}/alice.password")
    assert_kept(lab, promises, starting=STARTING)
    use_bundle(lab["a"], "web-new.bundle")
    client.assert_refuses("strongroom connect web.bundle", "older ones")
    client.assert_refuses(f"strongroom connect {VAULT}/admins/cluster.bundle", "this bundle has none")

    lab.admins.run(lab["b"], f"strongroom app rotate web --overlap 1s --out third.bundle {ALICE}")
    wait_for("the end of the overlap", lambda: is_denied(promises.logins["web"]))
    use_bundle(lab["b"], "third.bundle")
    assert_kept(lab, promises)


def test_member_without_its_data_does_not_vote(scene: Scene) -> None:
    """b and c could otherwise elect a leader that lacks the key."""
    lab = scene.lab
    lab.cut_power("b")
    scene.promises.add_hsm_key(lab, "acknowledged")
    lab.cut_power("ac")
    harms.delete_database(scene, lab["c"])

    lab.power_on("bc")
    lab["c"].wait_until_logs("supervisor.log", "has lost its data")
    lab["b"].assert_refuses(STATUS, "most members of etcd")

    lab.start("abc")
    follow_machines(scene, "abc")
    scene.settle()
