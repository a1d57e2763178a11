"""No test passes by mistake: issued credentials are always checked, and nothing outlives a reset."""

import os
import urllib.request

import boto3
import pytest
from botocore.client import BaseClient
from botocore.exceptions import ClientError

URL = os.environ["AWS_ENDPOINT_URL_KMS"]
TRUST = '{"Statement":{"Effect":"Allow","Principal":{"AWS":"000000000000"},"Action":"sts:AssumeRole"}}'


def client(service: str, *credentials: str) -> BaseClient:
    return boto3.client(service, endpoint_url=URL, **dict(zip(("aws_access_key_id", "aws_secret_access_key", "aws_session_token"), credentials)))


def post(path: str) -> None:
    urllib.request.urlopen(URL + path, b"")


@pytest.mark.parametrize("credentials", [(), ("test", "test", "testing"), ("AKIAIOSFODNN7EXAMPLE", "x"), ("ASIAIOSFODNN7EXAMPLE", "x", "dG9rZW4=")])
def test_dummies_are_the_admin(credentials: tuple[str, ...]) -> None:
    client("kms", *credentials).list_keys()


def test_issued_credentials_are_never_the_admin() -> None:
    iam = client("iam")
    role = iam.create_role(RoleName="nothing", AssumeRolePolicyDocument=TRUST)["Role"]["Arn"]
    session = client("sts").assume_role(RoleArn=role, RoleSessionName="test")["Credentials"]
    key, secret, token = session["AccessKeyId"], session["SecretAccessKey"], session["SessionToken"]
    iam.create_user(UserName="nobody")
    user = iam.create_access_key(UserName="nobody")["AccessKey"]["AccessKeyId"]
    for _ in "before", "after":
        for credentials in (key, secret, token), (key, secret), (key, secret, "testing"), ("test", "test", token), (user, "x"), (user, "x", "testing"):
            with pytest.raises(ClientError, match="AccessDenied|UnrecognizedClient|InvalidSignature"):
                client("kms", *credentials).list_keys()
        post("/moto-api/reset")
    assert not iam.list_roles()["Roles"]


def test_user_without_a_policy_loses_its_managed_policies() -> None:
    iam = client("iam")
    post("/_strongroom/users/shrinking")
    policy = iam.create_policy(PolicyName="all", PolicyDocument='{"Version":"2012-10-17","Statement":{"Effect":"Allow","Action":"kms:*","Resource":"*"}}')
    iam.attach_user_policy(UserName="shrinking", PolicyArn=policy["Policy"]["Arn"])
    post("/_strongroom/users/shrinking")
    assert not iam.list_attached_user_policies(UserName="shrinking")["AttachedPolicies"]


@pytest.mark.parametrize("path", ["/_strongroom/state/reset", "/_localstack/state/reset", "/moto-api/reset"])
@pytest.mark.parametrize("days", [6.9, 7])
def test_id_and_clock_are_new_after_a_reset(path: str, days: float) -> None:
    post(path)
    kms = client("kms")
    key = kms.create_key(Tags=[{"TagKey": "_custom_id_", "TagValue": "again"}])["KeyMetadata"]["KeyId"]
    kms.create_alias(AliasName="alias/again", TargetKeyId=key)
    kms.encrypt(KeyId=key, Plaintext=b"hello")
    assert not kms.list_grants(KeyId=key)["Grants"]
    kms.create_grant(KeyId=key, GranteePrincipal="arn:aws:iam::000000000000:root", Operations=["Encrypt"])
    kms.schedule_key_deletion(KeyId=key, PendingWindowInDays=7)
    post(f"/_strongroom/clock?days={days}")
    assert len(kms.list_keys()["Keys"]) == (days < 7)
