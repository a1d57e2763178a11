"""Crashes, backups and an operator's commands, as a KMIP client sees them."""
import contextlib
import os
import resource
import signal
import ssl
from pathlib import Path

import pytest
from kmip.core.enums import Operation, ResultReason, RevocationReasonCode, State

from client import aes, attribute, name, refused
from deployment import eventually
from ttlv import fields


def family(pid):
    """Returns a process and its descendants, parents first."""
    children = []
    for file in Path("/proc").glob("[0-9]*/status"):
        with contextlib.suppress(OSError):
            children += [int(file.parent.name)] if f"\nPPid:\t{pid}\n" in file.read_text() else []
    return [pid, *(member for child in children for member in family(child))]


def test_registered_key_survives_a_kill_of_all_processes(deployment, client):
    secret, processes = os.urandom(32), family(int((deployment.folder / "supervisor.pid").read_text()))
    assert len(processes) >= 3, "expected the supervisor, an HSM and the servers"
    with client.connected() as connected:
        key = connected.register(secret, name("killed"))
        for pid in reversed(processes):
            os.kill(pid, signal.SIGSTOP)  # so that no process can end cleanly when its parent dies
        for pid in reversed(processes):
            os.kill(pid, signal.SIGKILL)
    deployment.run("up")
    assert eventually(lambda: client.get(key)) == secret
    assert client.locate(name("killed")) == [key]


def test_operator_undoes_destroy(deployment, client):
    secret = os.urandom(32)
    key = client.register(secret, name("undone"))
    client.on(key, Operation.ACTIVATE)
    client.on(key, Operation.REVOKE, revocation_reason=fields(revocation_reason_code=RevocationReasonCode.SUPERSEDED))
    client.on(key, Operation.DESTROY)
    with refused(ResultReason.ITEM_NOT_FOUND):
        client.get(key)
    deployment.run("kmip object restore --activate", key)
    assert client.locate(name("undone") + attribute("State", State.ACTIVE)) == [key]
    assert client.get(key) == secret


def test_disabled_kms_key_stops_an_open_connection(deployment, client):
    kms_key = deployment.kms.describe_key(KeyId="alias/kmip")["KeyMetadata"]["KeyId"]
    with client.connected() as client:
        key = client.create(aes())
        secret = client.get(key)
        deployment.kms.disable_key(KeyId=kms_key)
        try:
            for action in (lambda: client.get(key), lambda: client.create(aes()), lambda: client.register(secret)):
                with refused(ResultReason.PERMISSION_DENIED):
                    action()
        finally:
            deployment.kms.enable_key(KeyId=kms_key)
        assert client.get(key) == secret
        with refused(ResultReason.ITEM_NOT_FOUND):
            client.get(kms_key)


def test_revoked_node_is_refused_and_the_other_node_keeps_the_key(deployment, client):
    node, secret = deployment.client("node", scope=client.folder.name), os.urandom(32)
    with node.connected() as connected:
        key = connected.register(secret)
        deployment.run("kmip client revoke node")
        with refused(ResultReason.AUTHENTICATION_NOT_SUCCESSFUL):
            connected.get(key)
    for tls in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3):
        with pytest.raises(ssl.SSLError):
            node.but(tls=tls).get(key)
    assert client.get(key) == secret


def test_restored_backup_has_clients_and_objects(deployment, client):
    secret, first, work = os.urandom(32), deployment.folder, deployment.work
    kept, destroyed = client.register(secret, name("kept")), client.register(secret[::-1])
    client.on(destroyed, Operation.DESTROY)
    deployment.run("backup create --out", work / "backup")
    deployment.run("stop")
    deployment.folder = work / "second"  # the remaining tests use the restored deployment
    deployment.run("restore --backup", work / "backup", "--ceremony", first / "ceremony", "--root-key", *first.glob("hsms/*/root.key"))
    deployment.run("store accept --as admin --as-password-file", first / "customer/admin.password")
    assert eventually(lambda: client.get(kept)) == secret
    assert client.locate(name("kept")) == [kept]
    with refused(ResultReason.ITEM_NOT_FOUND):
        client.get(destroyed)
    deployment.run("kmip object restore", destroyed)
    assert client.get(destroyed) == secret[::-1]


def test_new_connection_replaces_the_oldest_idle_one_of_its_address(client):
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    with contextlib.ExitStack() as stack:
        pool = []
        for _ in range(1024 + 10):
            pool.append(stack.enter_context(client.connected()))
            assert pool[-1].locate(name("absent")) == []
        assert pool[0].stream.read(1) == b""
        assert pool[20].locate(name("absent")) == []
