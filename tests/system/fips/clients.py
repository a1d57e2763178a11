"""clients.py sign|aws|kmip|vault: uses an interface of the deployment, whose cluster is in FIPS mode."""

import base64
import json
import os
import ssl
import sys
import urllib.error
import urllib.request
from collections.abc import Callable
from typing import Any


def refused(call: Callable[[], object], text: str) -> None:
    try:
        call()
    except urllib.error.HTTPError as refusal:
        message = refusal.read().decode()
    except Exception as refusal:  # noqa: BLE001  PyKMIP has several types
        message = str(refusal)
    else:
        message = "accepted"
    assert text in message, message


def kmip(host: str, port: str, folder: str) -> None:
    from kmip.core import enums
    from kmip.pie.client import ProxyKmipClient

    files = {"cert": f"{folder}/client.crt", "key": f"{folder}/client.key", "ca": f"{folder}/ca.crt"}
    with ProxyKmipClient(host, int(port), config_file="/dev/null", **files) as client:
        masks = [enums.CryptographicUsageMask.ENCRYPT, enums.CryptographicUsageMask.DECRYPT]
        key = client.create(enums.CryptographicAlgorithm.AES, 256, cryptographic_usage_mask=masks)
        client.activate(key)
        assert len(client.get(key).value) == 32
        gcm = {"block_cipher_mode": enums.BlockCipherMode.GCM}
        ciphertext, iv = client.encrypt(b"secret", key, gcm)
        assert ciphertext != b"secret" and len(iv) == 12
        refused(lambda: client.encrypt(b"secret", key, gcm, iv), "In FIPS mode, the server generates the IV")
        refused(lambda: client.create(enums.CryptographicAlgorithm.TRIPLE_DES, 192), "In FIPS mode")
        refused(lambda: client.encrypt(b"secret", register_weak_rsa_key(client), {"padding_method": enums.PaddingMethod.OAEP}), "at least 65537")
        assert client.get(client.create_key_pair(enums.CryptographicAlgorithm.RSA, 2048)[1]).value


def sign(label: str, mechanism: str, file: str) -> None:
    import PyKCS11

    library = PyKCS11.PyKCS11Lib()
    library.load(os.environ["STRONGROOM_PKCS11_MODULE"])
    session = library.openSession(library.getSlotList(tokenPresent=True)[0])
    session.login(os.environ["STRONGROOM_PIN"])
    (key,) = session.findObjects([(PyKCS11.CKA_LABEL, label), (PyKCS11.CKA_CLASS, PyKCS11.CKO_PRIVATE_KEY)])
    with open(file, "rb") as data:
        assert session.sign(key, data.read(), PyKCS11.Mechanism(getattr(PyKCS11, mechanism)))


def aws() -> None:
    import boto3

    kms = boto3.client("kms", os.environ["AWS_REGION"], endpoint_url=os.environ["AWS_ENDPOINT_URL"])
    key = kms.create_key()["KeyMetadata"]["KeyId"]
    assert kms.decrypt(CiphertextBlob=kms.encrypt(KeyId=key, Plaintext=b"text")["CiphertextBlob"])["Plaintext"] == b"text"
    assert kms.generate_data_key_pair(KeyId=key, KeyPairSpec="ECC_NIST_P384")["PublicKey"]
    for spec, algorithm in ("RSA_2048", "RSASSA_PSS_SHA_256"), ("ECC_NIST_P521", "ECDSA_SHA_512"), ("ML_DSA_44", "ML_DSA_SHAKE_256"):
        signer = kms.create_key(KeySpec=spec, KeyUsage="SIGN_VERIFY")["KeyMetadata"]["KeyId"]
        call = {"KeyId": signer, "Message": b"text", "SigningAlgorithm": algorithm}
        assert kms.verify(Signature=kms.sign(**call)["Signature"], **call)["SignatureValid"]
        assert kms.get_public_key(KeyId=signer)["PublicKey"]
    assert kms.list_keys(Limit=1)["NextMarker"]
    sts = boto3.client("sts", os.environ["AWS_REGION"], endpoint_url=os.environ["AWS_ENDPOINT_URL"])
    assert kms.create_grant(KeyId=key, GranteePrincipal=sts.get_caller_identity()["Arn"], Operations=["Decrypt"])["GrantToken"]


def register_weak_rsa_key(client: Any) -> str:
    from cryptography.hazmat.primitives import serialization
    from cryptography.hazmat.primitives.asymmetric import rsa
    from kmip.core import enums
    from kmip.pie.objects import PublicKey

    der = rsa.generate_private_key(3, 2048).public_key().public_bytes(serialization.Encoding.DER, serialization.PublicFormat.PKCS1)
    key: str = client.register(PublicKey(enums.CryptographicAlgorithm.RSA, 2048, der, enums.KeyFormatType.PKCS_1, [enums.CryptographicUsageMask.ENCRYPT]))
    client.activate(key)
    return key


def import_key_and_sign_like_vault(message: bytes) -> tuple[str, list[str]]:
    import boto3
    from cryptography.hazmat.primitives import hashes, keywrap, serialization
    from cryptography.hazmat.primitives.asymmetric import padding, rsa

    kms = boto3.client("kms", os.environ["AWS_REGION"], endpoint_url=os.environ["AWS_ENDPOINT_URL"])
    key = kms.create_key(KeySpec="RSA_2048", KeyUsage="SIGN_VERIFY", Origin="EXTERNAL")["KeyMetadata"]["KeyId"]
    offer = kms.get_parameters_for_import(KeyId=key, WrappingAlgorithm="RSA_AES_KEY_WRAP_SHA_256", WrappingKeySpec="RSA_2048")
    pair, aes, sha = rsa.generate_private_key(65537, 2048), os.urandom(32), hashes.SHA256()
    pkcs8 = pair.private_bytes(serialization.Encoding.DER, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    wrapped = serialization.load_der_public_key(offer["PublicKey"]).encrypt(aes, padding.OAEP(padding.MGF1(sha), sha, None))
    wrapped += keywrap.aes_key_wrap_with_padding(aes, pkcs8)
    kms.import_key_material(KeyId=key, ImportToken=offer["ImportToken"], EncryptedKeyMaterial=wrapped, ExpirationModel="KEY_MATERIAL_DOES_NOT_EXPIRE")
    paddings = [padding.PSS(padding.MGF1(sha), salt) for salt in (0, 20, 31, 33, 221, padding.PSS.MAX_LENGTH)]
    return key, ["vault:v1:" + base64.b64encode(pair.sign(message, one, sha)).decode() for one in paddings]


def vault(address: str, token: str) -> None:
    def post(path: str, **body: str) -> Any:
        request = urllib.request.Request(f"{address}/v1/transit/{path}", json.dumps(body).encode(), {"X-Vault-Token": token})
        context = ssl.create_default_context(cafile=os.environ["AWS_CA_BUNDLE"])
        with urllib.request.urlopen(request, context=context) as response:
            return json.loads(response.read() or b"{}").get("data")

    long = base64.b64encode(bytes(10_000)).decode()
    post("keys/values")
    assert post("decrypt/values", ciphertext=post("encrypt/values", plaintext=long)["ciphertext"])["plaintext"] == long
    post("keys/signer", type="ecdsa-p384")
    assert post("sign/signer/sha2-384", input=long)["signature"]
    refused(lambda: post("sign/signer/sha2-256", input=long), "SHA-384 with P-384")
    key, signatures = import_key_and_sign_like_vault(b"text")
    for signature in signatures:
        refused(lambda: post(f"verify/{key}", input="dGV4dA==", signature=signature), "salt is not as long as the hash")
    assert post(f"verify/{key}", input="b3RoZXI=", signature=post(f"sign/{key}", input="dGV4dA==")["signature"])["valid"] is False


{"sign": sign, "aws": aws, "kmip": kmip, "vault": vault}[sys.argv[1]](*sys.argv[2:])
