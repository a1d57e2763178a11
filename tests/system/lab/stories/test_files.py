"""A running machine loses files. No output may take that for a part that was never set up."""

from checks.outputs import read_findings
from machines.waiting import within
from snapshots import Scene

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
