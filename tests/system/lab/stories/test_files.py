"""A running machine loses files. No output may take that for a part that was never set up."""

from pathlib import Path

import pytest

from checks.outputs import read_findings
from machines.lab import Lab
from machines.waiting import within
from probe.probe import assert_kept
from snapshots import Scene, Snapshots

# A file below DIR, and the finding while it is away.
LOSSES = {
    "hsms/*/root.json": "key-file-missing",
    "hsms/*/identity-key.sealed": "key-file-missing",
    "hsms/*/cluster-key.sealed": "key-file-missing",
    "hsms/*/cluster.sealed": "key-file-missing",
    "hsms/*/cluster-tls-key.sealed": "key-file-missing",
    "hsms/*/hsm.crt": "key-file-missing",
    "kms/root.key": "key-file-missing",
    "kms/identity.sealed": "key-file-missing",
    "endpoint/server.key": "key-file-missing",
    "clusters/*/machine/machine.key": "machine-key-damaged",
    "endpoint/endpoint.json": "endpoint-failing",
}


def test_lost_files_are_named(scene: Scene) -> None:
    b, c = scene.lab["b"], scene.lab["c"]
    scene.lab.wait_until_healthy()
    for pattern, code in LOSSES.items():
        file = c.file(pattern)
        away = file.rename(file.with_suffix(".away"))
        codes = [one["code"] for one in read_findings(c)]
        assert code in codes and "member-silent" not in codes, f"{pattern}: {codes}"
        away.rename(file)

    for name in ("endpoint/server.crt", "endpoint/server.key"):
        c.file(name).write_bytes(b.file(name).read_bytes())
    assert within(20, lambda: "[certificate-lacks-address]" in c.attempt("strongroom status").text)

    c.file("strongroom.json").unlink()
    for command in ("status", "doctor", "ready", "quickstart"):
        refused = c.attempt(f"strongroom {command}")
        assert refused.code != 0 and "strongroom.json is missing" in refused.text, refused.text


def is_log_or_database(file: Path) -> bool:
    """Other checks damage these."""
    return file.suffix in (".log", ".pid", ".lock") or any(part in ("audit", "trail", "member", "bin", "lock") for part in file.parts)


@pytest.mark.parametrize("harm", ["deleted", "overwritten"])
def test_machine_restarts_without_each_file_that_no_finding_misses(scene: Scene, harm: str) -> None:
    lab, c = scene.lab, scene.lab["c"]
    lab.wait_until_healthy()
    for file in sorted(c.files("**/*")):
        if not file.is_file() or is_log_or_database(file.relative_to(c.disk)):
            continue
        content, away = file.read_bytes(), c.disk / "away"
        if harm == "deleted":
            file.rename(away)
        else:
            file.write_bytes(bytes(len(content)))

        status = c.attempt("strongroom status")
        assert "Unhandled exception" not in status.text, f"{file}: {status.text}"
        print(status.code, file)
        if status.code == 0 and file.name not in status.text:
            continue
        if harm == "deleted":
            away.rename(file)
        else:
            file.write_bytes(content)

        # A part that has met the damage may have stopped itself.
        if not within(10, lambda: c.succeeds("strongroom status")):
            lab.restart("c")
            lab.wait_until_healthy()

    lab.restart("c")
    lab.wait_until_healthy()
    assert_kept(lab, scene.promises, starting=15)


def test_firewalls_are_named(scene: Scene) -> None:
    a, c = scene.lab["a"], scene.lab["c"]
    scene.lab.wait_until_healthy()
    c.drop("iif eth0 tcp dport { 2226, 8200 }")
    c.wait_until_shows("strongroom status", "port 2226 and 8200, but a and b can't connect")

    c.drop(f"ip saddr {a.address}")
    for machine in (a, c):
        assert "machine delete" not in machine.wait_until_refuses("strongroom status", "link-cut")


def test_firewall_that_admits_only_clients_is_no_finding(scene: Scene) -> None:
    lab = scene.lab
    for name in lab.members:
        lab[name].drop(f"iif eth0 ip saddr != {lab.client.address} tcp dport {{ 2226, 5696, 8200, 9224 }}")

    assert not within(45, lambda: "port-closed" in lab["c"].attempt("sleep 2; strongroom status").text)


def test_only_machine_loses_folders(lab: Lab, snapshots: Snapshots) -> None:
    snapshots.start(lab, snapshots.single)
    a = lab["a"]
    a.run("strongroom store move", lab.shares)

    a.run("rm -r strongroom/client")
    lab.restart("a")
    lab.wait_until_healthy()

    a.run("rm -r strongroom/clusters/*/machine/data-*/member/wal")
    a.assert_refuses("strongroom status", "has lost etcd's log")
    a.run("strongroom backup create")
