"""calls.py LABEL: runs four long-lived clients in the application's pod. Each appends a line for each call to its log in /calls.

The KMS's clients call the Service, and never retry. The lab's two signers log in once, and use the key with this label.
"""

import os
import subprocess
import sys
import threading
import time
from collections.abc import Callable

import boto3
from botocore.config import Config

PAUSE_SECONDS = 0.2


def kms_client(connection: str) -> Callable[[], None]:
    config = Config(retries={"total_max_attempts": 1})
    kms = boto3.client("kms", os.environ["AWS_REGION"], endpoint_url=os.environ["AWS_ENDPOINT_URL_KMS"], config=config)
    kms.meta.events.register("before-send", lambda request, **_: request.headers.update(Connection=connection))
    blob = kms.encrypt(KeyId="alias/app", Plaintext=b"orders")["CiphertextBlob"]

    def decrypt() -> None:
        assert kms.decrypt(CiphertextBlob=blob)["Plaintext"] == b"orders"

    return decrypt


def signer(*command: str) -> Callable[[], None]:
    process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def ask(line: str) -> None:
        assert process.stdin and process.stdout
        print(line, file=process.stdin, flush=True)
        answer = process.stdout.readline()
        assert answer.startswith("ok"), answer

    ask(f"login {os.environ['STRONGROOM_PKCS11_CONFIG']} {os.environ['STRONGROOM_PIN']}")
    return lambda: ask(f"sign {sys.argv[1]}")


def repeat(name: str, call: Callable[[], None]) -> None:
    with open(f"/calls/{name}.log", "a", buffering=1) as log:
        while True:
            try:
                call()
                log.write("ok\n")
            except Exception as error:
                log.write(f"{time.strftime('%T')} {error!r}\n")
            time.sleep(PAUSE_SECONDS)


clients = {
    "kms-kept": kms_client("keep-alive"),
    "kms-new": kms_client("close"),
    "pkcs11": signer("env", "STRONGROOM_PKCS11_MODULE=/hsm/libstrongroom_pkcs11.so", "python3", "-B", "/tests/lab/clients/signer.py"),
    "dotnet": signer("/dotnet/dotnet", "/signer/Strongroom.Lab.Client.dll"),
}
for client in clients.items():
    threading.Thread(target=repeat, args=client).start()
