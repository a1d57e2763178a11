"""Runs operations.txt in the deployment of every-command.sh, and prints each unexpected result.

These APIs know a person only by IAM credentials. An operator or an attacker in the servers can have those of a user who may do everything.
A KMS administrator has kms:*. Admins, holders of the passphrase and owners of HSM keys have none.
"""
import json
import os
import pathlib
import re
import shutil
import subprocess

import boto3
from botocore import UNSIGNED, xform_name
from botocore.config import Config
from botocore.exceptions import ClientError

HERE = pathlib.Path(__file__).parent
MODELS = HERE.parents[2] / "src/services/Strongroom.Aws/ApiModels"
SERVICES = ("iam", "sts", "cloudhsmv2")
URL, REGION = os.environ["AWS_ENDPOINT_URL"], os.environ["AWS_REGION"]
PATTERNS = {"done": "^done$", "set-up": "^done$", "approvals": "waits for 2"}


def read_operations():
    """Returns each operation's service and required members."""
    found = {}
    for service in SERVICES:
        model = json.loads(next(MODELS.glob(f"{service}-2*.json")).read_text())
        for name, operation in model["operations"].items():
            shape = model["shapes"].get(operation.get("input", {}).get("shape"), {})
            found[name] = service, ["ResourceArn"] if name.endswith("ResourcePolicy") else shape.get("required", [])
    return found


def read_rows(part):
    text = (HERE / "operations.txt").read_text().split(f"\n[{part}]")[1].split("\n[")[0]
    return re.findall(r"^([^#\n].*) \| (.*)", text, re.MULTILINE)


def install_model():
    """Debian's boto3 lacks the newer operations of the CloudHSM API."""
    os.makedirs("models/cloudhsmv2/2017-04-28")
    shutil.copy(MODELS / "cloudhsmv2-2017-04-28.json", "models/cloudhsmv2/2017-04-28/service-2.json")
    os.environ["AWS_DATA_PATH"] = "models"


def connect(signature=None, **credentials):
    config = Config(parameter_validation=False, retries={"max_attempts": 0}, proxies={}, signature_version=signature)
    return {service: boto3.client(service, REGION, endpoint_url=URL, config=config, **credentials) for service in SERVICES}


def policy(effect, action, **rest):
    return json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": effect, "Action": action, **rest}]})


def read_values():
    """The capitalised names are the defaults of required members."""
    caller = OPERATOR["sts"].get_caller_identity()
    iam = f"arn:aws:iam::{caller['Account']}"
    backup = OPERATOR["cloudhsmv2"].describe_backups(Filters={"states": ["READY"]})["Backups"][0]["BackupId"]
    return {
        **dict.fromkeys(["UserName", "GroupName", "RoleName", "PolicyName", "ClientID", "Description"], "held"),
        **dict.fromkeys(["Tags", "TagList"], [{"Key": "team", "Value": "a"}]),
        **dict.fromkeys(["TagKeys", "TagKeyList"], ["team"]),
        **dict.fromkeys(["ClusterId", "ResourceId"], os.environ["CLUSTER"]),
        "PolicyArn": f"{iam}:policy/held",
        "PolicyDocument": policy("Allow", "kms:*", Resource="*"),
        "AssumeRolePolicyDocument": policy("Allow", "sts:AssumeRole", Principal={"AWS": caller["Arn"]}),
        "VersionId": "v2",
        "Url": f"{URL}/held",
        "OpenIDConnectProviderArn": f"{iam}:oidc-provider/{URL.removeprefix('https://')}/held",
        "ThumbprintList": ["a" * 40],
        "BackupId": backup,
        "ResourceArn": f"arn:aws:cloudhsm:{REGION}:{caller['Account']}:backup/{backup}",
        "AvailabilityZone": f"{REGION}b",
        "DestinationRegion": "eu-west-3",
        "HsmType": "hsm1.medium",
        "SubnetIds": ["subnet-0123abcd"],
        "SignedCert": pathlib.Path("cluster.crt").read_text(),
        "TrustAnchor": pathlib.Path("vault/ca/customerCA.crt").read_text(),
        "deny": policy("Deny", "kms:Decrypt", Resource="*"),
        "other_deny": policy("Deny", "kms:Sign", Resource="*"),
        "everybody": policy("Allow", "sts:AssumeRole", Principal={"AWS": "*"}),
        "sharing": policy("Allow", "cloudhsm:DescribeBackups", Principal={"AWS": "111122223333"}),
        "wide": f"{iam}:policy/wide",
        "role": f"{iam}:role/held",
        "other_url": f"{URL}/new",
        "audiences": ["held", "spare"],
        "hsm": os.environ["HSM"],
        "new_cluster": os.environ["CLUSTER"],
        "one_week": {"Type": "DAYS", "Value": "7"},
        "two_hours": 7200,
        "true": True,
        "false": False,
    }


def call(person, line):
    """Returns "done" or the refusal. Later rows can name the access key or cluster that a call has created."""
    name, *words = line.split()
    service, required = OPERATIONS[name]
    members = {member: VALUES.get(member) for member in required}
    for member, value in (word.split("=") for word in words):
        members[member] = VALUES[value[1:]] if value.startswith("$") else value
    try:
        answer = getattr(person[service], xform_name(name))(**members)
    except ClientError as refusal:
        return str(refusal)
    if name == "CreateAccessKey":
        VALUES.update(AccessKeyId=answer["AccessKey"]["AccessKeyId"], secret=answer["AccessKey"]["SecretAccessKey"])
    if name == "CreateCluster":
        VALUES["new_cluster"] = answer["Cluster"]["ClusterId"]
    return "done"


def run(who, person, rows):
    """Returns the codes of the requests that the calls have opened."""
    codes = set()
    for result, line in rows:
        said = call(person, line)
        if result == "set-up":
            approve(find_codes(said))
            codes -= find_codes(said)
            said = call(person, line)
        if not re.search(PATTERNS.get(result, result), said):
            print(f"expected '{result}' of {line} for {who}, got: {said}")
        codes |= find_codes(said)
    return codes


def find_codes(said):
    return set(re.findall(r"\(code ([0-9-]+)", said))


def approve(codes):
    for admin in ("alice", "bob"):
        decide(admin, "--request", codes)


def decide(admin, option, codes):
    key = ["--key", f"vault/admins/{admin}.key", "--key-passphrase-file", f"{admin}.secret"]
    subprocess.run(["strongroom", "approve", *key, *(f"{option}={code}" for code in codes)], check=True, stdout=subprocess.DEVNULL)


def prepare():
    first = read_rows("first")
    approve(run("the set-up", OPERATOR, first))
    run("the set-up", OPERATOR, [("done", line) for result, line in first if result == "approvals"] + read_rows("second"))


def main():
    rows = [("done", name) for name in OPERATIONS if name.startswith(("Get", "List", "Describe"))] + read_rows("alone")
    assert not (missing := OPERATIONS.keys() - {line.split()[0] for _, line in rows}), f"operations.txt lacks {missing}"
    prepare()

    def refused(pattern, *needing_no_right):
        return [(result if line.split()[0] in needing_no_right else pattern, line) for result, line in rows]

    administrator = connect(aws_access_key_id=VALUES["AccessKeyId"], aws_secret_access_key=VALUES["secret"])
    run("a person without credentials", connect(UNSIGNED), refused("MissingAuthenticationToken", "AssumeRoleWithWebIdentity"))
    run("a KMS administrator", administrator, refused("not authorized", "AssumeRoleWithWebIdentity", "GetCallerIdentity", "GetSessionToken"))

    # Only 32 requests can wait, and commands.txt has left some.
    for start in range(0, len(rows), 10):
        if codes := run("an operator", OPERATOR, rows[start : start + 10]):
            decide("alice", "--reject", codes)


install_model()
OPERATIONS = read_operations()
OPERATOR = connect()
VALUES = read_values()
main()
