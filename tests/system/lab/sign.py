"""sign.py LABEL…: signs with each key through PKCS#11, and prints right, wrong or refused."""

import os
import sys
from typing import Any

import PyKCS11


def signs(session: Any, label: str) -> bool:
    private = session.findObjects([(PyKCS11.CKA_LABEL, label), (PyKCS11.CKA_CLASS, PyKCS11.CKO_PRIVATE_KEY)])
    return len(private) == 1 and len(session.sign(private[0], bytes(32), PyKCS11.Mechanism(PyKCS11.CKM_ECDSA))) == 64


def ask(labels: list[str]) -> list[str]:
    try:
        library = PyKCS11.PyKCS11Lib()
        library.load(os.environ["STRONGROOM_PKCS11_MODULE"])
        session = library.openSession(library.getSlotList()[0])
        session.login(os.environ["STRONGROOM_PIN"])
        return ["right" if signs(session, label) else "wrong" for label in labels]
    except PyKCS11.PyKCS11Error:
        return ["refused"] * len(labels)


print(*ask(sys.argv[1:]))
