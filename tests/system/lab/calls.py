"""The calls of the probe. They run inside a machine, with the variables of DIR/env.

calls.py encrypt TEXT    creates a KMS key that the application may use, and prints a ciphertext of it
calls.py probe HOST…     reads promises as JSON, and prints a line for each promise and host: right, wrong or refused
"""

import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import boto3
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError

ONCE = Config(retries={"total_max_attempts": 1}, connect_timeout=5, read_timeout=20)
UNKNOWN_CALLER = ("InvalidClientTokenId", "UnrecognizedClientException")


def connect(session: Any, service: str, url: str, access_key: str = ":") -> Any:
    key_id, secret = access_key.split(":")
    return session.client(service, os.environ["AWS_REGION"], endpoint_url=url, aws_access_key_id=key_id or None, aws_secret_access_key=secret or None, config=ONCE)


def encrypt(text: str) -> str:
    kms = connect(boto3.Session(), "kms", os.environ["AWS_ENDPOINT_URL"])
    policy = {"Statement": [{"Effect": "Allow", "Principal": {"AWS": "*"}, "Action": "kms:*", "Resource": "*"}]}
    key = kms.create_key(Policy=json.dumps(policy))["KeyMetadata"]["KeyId"]
    return bytes(kms.encrypt(KeyId=key, Plaintext=text.encode())["CiphertextBlob"]).hex()


def decrypt(kms: Any, ciphertext: str, text: str) -> str:
    try:
        return "right" if kms.decrypt(CiphertextBlob=bytes.fromhex(ciphertext))["Plaintext"] == text.encode() else "wrong"
    except ClientError as error:
        return "refused" if error.response["ResponseMetadata"]["HTTPStatusCode"] >= 500 else "wrong"
    except BotoCoreError:
        return "refused"


def authenticate(sts: Any, must_work: bool) -> str:
    try:
        sts.get_caller_identity()
        return "right" if must_work else "wrong"
    except ClientError as error:
        if error.response["Error"]["Code"] not in UNKNOWN_CALLER:
            return "refused"
        return "wrong" if must_work else "right"
    except BotoCoreError:
        return "refused"


def sign(host: str, labels: list[str]) -> list[str]:
    """Logs in at one HSM. Each HSM needs a process of its own, because the library reads its configuration once."""
    configuration = Path(os.environ["STRONGROOM_PKCS11_CONFIG"])
    settings = json.loads(configuration.read_text())
    settings["clusters"][0]["hsms"] = [{"address": host, "port": 2223}]
    with tempfile.NamedTemporaryFile("w", dir=configuration.parent, suffix=".json") as file:
        json.dump(settings, file)
        file.flush()
        environment = os.environ | {"STRONGROOM_PKCS11_CONFIG": file.name}
        command = [sys.executable, str(Path(__file__).with_name("sign.py")), *labels]
        return subprocess.check_output(command, env=environment, stderr=subprocess.DEVNULL, text=True).split()


def ask(host: str, promises: dict[str, Any]) -> Iterator[str]:
    session, url = boto3.Session(), f"https://{host}:2226"
    if host[0].isdigit():
        for answer, label in zip(sign(host, promises["hsm_keys"]), promises["hsm_keys"], strict=True):
            yield f"{answer} {host}: HSM key {label}"
    for text, ciphertext in promises["ciphertexts"].items():
        yield f"{decrypt(connect(session, 'kms', url), ciphertext, text)} {host}: KMS key {text}"
    for user, key in (promises["access_keys"] | promises["withdrawn"]).items():
        yield f"{authenticate(connect(session, 'sts', url, key), user in promises['access_keys'])} {host}: access key of {user}"


match sys.argv[1:]:
    case ["encrypt", plaintext]:
        print(encrypt(plaintext))
    case ["probe", *hosts]:
        given = json.load(sys.stdin)
        with ThreadPoolExecutor() as threads:
            print(*threads.map(lambda host: "\n".join(ask(host, given)), hosts), sep="\n")
    case _:
        sys.exit(__doc__)
