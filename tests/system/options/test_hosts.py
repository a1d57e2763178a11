"""The options for an HSM that joins through a shared etcd. Another folder stands for the other machine."""

from collections.abc import Iterator
from pathlib import Path

import pytest

import certificates
from folders import Folder, find, temporary_folder


@pytest.fixture(scope="module")
def first() -> Iterator[Folder]:
    with temporary_folder() as folder:
        folder.run("quickstart --store etcd")
        yield folder


def try_to_enroll(first: Folder, new: Folder, options: str, code: int) -> str:
    etcd = first.path / "clusters" / first.cluster / "etcd"
    members = ",".join(f"{member['address']}:2379" for member in first.status()["etcd"])
    store = f"--etcd-endpoints {members} --etcd-ca {etcd}/ca.crt --etcd-cert {etcd}/hsms.crt --etcd-key {etcd}/hsms.key"
    return new.run(f"hsm host enroll --cluster {first.cluster} {store} --out application {options}", code=code)


def enroll(first: Folder, new: Folder, options: str) -> str:
    """Returns the SHA-256 of the file `application`."""
    return find(r"--sha256 (\w+)", try_to_enroll(first, new, options, code=0))


def join(first: Folder, new: Folder, options: str) -> None:
    sha256 = enroll(first, new, options)
    output = first.run("hsm host admit --application application --out admission --sha256", sha256, *first.admin)
    new.run("hsm host join --admission admission --sha256", find(r"--sha256 (\w+)", output))


def test_ceremony_certifies_the_hsm_in_the_given_folder(first: Folder, empty: Folder) -> None:
    enroll(first, empty, "--address 127.0.0.31")
    (state,) = (empty.path / "hsms").iterdir()
    certify = f"ceremony certify --ceremony {first.path}/ceremony --hsm-dir {state}"

    assert "the HSM has its two hardware certificates" in empty.run(certify)
    assert "already had" in empty.run(certify)
    assert (state / "owner-root.crt").read_text() == (first.path / "ceremony/owner-root.crt").read_text()


def test_hsm_gets_the_fips_provider_of_its_machine_only_with_the_option(first: Folder, empty: Folder) -> None:
    empty.path.mkdir(mode=0o700, exist_ok=True)
    (empty.path / "fips.json").write_text('{"module": "/machines-own/fips.so", "config": "/machines-own/fips.cnf"}')

    assert "/machines-own/fips.so can't be read" in try_to_enroll(first, empty, "--address 127.0.0.34 --machine-fips-module", code=1)
    enroll(first, empty, "--address 127.0.0.34")


def test_hsm_joins_with_the_given_id_and_leaves_a_receipt_and_a_log(first: Folder, empty: Folder) -> None:
    hsm = "hsm-chosenbyyou"

    join(first, empty, f"--address 127.0.0.32 --hsm {hsm}")
    assert hsm in [row["hsm"] for row in first.json("hsm list")]
    assert "AWS_ENDPOINT_URL" not in empty.env

    first.cloudhsm_cli("audit export --path earlier")
    empty.run(f"hsm host leave {hsm} --out receipt")
    assert "has destroyed its keys" in first.run(f"hsm delete {hsm} --receipt receipt", *first.admin)

    # The HSM's own log has stayed in the other folder.
    first.run("evidence create --out without", *first.admin, code=None)
    first.run("evidence create --out with --logs earlier", *first.admin, code=None)
    assert [bool(list(Path(name).rglob(hsm))) for name in ("without", "with")] == [False, True]


def test_hsm_joins_with_servers_that_serve_the_same_kms(first: Folder, empty: Folder) -> None:
    key = first.create_kms_key()
    Path("password").write_text("correct-horse-battery")
    certificates.create_key("carol.key")
    first.run("admin create carol --password-file password")
    first.run("admin create carol --from-file carol.admin", *first.admin)

    join(first, empty, "--address 127.0.0.33 --with-servers")

    empty.wait_until_ready()
    assert empty.env["AWS_ENDPOINT_URL"] == "https://127.0.0.33:2226"
    assert first.aws("kms", at=empty).describe_key(KeyId=key)["KeyMetadata"]["KeyId"] == key
