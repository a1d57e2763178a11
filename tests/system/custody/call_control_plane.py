"""call_control_plane.py SOCKET CLUSTER SECRET-FILE…: sends each request that the servers can send. Prints each answer that has a secret or a private key."""
import json
import pathlib
import re
import socket
import sys

TABLE = pathlib.Path(__file__).parents[3] / "src/manage/Strongroom.Deployment/Servers/ControlPlane/ControlRequests.Table.cs"
path, cluster, *files = sys.argv[1:]
secrets = ["PRIVATE KEY", *(pathlib.Path(file).read_text().strip() for file in files)]
caller = {"AccountId": "000000000001", "Arn": "", "UserId": ""}
origin = {"Address": "", "IsSecure": True, "Region": "xx-central-1"}
INPUTS = {
    "string": cluster,
    "long": 0,
    "DateTimeOffset": "2020-01-01T00:00:00Z",
    "ForwardedCall": {"Operation": "DescribeClusters", "Input": {}, "Caller": caller, "Origin": origin, "RequestId": ""},
    "AuditCopyRange": {},
    "SignedQuestion": {},
    "LimitUse": {},
    "TrailMark": {},
}

requests = re.findall(r"ControlRequest<(\w+), .*> (\w+) \{", TABLE.read_text())
assert len(requests) == TABLE.read_text().count("nameof(")
for kind, name in requests:
    with socket.socket(socket.AF_UNIX) as control:
        control.settimeout(60)
        control.connect(path)
        control.sendall(f"{name} {json.dumps(INPUTS[kind])}\n".encode())
        answer = control.makefile().read()
    if not answer or "no such request" in answer or any(secret in answer for secret in secrets):
        print(f"{name}: {answer}")
