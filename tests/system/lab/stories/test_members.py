"""Faults of etcd that users of k3s and kubeadm have reported, which the machines must repair by themselves. Then faults that must stop a change."""

import time

from botocore.config import Config

from checks import harms
from commands.clusters import follow_machines
from machines import etcd
from machines.admins import ADMINS, VAULT
from machines.lab import STATUS, Lab, page
from machines.machine import ETCD, HSM, Machine
from machines.network import system
from machines.waiting import wait_for
from probe.services import Services, connect
from snapshots import Scene, Snapshots

FILLER = etcd.encode(b"filler")


def list_members(machine: Machine) -> list[dict[str, str]]:
    return list(etcd.post(machine, "cluster/member/list")["members"])


def count_voters(machine: Machine) -> int:
    return sum(not member.get("isLearner") for member in list_members(machine))


def read_pids(lab: Lab) -> list[str]:
    return [lab[name].run("pgrep -x etcd") for name in lab.members]


def waste_space(machine: Machine, mebibytes: int) -> None:
    """Leaves databases that are mostly unused space, as after months."""
    for _ in range(mebibytes):
        etcd.post(machine, "kv/put", key=FILLER, value=etcd.encode(bytes(1 << 20)))
    etcd.post(machine, "kv/compaction", revision=etcd.post(machine, "kv/deleterange", key=FILLER)["header"]["revision"], physical=True)

    # etcd frees the pages only in later transactions.
    for _ in range(3):
        time.sleep(0.5)
        etcd.post(machine, "kv/put", key=FILLER)
    etcd.post(machine, "kv/deleterange", key=FILLER)


def test_wrong_members_are_undone(lab: Lab, snapshots: Snapshots) -> None:
    scene = snapshots.start(lab, snapshots.first)
    a, b, c = lab["a"], lab["b"], lab["c"]

    # A learner that never started does not block a join (k3s 2306).
    etcd.post(a, "cluster/member/add", peerURLs=["https://10.0.0.99:2380"], isLearner=True)
    b.boot()
    lab.join(b, a)
    a.wait_until_logs("servers.log", "belongs to no machine")

    # A promotion that its machine did not notice is undone (kubeadm 3317).
    etcd.post(a, "cluster/member/promote", ID=next(member["ID"] for member in list_members(a) if member.get("name") == "b"))
    b.wait_until_logs("servers.log", "starts again as a learner")
    wait_for("one voter", lambda: count_voters(a) == 1)

    c.boot()
    lab.join(c, a)
    follow_machines(scene, "abc")
    scene.settle()
    assert count_voters(a) == 3


def test_machine_joins_over_a_slow_link(lab: Lab, snapshots: Snapshots) -> None:
    scene = snapshots.start(lab, snapshots.first)
    a, b = lab["a"], lab["b"]
    for number in range(60):
        etcd.post(a, "kv/put", key=etcd.encode(f"filler{number}".encode()), value=etcd.encode(bytes(1 << 20)))
    b.boot()

    # The copy takes half a minute. That is the lowest speed for which the deadlines grow with the store.
    system("tc", *"qdisc add dev to-b root tbf rate 17mbit burst 128k latency 50ms".split())
    lab.join(b, a)

    follow_machines(scene, "ab")
    scene.settle()


def test_members_are_maintained_without_a_restart(scene: Scene) -> None:
    lab, a = scene.lab, scene.lab["a"]
    before = read_pids(lab)

    # A member that pauses is not restarted, and its old data is no rollback (k3s 5881, etcd 20418).
    lab.elect("b")
    lab["b"].signal("STOP", ETCD)
    scene.promises.add_hsm_key(lab, "meanwhile")
    time.sleep(10)
    lab["b"].signal("CONT", ETCD)
    lab.wait_until_healthy()

    waste_space(a, mebibytes=130)
    for name in lab.members:
        lab[name].wait_until_logs("servers.log", "so it is defragmented")
        wait_for("a small database", lambda: lab[name].file("clusters/*/machine/data-*/member/snap/db").stat().st_size < 50_000_000)

    etcd.post(a, "maintenance/alarm", action="ACTIVATE", alarm="NOSPACE", memberID=etcd.member_id(a))
    wait_for("the alarm's end", lambda: any("below the quota again" in log.read_text() for log in lab.folder.glob("?/*/servers.log")))
    scene.promises.add_hsm_key(lab, "afterwards")
    scene.settle()
    assert read_pids(lab) == before


def test_api_answers_while_its_hsm_hangs(scene: Scene) -> None:
    a = scene.lab["a"]
    api = connect("cloudhsmv2", a.address, scene.promises.admin, Services(scene.lab, a.address).ca, Config(retries={"total_max_attempts": 1}, read_timeout=45))

    a.signal("STOP", HSM)

    wait_for("the HSM's state", lambda: sorted(hsm["State"] for hsm in api.describe_clusters()["Clusters"][0]["Hsms"]) == ["ACTIVE", "ACTIVE", "DEGRADED"])


def test_faults_of_another_machine_stop_changes(scene: Scene) -> None:
    lab = scene.lab
    a, b, c = lab["a"], lab["b"], lab["c"]

    harms.fill_disk(scene, b)
    harms.check_while_full(b, lambda: a.assert_refuses("strongroom machine delete c --no-wait", "disk of b is full"))
    harms.free_disk(scene, b)
    lab.wait_until_healthy()

    # A clock that is two days ahead does not end an overlap of one day.
    lab.admins.run(a, f"{page('a', 'app rotate')} --as-password-file {VAULT}/alice.password")
    harms.set_clock("+2d")(scene, c)
    c.wait_until_refuses("strongroom ready", "minutes ahead of")
    time.sleep(6)  # one round of the servers
    assert a.run("strongroom iam access-key list | grep -cw web").strip() == "2"
    a.assert_refuses(STATUS, "minutes ahead of")

    # A recovery at another address is refused at once (k3s 4296).
    lab.cut_power("ab")
    c.variables = {}
    c.run("ip address flush dev eth0 && ip address add 10.0.0.99/24 dev eth0")
    c.assert_refuses(f"strongroom machine recover --off a --off b {ADMINS}", f"no longer has its address {c.address}")
