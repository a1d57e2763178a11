"""The tests of a project that keeps moto for all services except the KMS."""

import io
import json
import os
import unittest
import zipfile

import boto3
import moto

os.environ.setdefault("AWS_SESSION_TOKEN", "testing")
KMS = boto3.client("kms")
KEY = KMS.create_key()["KeyMetadata"]["KeyId"]  # before the mock starts, so moto does not have this key


def policy(**statement):
    return json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Allow", **statement}]})


@moto.mock_aws
class Documents(unittest.TestCase):
    def setUp(self):
        trust = policy(Principal={"Service": "lambda.amazonaws.com"}, Action="sts:AssumeRole")
        self.role = boto3.client("iam").create_role(RoleName="job", AssumeRolePolicyDocument=trust)["Role"]["Arn"]

    def test_bucket_keeps_a_ciphertext(self):
        s3 = boto3.client("s3")
        s3.create_bucket(Bucket="documents")
        s3.put_object(Bucket="documents", Key="a", Body=boto3.client("kms").encrypt(KeyId=KEY, Plaintext=b"hello")["CiphertextBlob"])
        stored = s3.get_object(Bucket="documents", Key="a")["Body"].read()
        self.assertEqual(b"hello", KMS.decrypt(CiphertextBlob=stored)["Plaintext"])

    def test_function_finds_its_role(self):
        code = io.BytesIO()
        with zipfile.ZipFile(code, "w") as archive:
            archive.writestr("job.py", "def run(event, context): pass")
        boto3.client("lambda").create_function(FunctionName="job", Runtime="python3.11", Role=self.role, Handler="job.run", Code={"ZipFile": code.getvalue()})

    def test_mocked_session_uses_a_key(self):
        issued = boto3.client("sts").assume_role(RoleArn=self.role, RoleSessionName="test")["Credentials"]
        boto3.Session(issued["AccessKeyId"], issued["SecretAccessKey"], issued["SessionToken"]).client("kms").encrypt(KeyId=KEY, Plaintext=b"hello")

    def test_key_policy_names_the_mocked_account(self):
        account = boto3.client("sts").get_caller_identity()["Account"]
        KMS.create_key(Policy=policy(Principal={"AWS": f"arn:aws:iam::{account}:root"}, Action="kms:*", Resource="*"))


if __name__ == "__main__":
    unittest.main()
