"""Signs through the C library. ../probe/signers.py describes the commands."""

import os
import sys
from typing import Any

import PyKCS11

DENIALS = (PyKCS11.CKR_PIN_INCORRECT, PyKCS11.CKR_USER_NOT_LOGGED_IN, PyKCS11.CKR_KEY_HANDLE_INVALID)


class Token:
    def __init__(self) -> None:
        self._library = PyKCS11.PyKCS11Lib()
        self._session: Any = None
        self._keys: dict[str, Any] = {}

    def login(self, configuration: str, pin: str) -> str:
        os.environ["STRONGROOM_PKCS11_CONFIG"] = configuration
        self._library.load(os.environ["STRONGROOM_PKCS11_MODULE"])
        self._session = self._library.openSession(self._library.getSlotList()[0])
        self._session.login(pin)
        return "ok"

    def sign(self, label: str) -> str:
        if not self._keys.get(label):
            self._keys[label] = self._session.findObjects([(PyKCS11.CKA_LABEL, label), (PyKCS11.CKA_CLASS, PyKCS11.CKO_PRIVATE_KEY)])
        if not self._keys[label]:
            return "denied no such key"
        return f"ok {bytes(self._session.sign(self._keys[label][0], bytes(32), PyKCS11.Mechanism(PyKCS11.CKM_ECDSA))).hex()}"


token = Token()
for line in sys.stdin:
    command, *words = line.split()
    try:
        print(token.login(*words) if command == "login" else token.sign(*words), flush=True)
    except PyKCS11.PyKCS11Error as error:
        print("denied" if error.value in DENIALS else "unavailable", error, flush=True)
