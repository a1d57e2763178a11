"""PyKMIP in each of its versions, and libmongocrypt."""
import os
import ssl
import subprocess
import sys
from pathlib import Path

import pytest
from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
from kmip.core import enums, objects
from kmip.core.enums import AttributeType, CryptographicAlgorithm, CryptographicUsageMask, KMIPVersion, Operation, State
from kmip.core.factories.attributes import AttributeFactory
from kmip.pie.client import ProxyKmipClient
from kmip.pie.exceptions import KmipOperationFailure
from kmip.pie.objects import OpaqueObject, SecretData, SymmetricKey, X509Certificate

from client import attribute

AES = CryptographicAlgorithm.AES


@pytest.fixture(params=KMIPVersion, ids=lambda version: version.name)
def pykmip(client, request):
    files = [str(client.folder / file) for file in ("client.crt", "client.key", "ca.crt")]
    with ProxyKmipClient(client.host, client.port, *files, config_file=os.devnull, kmip_version=request.param) as connected:
        yield connected


def unique():
    return os.urandom(8).hex()


def named(text):
    return AttributeFactory().create_attribute(AttributeType.NAME, text)


def values(pykmip, key, *labels):
    return {one.attribute_name.value: one.attribute_value for one in pykmip.get_attributes(key, list(labels))[1]}


def test_pykmip_asks_for_operations_and_versions(pykmip):
    assert Operation.GET in pykmip.proxy.query(query_functions=list(enums.QueryFunction)[:4]).operations
    assert list(map(str, pykmip.proxy.discover_versions().protocol_versions)) == ["2.1", "2.0", "1.4", "1.3", "1.2", "1.1", "1.0"]


def test_pykmip_takes_a_key_through_its_states(pykmip):
    name = unique()
    key = pykmip.create(AES, 256, name=name)
    assert pykmip.locate(attributes=[named(name)]) == [key]
    assert len(pykmip.get(key).value) == 32
    labels = ["State"] if pykmip.kmip_version == KMIPVersion.KMIP_1_0 else []  # PyKMIP can't read the Digest of KMIP 1.0
    assert values(pykmip, key, *labels)["State"].value == State.PRE_ACTIVE
    pykmip.activate(key)
    assert {"Name", "State", "Activation Date"} <= set(pykmip.get_attribute_list(key))
    assert pykmip.check(key, cryptographic_usage_mask=[CryptographicUsageMask.ENCRYPT]) == key
    with pytest.raises(KmipOperationFailure, match="Active"):
        pykmip.destroy(key)
    pykmip.revoke(enums.RevocationReasonCode.CESSATION_OF_OPERATION, key)
    assert values(pykmip, key, *labels)["State"].value == State.DEACTIVATED
    pykmip.destroy(key)
    assert pykmip.locate(attributes=[named(name)]) == []
    with pytest.raises(KmipOperationFailure, match="destroyed"):
        pykmip.get(key)


def test_pykmip_registers_each_kind_of_object(pykmip):
    public, private = map(pykmip.get, pykmip.create_key_pair(CryptographicAlgorithm.RSA, 2048))
    secret = os.urandom(32)
    for one in (public, private, SymmetricKey(AES, 256, secret), SecretData(secret, enums.SecretDataType.PASSWORD), OpaqueObject(secret, enums.OpaqueDataType.NONE)):
        # PyKMIP gives all objects of a kind the same name.
        assert pykmip.get(pykmip.register(one)) == one


def test_pykmip_reads_the_attributes_of_a_certificate(pykmip, client):
    der = ssl.PEM_cert_to_DER_cert((client.folder / "client.crt").read_text())
    certificate = pykmip.register(X509Certificate(der, name=unique()))
    assert "Certificate Type" in pykmip.get_attribute_list(certificate)
    found = values(pykmip, certificate)
    assert pykmip.kmip_version == KMIPVersion.KMIP_1_0 or found["Certificate Length"].value == len(der)


def test_pykmip_finds_the_new_key_by_name_after_a_rekey(pykmip):
    name = unique()
    old = pykmip.create(AES, 128, name=name)
    new = pykmip.rekey(old, offset=0)
    assert pykmip.locate(attributes=[named(name)]) == [new]
    assert pykmip.get(new).value != pykmip.get(old).value


def test_pykmip_changes_attributes(pykmip, client):
    key, name = pykmip.create(AES, 256, name=unique()), unique()
    client.on(key, Operation.ADD_ATTRIBUTE, attribute("Object Group", "red"))  # PyKMIP has no Add Attribute
    assert values(pykmip, key, "Object Group")["Object Group"].value == "red"
    if pykmip.kmip_version < KMIPVersion.KMIP_2_0:
        pykmip.modify_attribute(key, attribute=named(name))
        pykmip.delete_attribute(key, attribute_name="Object Group")
    else:
        value = pykmip.attribute_value_factory.create_attribute_value_by_enum
        pykmip.modify_attribute(key, new_attribute=objects.NewAttribute(value(enums.Tags.NAME, name)))
        pykmip.set_attribute(key, attribute_name="Object Group", attribute_value="blue")
        pykmip.delete_attribute(key, current_attribute=objects.CurrentAttribute(value(enums.Tags.OBJECT_GROUP, "blue")))
    assert pykmip.locate(attributes=[named(name)]) == [key]
    assert "Object Group" not in pykmip.get_attribute_list(key)


def test_pykmip_encrypts_with_the_servers_iv_from_version_1_2(pykmip):
    key, secret = pykmip.create(AES, 256), os.urandom(32)
    pykmip.activate(key)
    cbc = {"cryptographic_algorithm": AES, "block_cipher_mode": enums.BlockCipherMode.CBC, "padding_method": enums.PaddingMethod.PKCS5}
    if pykmip.kmip_version < KMIPVersion.KMIP_1_2:
        with pytest.raises(KmipOperationFailure, match="OPERATION_NOT_SUPPORTED"):
            pykmip.encrypt(secret, key, cbc)
        return
    data, iv = pykmip.encrypt(secret, key, cbc)
    assert Cipher(algorithms.AES(pykmip.get(key).value), modes.CBC(iv)).decryptor().update(data) == secret + b"\x10" * 16
    assert pykmip.decrypt(data, key, cbc, iv) == secret


def test_libmongocrypt_encrypts_and_decrypts_a_field(client):
    program = Path(__file__).parents[2] / "support/clients/mongocrypt.py"
    assert subprocess.check_output([sys.executable, program, f"{client.host}:{client.port}", "kmip", client.folder], timeout=120) == b"mongocrypt ok\n"
