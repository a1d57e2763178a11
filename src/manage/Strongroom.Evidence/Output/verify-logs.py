#!/usr/bin/env python3
"""Compares evidence.json with the signed audit logs and trails in this folder, offline. Needs only Python 3 and the openssl command.

    python3 verify-logs.py [ROOT-CERTIFICATE]

ROOT-CERTIFICATE is your own copy of the ceremony's owner-root.crt. Without it, the copy in the folder is used.
The format of the logs is described in Strongroom's docs/reference/audit-format.md.
"""
import base64
import datetime
import gzip
import hashlib
import json
import struct
import subprocess
import sys
import tempfile
import zlib
from pathlib import Path

OPENING, SUBJECT, EVENT, HEAD, RECOVERY, MARK = 1, 2, 3, 4, 6, 8
SESSION_BIT = 1 << 62
ROLES = {1: "admin", 2: "crypto-user", 3: "appliance-user", 4: "unactivated-admin", 5: "kms-server", 6: "auditor"}

# evidence.json must name every successful event of these operations in the period, except for creations of session keys.
CREATIONS = {32: "CreateObject", 39: "GenerateKey", 40: "GenerateKeyPair", 42: "UnwrapKey", 43: "DeriveKey", 44: "EncapsulateKey", 45: "DecapsulateKey"}
REQUIRED = {
    **CREATIONS, 16: "CreateUser", 17: "DeleteUser", 18: "ChangePassword", 19: "Activate", 23: "SetQuorum", 27: "ChangeMfa", 33: "CopyObject",
    20: "LockUser", 22: "RegisterApprovalKey", 37: "ShareKey", 38: "UnshareKey", 48: "GiveKey", 161: "ApproveRequest", 163: "ApproveWithPassword",
    36: "DestroyObject", 41: "WrapKey", 46: "ReadSecretValue", 81: "BackupEnd", 83: "RestoreEnd", 104: "AcceptStore", 105: "ChangeSetting",
    110: "AdmitHsm", 111: "WithdrawHsm", 120: "SendReplica", 121: "ReceiveReplica", 131: "MakeKeyToken", 136: "FinishKeyImport",
    137: "ScheduleKeyEnd", 143: "SendKeyTokens", 144: "ReceiveKeyTokens",
}
NAMES = {**REQUIRED, 1: "Login"}


def fail(text):
    sys.exit("NOT VERIFIED: " + text)


def openssl(*arguments):
    return subprocess.run(["openssl", *map(str, arguments)], capture_output=True, check=False).returncode == 0


class Fields:
    """Reads the fields of a record one after the other."""

    def __init__(self, record):
        self.record, self.at = record, 3

    def take(self, layout):
        values = struct.unpack_from("<" + layout, self.record, self.at)
        self.at += struct.calcsize("<" + layout)
        return values

    def text(self):
        return self.take(f"{self.take('B')[0]}s")[0].decode(errors="replace")


def records(log):
    """Yields each record of a log with its tag."""
    for path in sorted(log.glob("segment-*")):
        data = gzip.decompress(path.read_bytes()) if path.suffix == ".gz" else path.read_bytes()
        at = len(b"SRAUDIT1")
        while length := int.from_bytes(data[at:at + 2], "little"):
            yield data[at:at + length]
            at += length


def decode(record, subjects):
    """Returns the operation's number, whether it succeeded, the key that it may have created, and its fields as evidence.json has them."""
    fields = Fields(record)
    sequence, time, operation, subject, result, _, flags = fields.take("QqHIIQB")
    fields.take("I" if flags & 1 else "")
    key = fields.take("Q")[0] if flags & 2 else 0
    second = fields.take("Q")[0] if flags & 4 else 0
    fields.take("32s" if flags & 8 else "")
    target_role, target = (fields.take("B")[0], fields.text()) if flags & 16 else (0, "")
    role, user, address = subjects[subject]
    moment = datetime.datetime(1970, 1, 1) + datetime.timedelta(microseconds=time)
    return operation, result == 0, second if operation == 44 else key, {
        "sequence": sequence, "time": moment.strftime("%Y-%m-%dT%H:%M:%S.%fZ"), "user": user, "role": ROLES.get(role, ""), "address": address,
        "keyReference": f"0x{key:016x}" if key else "", "secondKeyReference": f"0x{second:016x}" if second else "",
        "targetUser": target, "targetRole": ROLES.get(target_role, ""), "detail": fields.text() if flags & 32 else "",
    }


def check_event(hsm, record, subjects, is_restore_test):
    """Returns the entry's name if evidence.json has it, and otherwise None."""
    sequence, _, operation = struct.unpack_from("<QqH", record, 3)
    name = f"{hsm}:{sequence}"
    claimed = evidence["entries"].get(name)
    if claimed is None and (operation not in NAMES or is_restore_test):
        return None
    operation, succeeded, key, logged = decode(record, subjects)
    if name not in cited and not is_restore_test and (evidence["since"] or "") <= logged["time"] < evidence["until"]:
        is_required = succeeded and operation in REQUIRED and not (operation in CREATIONS and key & SESSION_BIT)
        if is_required or (operation == 1 and not succeeded):
            left_out.append(f"{name} ({NAMES[operation]} at {logged['time']})")
    if claimed is None:
        return None
    same_operation = claimed["operation"] == NAMES[operation] if operation in NAMES else claimed["operation"] not in NAMES.values()
    if not same_operation or succeeded != (claimed["result"] == "CKR_OK") or any(claimed.get(field, "") != value for field, value in logged.items()):
        fail(f"entry {name} in evidence.json differs from the log")
    return name


def extract_certified_key(certificate, hsm, work):
    """Writes the certificate's key to hsm.pub, after it has checked that the root has certified the key for this HSM."""
    if not openssl("verify", "-no_check_time", "-no-CApath", "-no-CAstore", "-CAfile", root, certificate):
        fail(f"the root has not certified {hsm}")
    openssl("x509", "-in", certificate, "-noout", "-subject", "-nameopt", "sep_multiline", "-out", work / "subject")
    if f"CN=HSM:{hsm}" not in map(str.strip, (work / "subject").read_text().splitlines()):
        fail(f"the certificate of {hsm} names another HSM")
    openssl("x509", "-in", certificate, "-noout", "-pubkey", "-out", work / "hsm.pub")


def check_signature(log, head, work):
    (work / "head").write_bytes(head[0])
    (work / "head.sig").write_bytes(head[1])
    if not openssl("dgst", "-sha384", "-verify", work / "hsm.pub", "-signature", work / "head.sig", work / "head"):
        fail(f"{log.name} has not signed its log in this form")


def check_log(log, work):
    """Returns the names of the signed entries that evidence.json has. The last head signs the hash chain over all records before it."""
    extract_certified_key(log / "hsm.crt", log.name, work)
    chain, head, mark, found, signed, last = None, None, None, [], [], 0
    signed_left_out = len(left_out)
    for record in records(log):
        kind, fields = record[2], Fields(record)
        if kind == OPENING:
            _, _, reboot, first, _, before, _, _ = fields.take("IIIQq32s32s16s")
            if (fields.text(), fields.text()) != (evidence["cluster"], log.name):
                fail(f"the folder of {log.name} contains another log")
            if chain is None and first > 1:
                print(f"Note: the log of {log.name} begins with entry {first}.")
            if chain not in (None, before):
                if f"the copy of {log.name} has a gap before event {first}:" not in json.dumps(evidence["sections"]):
                    fail(f"a part of the log of {log.name} is missing after entry {last}")
                print(f"Note: the log of {log.name} has a gap before entry {first}.")
                if head:  # Later heads do not cover the records before a gap.
                    check_signature(log, head, work)
                found, mark = [], None
                del left_out[signed_left_out:]
            chain, subjects = before, {}
        if chain is None:
            fail(f"the log of {log.name} does not begin with an opening record")
        if kind == MARK:
            mark = (chain, len(found), len(left_out))
        chain = hashlib.sha256(chain + record[:-16]).digest()
        if chain[:16] != record[-16:]:
            fail(f"the log of {log.name} was changed after entry {last}")
        if kind == SUBJECT:
            number, role, _ = fields.take("IB32s")
            subjects[number] = (role, fields.text(), fields.text())
        elif kind == EVENT:
            last = fields.take("Q")[0]
            if name := check_event(log.name, record, subjects, log.parent.name == "restore-tests"):
                found.append(name)
        elif kind == RECOVERY:
            recovered, known = fields.take("QQ")
            if known > recovered:
                print(f"Note: {log.name} has lost entries {recovered + 1} to {known} in a crash.")
        elif kind == HEAD and mark:
            sequence, time, _, length = fields.take("Qq32sH")
            text = f"strongroom audit head v1\0{evidence['cluster']}\0{log.name}\0".encode()
            head = (text + struct.pack(">IQq", reboot, sequence, time) + mark[0], fields.take(f"{length}s")[0], sequence, time)
            signed += found[:mark[1]]
            signed_left_out = mark[2]
            found, mark = found[mark[1]:], None
    if head is None:
        fail(f"the log of {log.name} is not signed")
    check_signature(log, head, work)
    moment = datetime.datetime(1970, 1, 1) + datetime.timedelta(microseconds=head[3])
    print(f"The log of {log.name} is signed up to entry {head[2]}, at {moment:%Y-%m-%dT%H:%M:%SZ}.")
    return signed


def signed_changes(marks, work):
    """Returns the value of the chain of changes in a part's mark, after it has checked the HSM's signature of that mark."""
    line, signature = marks.read_bytes().splitlines()
    mark, signature = json.loads(line), json.loads(signature)
    head, signer = signature["head"], marks.parent / (signature["by"] + ".crt")
    extract_certified_key(signer, signer.stem, work)
    chain = hashlib.sha256(bytes.fromhex(signature["previous"]) + hashlib.sha256(line).digest()).digest()
    text = f"strongroom audit head v1\0{head['cluster']}\0{mark['log']}\0".encode()
    check_signature(signer.with_suffix(""), (text + struct.pack(">IQq", head["reboot"], head["sequence"], head["time"]) + chain, base64.b64decode(head["signature"])), work)
    if mark["part"] != marks.stem:
        fail(f"{marks.name} is the mark of another part")
    return mark["changes"]


def changes_in(part, work):
    """Yields each change in a part of a trail, and whether an HSM has signed it. A line follows the value of the hash chain before it."""
    marks = part.with_name(part.name.replace(".changes.gz", ".marks"))
    last, changes = signed_changes(marks, work) if marks.exists() else "", ""
    is_signed = last != ""
    with gzip.open(part) as lines:
        for before in lines:
            line = next(lines, b"")
            call = json.loads(line)
            if hashlib.sha256(bytes.fromhex(json.loads(before)["continues"]) + line[:line.rindex(b',"chain":"')]).hexdigest() != call["chain"]:
                fail(f"a line of the trail {part.name} was changed")
            yield call, is_signed
            changes = hashlib.sha256((changes + call["chain"]).encode()).hexdigest()
            is_signed = is_signed and changes != last
    if is_signed:
        fail(f"the changes in the trail {part.name} are not those that were signed")


def check_trails(work):
    """Compares the statements about calls with the trails. Refused calls change nothing, and are not in the folder."""
    stated = {statement["facts"]["chain"]: statement["facts"] for statement in evidence["sections"]["kms_calls"] if "chain" in statement["facts"]}
    # A call of the last minute may have reached the trail after the statements were made.
    settled = datetime.datetime.strptime(evidence["collected"][:19], "%Y-%m-%dT%H:%M:%S") - datetime.timedelta(minutes=1)
    until, found, unsigned = min(evidence["until"][:19], settled.isoformat()), set(), set()
    for part in sorted(folder.glob("trails/*/*.changes.gz")):
        for call, is_signed in changes_in(part, work):
            if stated.get(call["chain"], call) != call:
                fail(f"the call {call['eventID']} in evidence.json differs from the trail")
            if call["chain"] in stated:
                (found if is_signed else unsigned).add(call["chain"])
            elif (evidence["since"] or "")[:19] < call["eventTime"][:19] < until and call["readOnly"] is False and call["eventName"] != "KmipGet":
                left_out.append(f"{call['eventName']} at {call['eventTime']} in the trail")
    if missing := [call["eventID"] for chain, call in stated.items() if chain not in found | unsigned and "errorCode" not in call]:
        fail("no trail has these calls: " + ", ".join(missing[:10]))
    if stated:
        print(f"HSMs have signed {len(found)} of the listed calls. {len(unsigned - found)} were too new for that.")


folder = Path(__file__).parent
root = Path(sys.argv[1]) if len(sys.argv) > 1 else folder / "owner-root.crt"
if not root.is_file():
    fail("give the ceremony's owner-root.crt as the argument")
try:
    evidence = json.loads((folder / "evidence.json").read_text(encoding="utf-8"))
    cited = {name for section in evidence["sections"].values() for statement in section for name in statement["entries"]}
    left_out, proven = [], set()
    with tempfile.TemporaryDirectory() as temporary:
        for one in sorted([*folder.glob("logs/hsm-*"), *folder.glob("restore-tests/hsm-*")]):
            proven.update(check_log(one, Path(temporary)))
        check_trails(Path(temporary))
except (OSError, EOFError, ValueError, LookupError, TypeError, struct.error, zlib.error) as error:
    fail(f"a file is damaged: {error!r}")
if unproven := (cited | set(evidence["entries"])) - proven:
    fail("no signed log has these entries: " + ", ".join(sorted(unproven)[:10]))
if left_out:
    fail("no statement names these entries: " + ", ".join(left_out[:10]))
print(f"Verified: all {len(proven)} named entries are signed, and no required entry of these logs was left out.")
for gap in evidence["gaps"]:
    print("Incomplete:", gap)
sys.exit(2 if evidence["gaps"] else 0)
