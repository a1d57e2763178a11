"""After each of an operator's repairs and changes, the same name gives the same bytes."""
import contextlib
import json
import os
import shutil
import sqlite3
import subprocess

import pytest
from kmip.core.enums import ResultReason

from client import name, refused
from deployment import Deployment, eventually


@pytest.fixture(scope="module")
def own(deployment):
    own = Deployment(deployment.programs, deployment.work / "own", deployment.work)
    try:
        own.run("quickstart")
        own.serve()
        yield own
    finally:
        own.run("stop")


def test_damaged_or_destroyed_key_returns_with_its_name(own):
    client, secret, rescue = own.client("repaired"), os.urandom(32), Deployment(own.programs, own.work / "rescue", own.work)
    admin = ["--as", "admin", "--as-password-file", own.folder / "customer/admin.password"]
    key = client.register(secret, name("master"))
    assert json.loads(own.run("kmip client list --json"))[0]["last_used"]
    own.run("backup create --out", own.work / "own.backup")
    own.run("stop")
    with contextlib.closing(sqlite3.connect(own.folder / "kms/records/kms.db")) as records, records:
        ((path, value),) = records.execute("select path, value from records where cast(path as text) like ?", [f"%{key}"])
        records.execute("update records set value = ? where path = ?", [value[:-1] + bytes([value[-1] ^ 1]), path])
    subprocess.run([own.programs / "strongroom", "up", "--dir", own.folder], capture_output=True, timeout=300)
    eventually((own.folder / "kms/records/damaged").read_text)
    own.run("kms record set-aside", *admin)
    eventually(lambda: client.register(secret))
    with refused(ResultReason.GENERAL_FAILURE):
        client.locate(name("master"))

    own.run("kms record set-aside --give-up", f"kmip-objects/{key}", *admin)
    rival = client.register(secret[::-1], name("master"))
    try:
        rescue.run("restore --drill --backup", own.work / "own.backup", "--ceremony", own.folder / "ceremony", "--root-key", *own.folder.glob("hsms/*/root.key"))
    finally:
        rescue.run("stop")
    restore = ["kms", "record", "restore", "--from-dir", rescue.folder, "--kmip-object", key, *admin]

    def run_restore():
        return subprocess.run([own.programs / "strongroom", *restore, "--dir", own.folder], env=own.env, capture_output=True, text=True, timeout=300)

    assert rival in run_restore().stderr
    own.run("kmip object delete --force", rival)
    assert (run_restore().returncode, run_restore().returncode) == (0, 0)
    assert key in own.run("kmip object restore", rival, status=1)
    own.run("kmip object rename", rival, "mistake")
    own.run("kmip object restore", rival)
    assert "Compromised" in own.run("kmip object revoke --compromised", rival)

    kms_key = own.kms.create_key()["KeyMetadata"]["KeyId"]
    own.run("kmip scope set repaired --kms-key", kms_key)
    assert json.loads(own.run("kmip scope list --json"))[0]["kms_keys"] == [kms_key]
    assert [client.get(*client.locate(name(one))) for one in ("master", "mistake")] == [secret, secret[::-1]]


def test_clients_connect_with_rsa_and_with_the_customers_certificate(own, tmp_path):
    def openssl(words):
        return subprocess.run(["openssl", *words.split()], cwd=tmp_path, stdin=subprocess.DEVNULL, check=True, capture_output=True, text=True).stdout

    def connect(options):
        return openssl(f"s_client -connect {client.host}:{client.port} -verify_return_error -cert {client.folder}/client.pem -CAfile {client.folder}/ca.crt {options}")

    def install(address, key, authority, status):
        openssl(f"req -x509 -key key -CA root -CAkey root.key -subj /CN=kms.example -addext subjectAltName=IP:{address} -out crt")
        return own.run("endpoint certificate install --certificate", tmp_path / "crt", "--certificate-key", tmp_path / key, "--ca", tmp_path / authority, status=status)

    client = own.client("appliance")
    assert "ECDHE-RSA" in connect("-tls1_2 -cipher aRSA")
    assert all("Peer signature type: ECDSA" in connect(version) for version in ("-tls1_2", "-tls1_3"))
    openssl("req -x509 -newkey rsa:2048 -nodes -subj /CN=root -keyout root.key -out root")
    openssl("genrsa -out key 2048")
    assert "lacks the alternative name" in install("127.0.0.1", "key", "root", 1)
    assert "can't be used" in install(client.host, "root.key", "root", 1)
    assert "not valid under the CA" in install(client.host, "key", client.folder / "ca.crt", 1)
    install(client.host, "key", "root", 0)
    shutil.copy(tmp_path / "root", client.folder / "ca.crt")
    assert "kms.example" in connect("-tls1_2 -cipher aRSA")
    assert own.client("later").locate() == []
    assert "--built-in" in own.run("endpoint certificate renew", status=1)
    own.run("endpoint certificate renew --built-in")
    shutil.copy(own.folder / "client/endpoint-ca.crt", client.folder / "ca.crt")
    assert "ECDHE-RSA" in connect("-tls1_2 -cipher aRSA")
    own.run("kmip disable")
    assert "does not serve KMIP" in own.run("kmip client renew appliance --out", tmp_path / "new", status=1)
