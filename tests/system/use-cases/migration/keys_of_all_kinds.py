"""Fills a token with keys of all kinds and uses them (`fill`), or checks these results with the keys of another token (`check`).

    keys_of_all_kinds.py fill|check|wait MODULE LABEL PIN      the results are in results.json
"""
import functools
import hashlib
import json
import sys
import time

from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, padding, rsa, utils
from PyKCS11 import *

command, module, label, pin = sys.argv[1:]
library = PyKCS11Lib()
library.load(module)
slot = next(slot for slot in library.getSlotList(tokenPresent=True) if library.getTokenInfo(slot).label.strip() == label)
session = library.openSession(slot, CKF_SERIAL_SESSION | CKF_RW_SESSION)
session.login(pin)
MESSAGE = b"a message of before the move...."
HASH = hashlib.sha256(MESSAGE).digest()
CBC = Mechanism(CKM_AES_CBC_PAD, bytes(16))
CURVES = {"06082a8648ce3d030107": ec.SECP256R1(), "06052b81040022": ec.SECP384R1(), "06052b81040023": ec.SECP521R1(), "06052b8104000a": ec.SECP256K1()}
USES = {CKO_SECRET_KEY: [CKA_ENCRYPT, CKA_DECRYPT, CKA_SIGN, CKA_VERIFY, CKA_WRAP, CKA_UNWRAP, CKA_DERIVE], CKO_PRIVATE_KEY: [CKA_DECRYPT, CKA_SIGN, CKA_UNWRAP, CKA_DERIVE]}


def names(name):
    return [(CKA_TOKEN, True), (CKA_LABEL, name), (CKA_ID, name.encode())]


def guarded(kind, name, uses, extractable=True):
    return names(name) + [(CKA_PRIVATE, True), (CKA_SENSITIVE, True), (CKA_EXTRACTABLE, extractable)] + [(use, use in uses) for use in USES[kind]]


def secret(name, mechanism, size, *uses, **more):
    return session.generateKey(guarded(CKO_SECRET_KEY, name, uses, **more) + ([(CKA_VALUE_LEN, size)] if size else []), Mechanism(mechanism))


def pair(name, mechanism, shape, *uses, **more):
    return session.generateKeyPair(names(name) + shape, guarded(CKO_PRIVATE_KEY, name, uses, **more), Mechanism(mechanism))


@functools.cache
def objects_of(kind):
    """One search for all keys, because each search in SoftHSM decrypts every label."""
    return [(read(handle, CKA_LABEL), read(handle, CKA_ID), handle) for handle in session.findObjects([(CKA_CLASS, kind)])]


def find(kind, name):
    [handle] = (handle for label, key_id, handle in objects_of(kind) if label == key_id == name.encode())
    return handle


def read(handle, attribute):
    return bytes(session.getAttributeValue(handle, [attribute], allAsBinary=True)[0] or b"")


def fill():
    """200 keys that can move, 5 that can't, and a data object."""
    results, rsa_2048 = {}, [(CKA_MODULUS_BITS, 2048), (CKA_PUBLIC_EXPONENT, (1, 0, 1))]
    for number in range(72):
        key = secret(f"aes-{number}", CKM_AES_KEY_GEN, (16, 24, 32)[number % 3], CKA_ENCRYPT, CKA_DECRYPT)
        results[f"aes-{number}"] = bytes(session.encrypt(key, MESSAGE, CBC)).hex()
    for number in range(48):
        key = secret(f"hmac-{number}", CKM_GENERIC_SECRET_KEY_GEN, 32 + number, CKA_SIGN, CKA_VERIFY)
        results[f"hmac-{number}"] = bytes(session.sign(key, MESSAGE, Mechanism(CKM_SHA256_HMAC))).hex()
    for number in range(32):
        _, key = pair(f"ec-{number}", CKM_EC_KEY_PAIR_GEN, [(CKA_EC_PARAMS, bytes.fromhex(list(CURVES)[number % 4]))], CKA_SIGN)
        results[f"ec-{number}"] = bytes(session.sign(key, HASH, Mechanism(CKM_ECDSA))).hex()
    for number in range(2):
        public, key = pair(f"rsa-{number}", CKM_RSA_PKCS_KEY_PAIR_GEN, rsa_2048, CKA_SIGN, CKA_DECRYPT)
        results[f"rsa-{number}"] = (bytes(session.sign(key, MESSAGE, Mechanism(CKM_SHA256_RSA_PKCS))) + bytes(session.encrypt(public, MESSAGE))).hex()
    p256 = [(CKA_EC_PARAMS, bytes.fromhex(list(CURVES)[0]))]
    pair("only-decrypt", CKM_RSA_PKCS_KEY_PAIR_GEN, rsa_2048, CKA_DECRYPT)
    pair("only-unwrap", CKM_RSA_PKCS_KEY_PAIR_GEN, rsa_2048, CKA_UNWRAP)
    pair("only-derive", CKM_EC_KEY_PAIR_GEN, p256, CKA_DERIVE)
    secret("only-wrap", CKM_AES_KEY_GEN, 32, CKA_WRAP)
    secret("only-mac", CKM_AES_KEY_GEN, 32, CKA_SIGN)
    secret("des", CKM_DES3_KEY_GEN, None, CKA_ENCRYPT, CKA_DECRYPT)
    for _ in range(3):
        secret("", CKM_AES_KEY_GEN, 32, CKA_ENCRYPT)

    pair("locked-pair", CKM_EC_KEY_PAIR_GEN, p256, CKA_SIGN, extractable=False)
    secret("locked-aes", CKM_AES_KEY_GEN, 24, CKA_ENCRYPT, CKA_DECRYPT, extractable=False)
    pair("edwards", CKM_EC_EDWARDS_KEY_PAIR_GEN, [(CKA_EC_PARAMS, bytes.fromhex("06032b6570"))], CKA_SIGN, extractable=False)
    session.createObject([(CKA_CLASS, CKO_DATA), (CKA_TOKEN, True), (CKA_LABEL, "nötes\x1b[2J"), (CKA_APPLICATION, "tests"), (CKA_VALUE, MESSAGE)])
    with open("results.json", "w") as file:
        json.dump(results, file)


def check():
    """python3-cryptography verifies old and new signatures, so the token's own verification is not trusted."""
    with open("results.json") as file:
        results = {name: bytes.fromhex(value) for name, value in json.load(file).items()}
    for name, old in results.items():
        if name.startswith("aes"):
            assert bytes(session.decrypt(find(CKO_SECRET_KEY, name), old, CBC)) == MESSAGE, name
        elif name.startswith("hmac"):
            assert bytes(session.sign(find(CKO_SECRET_KEY, name), MESSAGE, Mechanism(CKM_SHA256_HMAC))) == old, name
        elif name.startswith("rsa"):
            numbers = (int.from_bytes(read(find(CKO_PUBLIC_KEY, name), part), "big") for part in (CKA_PUBLIC_EXPONENT, CKA_MODULUS))
            rsa.RSAPublicNumbers(*numbers).public_key().verify(old[:256], MESSAGE, padding.PKCS1v15(), hashes.SHA256())
            assert bytes(session.decrypt(find(CKO_PRIVATE_KEY, name), old[256:])) == MESSAGE, name
        else:
            public, size = find(CKO_PUBLIC_KEY, name), len(old) // 2
            key = ec.EllipticCurvePublicKey.from_encoded_point(CURVES[read(public, CKA_EC_PARAMS).hex()], read(public, CKA_EC_POINT)[-len(old) - 1 :])
            for signature in old, bytes(session.sign(find(CKO_PRIVATE_KEY, name), HASH, Mechanism(CKM_ECDSA))):
                halves = (int.from_bytes(half, "big") for half in (signature[:size], signature[size:]))
                key.verify(utils.encode_dss_signature(*halves), MESSAGE, ec.ECDSA(hashes.SHA256()))
    assert session.getAttributeValue(find(CKO_SECRET_KEY, "only-wrap"), [CKA_WRAP, CKA_DECRYPT, CKA_SIGN, CKA_SENSITIVE]) == [True, False, False, True]
    [data] = session.findObjects([(CKA_CLASS, CKO_DATA), (CKA_APPLICATION, "tests")])
    assert read(data, CKA_VALUE) == MESSAGE
    print(len(results), "results of before are valid")


def wait():
    """Returns when a migration has copied its first keys."""
    until = time.monotonic() + 600
    while not session.findObjects([(CKA_LABEL, "aes-1")]):
        assert time.monotonic() < until
        time.sleep(0.05)


{"fill": fill, "check": check, "wait": wait}[command]()
