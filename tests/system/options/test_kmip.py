"""The options that choose the KMS keys of KMIP scopes, and restore KMIP objects."""

import json
import os
from pathlib import Path
from typing import Any

import pytest
from kmip.core.enums import ResultReason

from client import Client, attribute, name, refused
from deployment import eventually, free_port
from folders import Folder


@pytest.fixture(scope="module", autouse=True)
def serve(site: Folder, tmp_path_factory: pytest.TempPathFactory) -> None:
    policy = tmp_path_factory.mktemp("kmip") / "policy.json"
    policy.write_text(json.dumps({"Statement": {"Effect": "Allow", "Action": "kmip:*", "Resource": "*"}}))
    site.run("kmip enable --port", free_port())
    site.run("iam user create databases")
    site.run("iam policy create kmip --user databases --policy-file", policy)


def connect(site: Folder, scope: str, *options: str) -> Any:
    made = site.json("kmip client create --user databases", scope, "--scope", scope, "--out", scope, *options)
    client = Client(made["host"], made["port"], Path(scope))
    eventually(client.locate)
    return client


def test_scopes_are_encrypted_under_the_given_keys(site: Folder) -> None:
    of_server = site.create_kms_key()
    of_client = site.create_kms_key()

    connect(site, "before").register(os.urandom(32))
    site.run("kmip enable --kms-key", of_server)
    connect(site, "after").register(os.urandom(32))
    connect(site, "own", "--kms-key", of_client).register(os.urandom(32))

    keys = {row["name"]: row["kms_keys"] for row in site.json("kmip scope list")}
    assert (keys["after"], keys["own"]) == ([of_server], [of_client])
    assert keys["before"] not in ([], [of_server], [of_client])


def test_allow_get_lets_clients_fetch_a_sensitive_key(site: Folder) -> None:
    client = connect(site, "sensitive")
    secret = os.urandom(32)
    key = client.register(secret, attribute("Sensitive", True))

    site.run("kmip object restore", key)
    with refused(ResultReason.SENSITIVE):
        client.get(key)
    site.run("kmip object restore", key, "--allow-get")
    assert client.get(key) == secret


def test_destroyed_object_returns_without_its_taken_name(site: Folder) -> None:
    client = connect(site, "destroyed")
    secret = os.urandom(32)
    key = client.register(secret, name("master"))
    site.run("kmip object delete --force", key)
    rival = client.register(os.urandom(32), name("master"))

    assert rival in site.run("kmip object restore", key, code=1)
    site.run("kmip object restore", key, "--without-taken-names")

    assert (client.get(key), client.locate(name("master"))) == (secret, [rival])


def test_object_of_a_backup_returns_without_its_taken_name(site: Folder, empty: Folder, other: Folder) -> None:
    client = connect(site, "lost")
    rival = client.register(os.urandom(32), name("master"))
    site.run("backup create --out older.backup")
    site.run("kmip object rename", rival, "former")
    key = client.register(os.urandom(32), name("master"))
    site.run("backup create --out newer.backup")
    empty.restore(site, Path("older.backup"), *site.admin)
    other.restore(site, Path("newer.backup"))
    other.stop()
    empty.wait_until_ready()
    restore = f"kms record restore --from-dir {other.path} --kmip-object {key}"

    assert rival in empty.run(restore, *site.admin, code=1)
    empty.run(restore, "--without-taken-names", *site.admin)

    names = {row["id"]: row["names"] for row in empty.json("kmip object list --scope lost")}
    assert names == {rival: ["master"], key: []}
