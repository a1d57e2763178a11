"""A client's load, with the variables that `strongroom connect` wrote. All clients have their default settings.

load.py once           signs through PKCS#11 and decrypts through the KMS
load.py run FILE       does so until it is ended, and appends a line for each call: client, start, seconds, result
load.py wander FILE    logs in, creates the file, waits until it is deleted, and fails if it can still sign then
load.py report FILE    prints each client's longest call, empties the file, and fails if a call has failed
"""
import ctypes
import os
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from pathlib import Path

Call = Callable[[], object]
CLIENTS = ("boto3", "pkcs11", "pkcs11-new")
CKM_ECDSA = 0x1041
CKO_PRIVATE_KEY = 3


def signer() -> Call:
    library, number = ctypes.CDLL(os.environ["STRONGROOM_PKCS11_MODULE"]), ctypes.c_ulong

    def call(function: str, *arguments: object) -> None:
        if code := getattr(library, function)(*arguments):
            raise RuntimeError(f"{function}={code:#x}")

    slot, count, session, key, kind = number(), number(1), number(), number(), number(CKO_PRIVATE_KEY)
    pin = os.environ["STRONGROOM_PIN"].encode()
    call("C_Initialize", None)
    call("C_GetSlotList", 1, ctypes.byref(slot), ctypes.byref(count))
    call("C_OpenSession", slot, number(6), None, None, ctypes.byref(session))
    call("C_Login", session, number(1), pin, number(len(pin)))
    call("C_FindObjectsInit", session, (number * 3)(0, ctypes.addressof(kind), ctypes.sizeof(kind)), number(1))
    call("C_FindObjects", session, ctypes.byref(key), number(1), ctypes.byref(count))
    call("C_FindObjectsFinal", session)

    def sign() -> None:
        call("C_SignInit", session, (number * 3)(CKM_ECDSA, 0, 0), key)
        call("C_Sign", session, bytes(32), number(32), ctypes.create_string_buffer(200), ctypes.byref(number(200)))

    return sign


def sign_in_new_process() -> None:
    done = subprocess.run([sys.executable, __file__, "sign"], capture_output=True, text=True, check=False)
    if done.returncode:
        raise RuntimeError(done.stderr[-100:])


def decrypter() -> Call:
    import boto3  # here, because it would slow down the processes that only sign

    kms = boto3.client("kms", os.environ["AWS_REGION"], endpoint_url=os.environ["AWS_ENDPOINT_URL"])
    saved = Path("ciphertext")
    if not saved.exists():
        saved.write_bytes(kms.encrypt(KeyId="alias/web", Plaintext=b"load")["CiphertextBlob"])

    def decrypt() -> None:
        if kms.decrypt(CiphertextBlob=saved.read_bytes())["Plaintext"] != b"load":
            raise RuntimeError("wrong plaintext")

    return decrypt


def repeat(name: str, call: Call, pause: float, file: str) -> None:
    while True:
        start, result = time.monotonic(), "ok"
        try:
            call()
        except Exception as error:  # every failure is a result
            result = " ".join(str(error).split())
        with open(file, "a", encoding="utf-8") as log:
            log.write(f"{name} {start:.2f} {time.monotonic() - start:.2f} {result}\n")
        time.sleep(pause)


def report(file: str) -> int:
    taken = Path(file).rename(f"{file}.read")
    rows = [line.split(" ", 3) for line in taken.read_text("utf-8").splitlines()]
    failed = [row for row in rows if row[3] != "ok"]
    for name in CLIENTS:
        own = [row for row in rows if row[0].split(".")[0] == name]
        print(f"{name}: {len(own)} calls, {sum(row in failed for row in own)} failed, longest {max(float(row[2]) for row in own):.1f} s")
    for row in failed[:5]:
        print(*row)
    return 1 if failed else 0


match sys.argv[1:]:
    case ["sign"]:
        signer()()
    case ["once"]:
        signer()()
        decrypter()()
    case ["run", path]:
        # Three connections, so that the load balancer gives one to each machine.
        calls = [("pkcs11", signer(), 0.2), ("pkcs11-new", sign_in_new_process, 1.0), *((f"boto3.{at}", decrypter(), 0.2) for at in range(3))]
        threads = [threading.Thread(target=repeat, args=(*call, path)) for call in calls]
        for thread in threads:
            thread.start()
        threads[0].join()
    case ["wander", path]:
        sign = signer()
        Path(path).touch()
        while Path(path).exists():
            time.sleep(0.2)
        for _ in range(3):
            try:
                sign()
            except RuntimeError as refusal:
                print(refusal)
            else:
                sys.exit("an HSM has signed")
    case ["report", path]:
        sys.exit(report(path))
    case _:
        sys.exit(__doc__)
