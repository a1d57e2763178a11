"""The options of `init`, and of the commands that need a cluster with a quorum and a list of machines."""

import json
import os
import pty
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

import certificates
from folders import PROGRAMS, TIMEOUT, Folder, find, run, temporary_folder

ADDRESS = "127.0.0.11"
BALANCER = "kms.example.test"
CONFIRMATION = "Set up the cluster?"
SECRET = "correct-horse-battery"


def write_answers(folder: Path) -> Path:
    """Leaves one answer out, because `init` asks for a confirmation only after another question."""
    answers = {
        "organisation": "Example",
        "ceremony": "roots",
        "ceremony_passphrase_file": "secret",
        "ca": "ca",
        "mode": "NON_FIPS",
        "root_of_trust": "file",
        "hsms": [ADDRESS],
        "admins": ["admin", "alice", "bob"],
        "admin_keys": "admins",
        "password_files": {"admin": "secret", "alice": "secret", "bob": "secret"},
        "applications": [],
        "kms": ADDRESS,
        "wrap_with_trusted": False,
        "approve_rights": False,
        "named_approvals": False,
    }
    (folder / "secret").write_text(SECRET)
    (folder / "answers.json").write_text(json.dumps(answers))
    return folder / "answers.json"


def type_answers(folder: Folder, *options: object) -> str:
    """Runs `init` on a terminal, answers the missing question, and declines to confirm. Returns the output."""
    terminal, device = pty.openpty()
    command = [str(word) for word in ("timeout", "--foreground", TIMEOUT, PROGRAMS / "strongroom", "init", *options)]
    env = {**folder.env, "TERM": "xterm"}
    open_questions = {"for the backups": "none", CONFIRMATION: "n"}
    output = ""
    with subprocess.Popen(command, env=env, stdin=device, stdout=device, stderr=device):
        os.close(device)
        with open(terminal, "r+b", buffering=0) as screen:
            try:
                while part := screen.read(4096):
                    output += part.decode(errors="replace")
                    for question in [question for question in open_questions if question in output]:
                        screen.write(f"{open_questions.pop(question)}\r".encode())
            except OSError:
                pass  # Linux reports the end of a terminal as an error.
    return output


@pytest.fixture(scope="module")
def production() -> Iterator[Folder]:
    """Its CAs, keys and secret are beside it, and so is the output of `init`."""
    with temporary_folder() as folder:
        vault = folder.path.parent
        folder.run("ceremony create --no-passphrase --out", vault / "roots")
        (vault / "admins").mkdir()
        for admin in ("admin", "alice", "bob"):
            certificates.create_key(vault / f"admins/{admin}.key")
        options = "--store", "etcd", "--machine", "a", "--host-name", BALANCER, "--yes"
        (vault / "output").write_text(type_answers(folder, "--answers", write_answers(vault), *options))
        yield folder


def test_yes_leaves_out_the_confirmation(production: Folder, empty: Folder, tmp_path: Path) -> None:
    assert "Nothing was set up" in type_answers(empty, "--answers", write_answers(tmp_path))
    assert not Path("roots").exists()

    assert CONFIRMATION not in production.path.with_name("output").read_text()
    assert production.hsms


def test_endpoint_is_certified_for_the_given_host_name(production: Folder) -> None:
    authority = production.path / "client/endpoint-ca.crt"
    connect = f"openssl s_client -connect {ADDRESS}:2226 -CAfile {authority} -verify_return_error -verify_hostname"

    run(*connect.split(), BALANCER)
    assert "hostname mismatch" in run(*connect.split(), "other.example.test", code=1)


def test_haproxy_listens_on_the_given_address(production: Folder) -> None:
    assert find(r"bind (.*)", production.run("config haproxy")) == ":2226"
    assert find(r"bind (.*)", production.run("config haproxy --bind 127.0.0.99")) == "127.0.0.99:2226"


def test_approver_signs_the_clusters_certificate_with_the_given_ca(production: Folder) -> None:
    vault = production.path.parent
    code = find(r"\(code ([0-9-]+)", production.run("certificate renew --no-wait", code=1))
    approve = f"approve --request {code} --key"
    roots = "--ceremony", vault / "roots", "--ceremony-passphrase-file", vault / "secret"
    production.run("cluster certificate export --out before")

    assert "also needs your CA" in production.run(approve, vault / "admins/alice.key", *roots, code=1)
    production.run(approve, vault / "admins/alice.key", *roots, "--ca-folder", vault / "ca")
    production.run(approve, vault / "admins/bob.key")
    production.run("certificate renew --no-wait")

    production.run("cluster certificate export --out after")
    before, after = (next(Path(name).glob("*CustomerHsm*")) for name in ("before", "after"))
    assert before.read_text() != after.read_text()
    run("openssl", "verify", "-CAfile", vault / "ca/customerCA.crt", after)
