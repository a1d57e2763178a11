"""Run with: strongroom dev -- pytest"""

import json
import os
import urllib.request

import boto3
import pytest
from botocore.client import BaseClient
from botocore.exceptions import ClientError

URL = os.environ["AWS_ENDPOINT_URL"]


def control(path: str) -> dict[str, str]:
    with urllib.request.urlopen(f"{URL}/_strongroom/{path}", data=b"") as answer:
        return json.load(answer)


@pytest.fixture
def kms() -> BaseClient:
    return boto3.client("kms", endpoint_url=URL)


def test_only_a_grant_lets_the_application_encrypt(kms: BaseClient) -> None:
    key = kms.create_key()["KeyMetadata"]["KeyId"]
    user = control("users/application")
    application = boto3.client("kms", endpoint_url=URL, aws_access_key_id=user["AccessKeyId"], aws_secret_access_key=user["SecretAccessKey"])
    with pytest.raises(ClientError, match="AccessDeniedException"):
        application.encrypt(KeyId=key, Plaintext=b"hello")

    kms.create_grant(KeyId=key, GranteePrincipal=user["Arn"], Operations=["Encrypt"])
    ciphertext = application.encrypt(KeyId=key, Plaintext=b"hello")["CiphertextBlob"]
    assert kms.decrypt(CiphertextBlob=ciphertext)["Plaintext"] == b"hello"


def test_key_is_gone_after_its_waiting_period(kms: BaseClient) -> None:
    key = kms.create_key()["KeyMetadata"]["KeyId"]
    kms.schedule_key_deletion(KeyId=key, PendingWindowInDays=7)
    control("clock?days=7")
    with pytest.raises(ClientError, match="NotFoundException"):
        kms.describe_key(KeyId=key)
