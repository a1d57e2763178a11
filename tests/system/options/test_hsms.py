"""The options that create, unseal, certify and destroy single HSMs."""

from collections.abc import Iterator

import pytest

from folders import Folder, temporary_folder
from machines.waiting import wait_for


@pytest.fixture(scope="module")
def pair() -> Iterator[Folder]:
    """Its second HSM needs both shares in the folder `shares` beside it."""
    with temporary_folder() as folder:
        shares = folder.path.with_name("shares")
        folder.run("quickstart")
        folder.run("shares create --holders ana,ben --threshold 2 --out", shares)
        create = "hsm create --zone c --root-of-trust shares --share-set"
        folder.run(create, shares, *folder.admin, stdin=share_of("ana", folder) + share_of("ben", folder))
        yield folder


def share_of(holder: str, pair: Folder) -> str:
    return next(pair.path.with_name("shares").glob(f"*{holder}*")).read_text()


def test_first_hsm_is_in_the_given_zone_and_logs_why_it_is_zeroized(site: Folder, empty: Folder) -> None:
    hsm = empty.json("cluster create --zone c --ceremony", site.path / "ceremony")["hsm"]
    assert [row["zone"] for row in empty.json("hsm list")] == ["c"]

    empty.run("hsm zeroize --yes", hsm, "--reason", "the case was opened")
    wait_for("the reason", lambda: "the case was opened" in empty.run("logs --hsm", hsm))


def test_second_hsm_is_in_the_given_zone(pair: Folder) -> None:
    assert sorted(hsm["zone"] for hsm in pair.json("hsm list")) == ["a", "c"]


def test_renewal_changes_only_the_given_hsm(pair: Folder) -> None:
    def read_certificates(hsm: str) -> list[bytes]:
        return [file.read_bytes() for file in sorted(pair.path.glob(f"hsms/{hsm}/*.crt"))]

    first, second = (hsm["hsm"] for hsm in pair.hsms)
    before = {hsm: read_certificates(hsm) for hsm in (first, second)}

    pair.run("hsm certificate renew --hsm", second)

    assert [hsm for hsm in before if read_certificates(hsm) != before[hsm]] == [second]


def test_sealed_hsm_fails_unseal_and_the_strict_form_of_ready(pair: Folder) -> None:
    pair.run("stop")
    pair.run("up", code=None)
    wait_for("one sealed HSM", lambda: sorted(hsm["state"] for hsm in pair.status()["hsms"]) == ["active", "sealed"])

    wait_for("the servers", lambda: pair.run("ready --container", code=None) == "ready\n")
    assert "sealed" in pair.run("ready", code=1)

    pair.run("unseal", stdin=share_of("ana", pair), code=2)
    assert "STILL SEALED" in pair.run("unseal --require-unsealed", stdin=share_of("ana", pair), code=2)
    pair.run("unseal --require-unsealed", stdin=share_of("ben", pair))


def test_cluster_key_gets_a_schedule_instead_of_a_rotation(site: Folder) -> None:
    epoch = site.status()["hsms"][0]["epoch"]

    site.run("cluster key rotate --every 30", *site.admin)
    assert "the next rotation of the cluster key" in site.run("status", code=None)
    site.run("cluster key rotate --every never", *site.admin)

    assert "the next rotation of the cluster key" not in site.run("status", code=None)
    assert site.status()["hsms"][0]["epoch"] == epoch
