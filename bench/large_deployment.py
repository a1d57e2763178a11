"""Fills a quickstart with the keys, roles and grants of a large company."""
import json
import os
import subprocess
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import boto3

KEYS, ROLES, GRANTS, TEAMS = 20_000, 500, 5_000, 250


def run(program: str, folder: str, *words: str) -> str:
    return subprocess.run([program, *words, "--dir", folder], check=True, text=True, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE).stdout


def for_each(count: int, act: Callable[[int], Any]) -> list[Any]:
    with ThreadPoolExecutor(8) as pool:
        return list(pool.map(act, range(count)))


def fill(program: str, folder: str) -> str:
    """Returns the ARN of the key that has the grants."""
    run(program, folder, "iam", "enable")
    run(folder, "app", "create", "team7", "--kms-only", "--out", f"{folder}.bundle")
    variables = subprocess.run(["bash", "-c", '. "$0/env" && env -0', folder], check=True, text=True, stdout=subprocess.PIPE).stdout
    os.environ.update(line.split("=", 1) for line in variables.split("\0") if line)
    kms, iam = (boto3.client(service, os.environ["AWS_REGION"], endpoint_url=os.environ["AWS_ENDPOINT_URL"]) for service in ("kms", "iam"))
    account = iam.get_user()["User"]["Arn"].split(":")[4]

    def create_key(number: int) -> str:
        key: str = kms.create_key(Tags=[{"TagKey": "team", "TagValue": f"team{number % TEAMS}"}])["KeyMetadata"]["Arn"]
        kms.create_alias(AliasName=f"alias/team{number % TEAMS}/key{number}", TargetKeyId=key)
        return key

    def policy(**statement: Any) -> str:
        return json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Allow", **statement}]})

    roles = []
    for number in range(ROLES):
        trust = policy(Principal={"AWS": account}, Action="sts:AssumeRole")
        roles.append(iam.create_role(RoleName=f"role{number}", AssumeRolePolicyDocument=trust)["Role"]["Arn"])
        uses = policy(Action=["kms:Encrypt", "kms:Decrypt"], Resource="*", Condition={"StringEquals": {"aws:ResourceTag/team": f"team{number % TEAMS}"}})
        iam.put_role_policy(RoleName=f"role{number}", PolicyName="keys", PolicyDocument=uses)

    key: str = for_each(KEYS, create_key)[0]
    for_each(GRANTS, lambda number: kms.create_grant(
        KeyId=key, GranteePrincipal=roles[number % ROLES], Operations=["Decrypt"], Constraints={"EncryptionContextSubset": {"tenant": str(number)}}))
    return key
