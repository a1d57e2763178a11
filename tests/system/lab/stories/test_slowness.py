"""A slow disk or link gets a name, and slows only its own machine. interference.py measures the times."""

import re
import time

from commands.examples import shown_status
from machines import etcd
from machines.lab import Lab
from machines.machine import HSM
from machines.slowness import SlowDisk, far_apart, hanging_folder, lose_packets
from machines.waiting import wait_for, within
from probe.probe import assert_kept
from probe.services import Services
from snapshots import Scene


def is_healthy(lab: Lab, name: str) -> bool:
    return Services(lab, lab[name].address).is_healthy("/healthz/kms")


def wait_until_only_fault(lab: Lab, code: str) -> None:
    """The machine c has the fault. Neither it nor another machine may blame anything else, or advise a restart."""
    for name in "ca":
        wait_for(f"only {code} on {name}", lambda: re.findall(r"^fault \[(.*?)\]", lab[name].attempt("strongroom status").text, re.MULTILINE) == [code])  # noqa: B023
        assert not re.search("kill|hsm restart|survives the loss", lab[name].attempt("strongroom status").text)
    wait_for("the failed health check", lambda: not is_healthy(lab, "c") and is_healthy(lab, "a") and is_healthy(lab, "b"))
    wait_for("another leader", lambda: etcd.is_leader(lab["a"]) or etcd.is_leader(lab["b"]))


def test_leader_with_a_slow_disk_hands_over_and_returns(scene: Scene) -> None:
    lab = scene.lab
    disk = SlowDisk(lab, "c")
    lab.elect("c")
    disk.sync_takes(0.3)
    wait_until_only_fault(lab, "disk-slow")
    shown_status("monitoring.md", "disk-slow").assert_matches(lab["c"].attempt("strongroom status").text)
    assert_kept(lab, scene.promises, "ab", starting=30)
    metrics = lab["c"].run(f"curl -s http://{lab['c'].address}:9224/metrics")
    assert re.search(r"^strongroom_disk_sync_microseconds [3-9]\d{5}$", metrics, re.MULTILINE)
    assert re.search(r'^strongroom_round_trip_microseconds{to="a"} \d+$', metrics, re.MULTILINE)
    assert re.search(r"^strongroom_etcd_elections_total [1-9]", metrics, re.MULTILINE)

    disk.sync_takes(0)
    scene.settle()


def test_machine_that_loses_packets_is_named(scene: Scene) -> None:
    lab = scene.lab
    lab.elect("c")
    lose_packets(lab, "c", 15)
    wait_until_only_fault(lab, "link-slow")
    assert_kept(lab, scene.promises, "ab", starting=30)
    lose_packets(lab, "c", 0)
    scene.settle()


def test_slow_machine_serves_when_the_others_are_sealed(scene: Scene) -> None:
    """Two faults at once."""
    lab = scene.lab
    SlowDisk(lab, "c").sync_takes(0.3)
    wait_until_only_fault(lab, "disk-slow")
    for name in "ab":
        lab[name].signal("KILL", HSM)
    wait_for("the health check of c", lambda: is_healthy(lab, "c"))
    assert_kept(lab, scene.promises, "c", starting=60)
    assert {"disk-slow", "hsm-sealed"} <= set(re.findall(r"^fault \[(.*?)\]", lab["c"].attempt("strongroom status").text, re.MULTILINE))


def test_slow_machines_serve_when_the_fast_one_is_lost(scene: Scene) -> None:
    """A machine without power sends no report that it has stopped serving."""
    lab = scene.lab
    for disk in [SlowDisk(lab, "b"), SlowDisk(lab, "c")]:
        disk.sync_takes(0.3)
    wait_for("the failed health checks", lambda: not is_healthy(lab, "b") and not is_healthy(lab, "c"))
    lab.cut_power("a")
    assert within(15, lambda: is_healthy(lab, "b") or is_healthy(lab, "c"))
    assert_kept(lab, scene.promises, "bc", starting=60)


def test_one_lossy_link_is_named_on_every_machine(scene: Scene) -> None:
    lab = scene.lab
    lab.elect("b")
    for name, other in ("a", "c"), ("c", "a"):
        lab[name].drop(f"ip saddr {lab[other].address} numgen random mod 100 < 20")
    lab["a"].wait_until_refuses("strongroom status", r"\[one-link-slow\] a link of this machine .* to c have lost")
    lab["b"].wait_until_refuses("strongroom status", r"\[one-link-slow\]")
    assert is_healthy(lab, "b")
    for name in "ac":
        lab[name].drop()
    scene.settle()


def test_distant_machines_serve_and_doctor_reports_the_distance(scene: Scene) -> None:
    lab = scene.lab
    with far_apart(lab, 0.08):
        lab["a"].wait_until_shows("strongroom doctor", r"a round trip takes 8\d ms to b and 8\d ms to c")
        scene.settle()


def test_hanging_backup_folder_blocks_one_thread_of_each_process(scene: Scene) -> None:
    lab = scene.lab
    with hanging_folder(lab, "c", "/media/offsite"):
        time.sleep(75)  # two time limits of a request
        lab["c"].attempt("timeout 60 strongroom status")
        blocked = re.findall(r"^/proc/(\d+)/", lab["c"].run("grep -l fuse /proc/[0-9]*/task/*/stack || true"), re.MULTILINE)
        assert blocked and len(blocked) == len(set(blocked)), blocked
        assert_kept(lab, scene.promises)
