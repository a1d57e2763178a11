"""Talks to a machine's member of etcd, with that machine's certificate."""

import base64
import http.client
import json
import re
import ssl
from contextlib import closing
from typing import Any

from machines.machine import Machine

# These records change without a command: heads, the anchors of logs, locks, the last uses of keys, issuers' keys, the servers' versions,
# and the requests that wait for admins.
BOOKKEEPING = re.compile(
    r"/writers/|/records(/head|/audit/.*|/module/.*|/deployment-head/.*|/deployment/settings/approve-rights|/kms/(holders|renewals)/.*|/uses/.*)?$"
    r"|/records/deployment/(issuer-keys|key-uses|servers)/"
)


def encode(data: bytes) -> str:
    return base64.b64encode(data).decode()


def post(machine: Machine, path: str, **body: object) -> Any:
    folder = machine.file("clusters/*/machine")
    context = ssl.create_default_context(cafile=folder / "trusted.crt")
    context.load_cert_chain(folder / "machine.crt", folder / "machine.key")
    with closing(http.client.HTTPSConnection(machine.address, 2379, context=context, timeout=60)) as member:
        member.request("POST", f"/v3/{path}", json.dumps(body))
        answer = member.getresponse()
        text = answer.read()
    if answer.status != 200:
        raise ConnectionError(f"{path}: {text!r}")
    return json.loads(text)


def member_id(machine: Machine) -> str:
    return str(post(machine, "maintenance/status")["header"]["member_id"])


def is_leader(machine: Machine) -> bool:
    return bool(post(machine, "maintenance/status").get("leader") == member_id(machine))


def read_records(machine: Machine) -> dict[str, str]:
    """Returns the revision of each record that only a command or a client changes."""
    found = post(machine, "kv/range", key=encode(b"\0"), range_end=encode(b"\0"), keys_only=True, serializable=True)
    revisions = {base64.b64decode(record["key"]).decode(): record["mod_revision"] for record in found.get("kvs", [])}
    return {name: revision for name, revision in revisions.items() if not BOOKKEEPING.search(name)}
