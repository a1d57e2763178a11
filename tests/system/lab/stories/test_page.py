"""The commands of the page "Three machines" that the snapshots have not run. alice and bob approve on their own computers."""

import re
import time

from commands.clusters import follow_removal, lose
from machines.admins import PASSWORDS, REQUEST, VAULT
from machines.lab import PAGE, STATUS, Lab, copy, page, token_in
from machines.machine import Machine
from machines.network import BALANCER, OWN_ADDRESS
from machines.transcript import first_missing
from machines.waiting import wait_for
from probe.probe import assert_kept
from probe.services import Services
from snapshots import STARTING, Scene

ROOTS_PASSPHRASE = f"--ceremony-passphrase-file {VAULT}/roots.password"


def hand_out_keys(lab: Lab) -> None:
    for name in ("alice", "bob"):
        lab[name].boot()
        for file in (f"{name}.key", "cluster.bundle"):
            copy(lab.media / "vault/admins" / file, lab[name].disk)


def run_while_admins_approve(lab: Lab, machine: Machine, line: str) -> str:
    running = machine.begin(line, lab.shares)
    code = wait_for("a request", lambda: REQUEST.search(running.text))[1]
    first = lab["alice"].run(f"{page('alice', 'approve')} --key-passphrase-file {VAULT}/alice.password {ROOTS_PASSPHRASE} --request {code}")
    second = lab["bob"].run(f"{page('bob', 'approve')} --key-passphrase-file {VAULT}/bob.password --request {code}")
    lab.assert_as_shown("alice", "approve", first)
    lab.assert_as_shown("bob", "approve", second)
    result = running.wait()
    assert result.code == 0, result.text
    return result.text


def test_application_gets_a_kms_key(scene: Scene) -> None:
    [(create, use, shown)] = re.findall(r"^a\$ (aws .*)\nclient\$ (aws .*)\n(.*)", PAGE.read_text(), re.MULTILINE)
    scene.settle()
    scene.lab["a"].run(create)
    assert first_missing([shown], scene.lab.client.run(use)) is None


def test_lost_machine_is_replaced(scene: Scene) -> None:
    lab = scene.lab
    a, b, d = lab["a"], lab["b"], lab["d"]
    hand_out_keys(lab)
    lab.assert_as_shown("b", "status", b.run(page("b", "status")))
    b.run("""strongroom status --json | jq -e '.limits[] | select(.name == "machines-connections") | .max > 0'""")

    # The logs have the caller's address, not the load balancer's.
    a.run(page("a", "endpoint proxy-protocol set"))
    lab.balance()
    lab.client.wait_until_succeeds("pgrep --euid nobody --group 65534 -x haproxy")
    assert_kept(lab, scene.promises, starting=STARTING)
    Services(lab, BALANCER).aws(scene.promises.admin, "kms", "list_aliases")
    b.wait_until_shows("strongroom trail list --operation ListAliases --json", rf'"sourceIPAddress": *"{OWN_ADDRESS}"')
    assert b.run("strongroom trail verify").count("are as they were written") == 3
    lab["c"].run(f"strongroom evidence create --out report --as alice --as-password-file {VAULT}/alice.password")  # It fails if the evidence has a gap.

    # The evidence has waited for the last signatures, so a is idle when it answers its last call.
    before = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    last_call = scene.promises.kms(lab, "a", "generate_random", NumberOfBytes=1)["ResponseMetadata"]["RequestId"]
    lose(scene, "a", "bc")
    assert "machine delete a" in b.wait_until_refuses(STATUS, "One more failure stops the service")
    b.wait_until_succeeds("strongroom ready")
    b.assert_refuses("strongroom trail list", "of the machine a from")
    b.assert_refuses("strongroom machine delete c", "no working majority")
    removal = run_while_admins_approve(lab, b, page("b", "machine delete"))
    assert re.search(r"(?s)must log in again.*waits for", removal)
    lab.assert_as_shown("b", "machine delete", removal)
    d.boot()
    lab.assert_as_shown("d", "join", run_while_admins_approve(lab, d, page("d", "join", token_in(b.run(page("b", "machine invite"))))))
    follow_removal(scene, "bcd")
    scene.settle()

    # The new machine has the lost one's calls.
    assert len(d.run("strongroom iam account list").splitlines()) == 1
    d.assert_refuses("strongroom trail list", "Only the newest 50")
    d.assert_refuses("strongroom trail list --since 1d --operation CreateAlias", "alias/old")
    d.assert_refuses("strongroom trail verify --json", "unknown-end")
    found = d.run(f"strongroom trail list --since {before} --operation GenerateRandom --json || [ $? = 2 ]")
    assert last_call in found or re.search(r'"unknown-end".*the machine a ', found), "an answered call is neither found nor in a gap"

    # In TLS 1.3, etcd hangs up while curl already sends. So curl fails in the handshake (35), in HTTP/2 (16), or as it sends or receives (52, 55, 56).
    a.boot()
    ask_etcd = f"curl -sSk -m 10 --cert machine.crt --key machine.key https://{b.address}:2379/version"
    a.assert_refuses(f"cd strongroom/clusters/*/machine && {ask_etcd}", r"^curl: \((16|35|52|55|56)\)")


def test_site_is_restored_elsewhere(scene: Scene) -> None:
    lab = scene.lab
    x, y = lab["x"], lab["y"]
    hand_out_keys(lab)
    lose(scene, "abc", "x")
    x.boot()
    y.boot()

    restored = x.run(f"{page('x', 'restore')} {ROOTS_PASSPHRASE} {PASSWORDS}", lab.shares)
    lab.assert_as_shown("x", "restore", restored)
    assert restored.count("may no longer use keys") == 2, restored
    lab.client.run(page("client", f"connect web.bundle --address {x.address}"))
    lab.restart("x")
    x.wait_until_succeeds("strongroom ready")
    assert "kms-server-without-machine" not in x.attempt(STATUS).text
    for name in ("alice", "bob"):
        lab[name].run(f"strongroom approve --key {name}.key --address {x.address}")

    x.run("strongroom bundle create --out /media/new.bundle")
    for name in ("alice", "bob"):
        lab[name].run(f"strongroom approve --key {name}.key --update-from /media/new.bundle")
    run_while_admins_approve(lab, y, lab.invite(y, x))
    lab.members = "xy"
    lab.balance()
    lab.client.run("strongroom connect web.bundle --update-from /media/new.bundle")
    scene.settle()
    assert "Two machines don't survive the loss of x" in y.run(STATUS)
