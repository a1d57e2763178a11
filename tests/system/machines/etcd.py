"""Brings an etcd into states that take months in real use. Run it in a machine's folder with its certificates.

etcd.py ADDRESS fill MIB   writes and deletes this much, so that the databases are mostly unused space
etcd.py ADDRESS alarm      raises the alarm of the quota
"""
import base64
import http.client
import json
import ssl
import sys
import time
from typing import Any

context = ssl.create_default_context(cafile="trusted.crt")
context.load_cert_chain("machine.crt", "machine.key")
etcd = http.client.HTTPSConnection(sys.argv[1], 2379, context=context, timeout=60)
KEY = base64.b64encode(b"filler").decode()


def post(path: str, **body: object) -> Any:
    etcd.request("POST", f"/v3/{path}", json.dumps(body))
    answer = etcd.getresponse()
    text = answer.read()
    return json.loads(text) if answer.status == 200 else sys.exit(f"{path}: {text!r}")


match sys.argv[2:]:
    case ["fill", size]:
        for _ in range(int(size)):
            post("kv/put", key=KEY, value=base64.b64encode(bytes(1 << 20)).decode())
        post("kv/compaction", revision=post("kv/deleterange", key=KEY)["header"]["revision"], physical=True)
        for _ in range(3):  # etcd frees the pages only in later transactions
            time.sleep(0.5)
            post("kv/put", key=KEY)
        post("kv/deleterange", key=KEY)
    case ["alarm"]:
        post("maintenance/alarm", action="ACTIVATE", alarm="NOSPACE", memberID=post("maintenance/status")["header"]["member_id"])
    case _:
        sys.exit(__doc__)
