"""Calls each operation of the KMS, STS and the CloudHSM API without parameters, and prints its event's source and name. Then sends three refused requests."""
import contextlib
import os
import ssl
import urllib.error
import urllib.request

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError

URL = os.environ["AWS_ENDPOINT_URL"]
CONFIG = Config(parameter_validation=False, retries={"max_attempts": 0}, proxies={})
STS = {"GetCallerIdentity", "GetSessionToken", "AssumeRole"}

for service, source in (("kms", "kms"), ("cloudhsmv2", "cloudhsm"), ("sts", "sts")):
    client = boto3.client(service, os.environ["AWS_REGION"], endpoint_url=URL, config=CONFIG)
    for method, operation in client.meta.method_to_api_mapping.items():
        if service != "sts" or operation in STS:
            with contextlib.suppress(ClientError):
                getattr(client, method)()
            print(f"{source}.amazonaws.com {operation}")

forger = boto3.client("kms", os.environ["AWS_REGION"], endpoint_url=URL, config=CONFIG, aws_access_key_id=os.environ["AWS_ACCESS_KEY_ID"], aws_secret_access_key="x")
with contextlib.suppress(ClientError):
    forger.list_keys()

for secret in ("swapped0secret0of0forty0characters000000", "swapped0secret/with0a0slash0000000000000"):
    swapped = boto3.client("kms", os.environ["AWS_REGION"], endpoint_url=URL, config=CONFIG, aws_access_key_id=secret, aws_secret_access_key="x")
    with contextlib.suppress(ClientError):
        swapped.list_keys()

tls = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=os.environ["AWS_CA_BUNDLE"]))
with contextlib.suppress(urllib.error.HTTPError):
    urllib.request.build_opener(urllib.request.ProxyHandler({}), tls).open(f"{URL.rsplit(':', 1)[0]}:8200/v1/transit/keys/none")
