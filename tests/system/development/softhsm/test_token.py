"""A project that was written for SoftHSM. Run with: strongroom dev --pin 1234 --token-label tests -- pytest"""

import os
import urllib.request

import PyKCS11
import pytest

LIBRARY = PyKCS11.PyKCS11Lib()
LIBRARY.load(os.environ["STRONGROOM_PKCS11_MODULE"])
SLOT = LIBRARY.getSlotList()[0]
KEY = [(PyKCS11.CKA_TOKEN, True), (PyKCS11.CKA_VALUE_LEN, 32)]


def login(pin: str, user: int = PyKCS11.CKU_USER) -> PyKCS11.Session:
    LIBRARY.closeAllSessions(SLOT)
    session = LIBRARY.openSession(SLOT, PyKCS11.CKF_RW_SESSION)
    session.login(pin, user)
    return session


def reset() -> None:
    urllib.request.urlopen(os.environ["AWS_ENDPOINT_URL_KMS"] + "/_strongroom/state/reset", b"")


def test_login_continues_after_a_reset() -> None:
    session = login("1234")
    keys = [session.generateKey(KEY) for _ in range(150)]  # more than one commit deletes
    reset()
    with pytest.raises(PyKCS11.PyKCS11Error, match="HANDLE_INVALID"):
        session.destroyObject(keys[0])
    session.generateKey(KEY)
    assert len(session.findObjects()) == 1


def test_token_can_be_initialized_and_a_reset_undoes_it() -> None:
    login("1234").generateKey(KEY)
    with pytest.raises(PyKCS11.PyKCS11Error, match="SESSION_EXISTS"):
        LIBRARY.initToken(SLOT, "abcd", "mine")
    LIBRARY.closeAllSessions(SLOT)
    LIBRARY.initToken(SLOT, "abcd", "mine")
    assert LIBRARY.getTokenInfo(SLOT).label.strip() == "mine"
    login("abcd", PyKCS11.CKU_SO).initPin("123456")
    assert not login("123456").findObjects()
    with pytest.raises(PyKCS11.PyKCS11Error, match="PIN_INCORRECT"):
        login("1234")
    reset()
    assert LIBRARY.getTokenInfo(SLOT).label.strip() == "tests"
    login("1234", PyKCS11.CKU_SO)
    login("1234")
