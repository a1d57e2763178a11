"""A program in a pod. It has no access key, and boto3 finds the token through its usual variables."""
import base64
import json
import os
from pathlib import Path

import boto3

sts, kms = boto3.client("sts"), boto3.client("kms")
assert (sts.meta.endpoint_url, kms.meta.endpoint_url) == (os.environ["AWS_ENDPOINT_URL_STS"], os.environ["AWS_ENDPOINT_URL_KMS"])
encrypted = json.loads(Path("ciphertext").read_text())
calls = {"decrypt": {"CiphertextBlob": base64.b64decode(encrypted["CiphertextBlob"])}, "describe_key": {"KeyId": encrypted["KeyId"]}}
assert kms.decrypt(**calls["decrypt"])["Plaintext"] == b"orders"
kms.describe_key(**calls["describe_key"])

# A session policy also limits the rights from a grant and from the key's policy.
session = sts.assume_role_with_web_identity(
    RoleArn=os.environ["AWS_ROLE_ARN"],
    RoleSessionName="limited",
    WebIdentityToken=Path(os.environ["AWS_WEB_IDENTITY_TOKEN_FILE"]).read_text(),
    Policy='{"Statement": {"Effect": "Allow", "Action": "kms:ListKeys", "Resource": "*"}}',
)["Credentials"]
limited = boto3.Session(session["AccessKeyId"], session["SecretAccessKey"], session["SessionToken"]).client("kms")
limited.list_keys()
for name, parameters in calls.items():
    try:
        getattr(limited, name)(**parameters)
        raise AssertionError(f"{name} was allowed")
    except limited.exceptions.ClientError as refusal:
        assert "no session policy allows" in str(refusal), refusal
