"""A project that keeps moto for S3. Run with: strongroom dev --endpoints own -- python3 documents.py"""

import os

import boto3
import moto

os.environ.setdefault("AWS_SESSION_TOKEN", "testing")
kms = boto3.client("kms")
key = kms.create_key()["KeyMetadata"]["KeyId"]
with moto.mock_aws():
    s3 = boto3.client("s3")
    s3.create_bucket(Bucket="documents")
    s3.put_object(Bucket="documents", Key="a", Body=boto3.client("kms").encrypt(KeyId=key, Plaintext=b"hello")["CiphertextBlob"])
    stored = s3.get_object(Bucket="documents", Key="a")["Body"].read()
assert kms.decrypt(CiphertextBlob=stored)["Plaintext"] == b"hello"
