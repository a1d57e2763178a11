"""KMS and STS with blobs, times, empty outputs and errors. Prints a key's id. Argument: the content type of the KMS's protocol."""
import datetime
import sys

import boto3
import botocore

kms, sts = boto3.client("kms"), boto3.client("sts")


def refusal(operation, **request):
    try:
        operation(**request)
    except botocore.exceptions.ClientError as error:
        return error.response["Error"]["Code"], error.response["ResponseMetadata"]["HTTPStatusCode"]
    raise AssertionError(f"accepted: {request}")


made = kms.create_key()
key = made["KeyMetadata"]["KeyId"]
assert made["ResponseMetadata"]["HTTPHeaders"]["content-type"] == sys.argv[1]
assert isinstance(made["KeyMetadata"]["CreationDate"], datetime.datetime) and made["KeyMetadata"]["Enabled"] is True
context = {"für": "you"}
ciphertext = kms.encrypt(KeyId=key, Plaintext=bytes(range(256)), EncryptionContext=context)["CiphertextBlob"]
assert kms.decrypt(CiphertextBlob=ciphertext, EncryptionContext=context)["Plaintext"] == bytes(range(256))
assert refusal(kms.decrypt, CiphertextBlob=ciphertext, KeyId=key) == ("InvalidCiphertextException", 400)
assert kms.schedule_key_deletion(KeyId=key, PendingWindowInDays=7)["PendingWindowInDays"] == 7
kms.cancel_key_deletion(KeyId=key)
kms.enable_key(KeyId=key)

session = sts.get_session_token(DurationSeconds=900)["Credentials"]
assert isinstance(session["Expiration"], datetime.datetime)
temporary = boto3.client("sts", aws_access_key_id=session["AccessKeyId"], aws_secret_access_key=session["SecretAccessKey"], aws_session_token=session["SessionToken"])
identity = temporary.get_caller_identity()
assert identity["Arn"] == sts.get_caller_identity()["Arn"]
assert (identity["ResponseMetadata"]["HTTPHeaders"]["content-type"] == "application/cbor") == (sys.argv[1] == "application/cbor")
role = {"RoleArn": f"arn:aws:iam::{identity['Account']}:role/protocols", "RoleSessionName": "test"}
assert refusal(sts.assume_role, RoleArn=role["RoleArn"] + "-none", RoleSessionName="test") == ("AccessDenied", 403)
assert refusal(sts.assume_role, **role, Tags=[{"Key": "a", "Value": "b"}]) == ("AccessDenied", 403)
assert sts.assume_role(**role, Policy='{"Statement": {"Effect": "Deny", "Action": "*", "Resource": "*"}}')["PackedPolicySize"] > 0
assert refusal(sts.assume_role_with_web_identity, **role, WebIdentityToken="wrong") == ("InvalidIdentityToken", 400)
assert refusal(sts.assume_role, **role, PolicyArns=[{"arn": role["RoleArn"]}]) == ("MalformedPolicyDocument", 400)
assert refusal(sts.get_session_token, DurationSeconds=999999) == ("ValidationError", 400)
assert refusal(boto3.client("sts", aws_access_key_id="AKIA" + "A" * 16, aws_secret_access_key="a").get_caller_identity) == ("InvalidClientTokenId", 403)
print(key, end="")
