"""The requests of products that Debian has no package of. docs/reference/kmip.md names the source of each sequence."""
import os
import ssl
import time

import pytest
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from kmip.core import enums
from kmip.core.enums import CryptographicAlgorithm, KeyFormatType, ObjectType, Operation, ResultReason, State

from client import DECRYPT, ENCRYPT, aes, algorithm, attribute, ids, material, name, protocol, refused, usage
from ttlv import Item, fields

LIBKMIP = fields(maximum_response_size=8192) + [Item("time_stamp", enums.Types.DATE_TIME, int(time.time()))]
SYMMETRIC = attribute("Object Type", ObjectType.SYMMETRIC_KEY)
UNSPECIFIED = fields(revocation_reason_code=enums.RevocationReasonCode.UNSPECIFIED, revocation_message="no longer used")


def questions(*numbers):
    return [fields(query_function=enums.QueryFunction(number))[0] for number in numbers]


def active_pair(client):
    answer = client.call(
        Operation.CREATE_KEY_PAIR,
        common_template_attribute=algorithm(CryptographicAlgorithm.RSA, 2048),
        private_key_template_attribute=usage(DECRYPT),
        public_key_template_attribute=usage(ENCRYPT),
    )
    pair = [item.value for item in answer.exactly("private_key_unique_identifier", "public_key_unique_identifier")]
    for key in pair:
        client.on(key, Operation.ACTIVATE)
    return pair


@pytest.mark.parametrize("size", [16, 32])
def test_pg_tde_reads_a_key_that_it_never_activates(client, size):
    writer, reader = client.but(header=LIBKMIP), client.but(version=(1, 0), header=LIBKMIP)
    secret, named = os.urandom(size), name(f"principal-{size}")
    assert reader.locate(SYMMETRIC + named, maximum_items=16) == []
    key = writer.register(secret, named, enums.KeyCompressionType.EC_PUBLIC_KEY_TYPE_UNCOMPRESSED)
    assert reader.locate(SYMMETRIC + named, maximum_items=16) == [key]
    assert reader.get(key) == secret


def test_percona_mysql_loads_its_keys_in_pages(deployment, client):
    group = attribute("Object Group", "mysql")
    client.register(os.urandom(32), group)  # in another scope
    with deployment.client("mysql").but(header=LIBKMIP).connected() as writer:
        reader = writer.but(version=(1, 0))

        def load(conditions):
            found = []
            while page := reader.locate(conditions, maximum_items=16, offset_items=len(found) or None):
                assert len(page) <= 16 and not set(page) & set(found) and max(map(len, page)) < 64
                found += page
            return {key: (reader.get(key), reader.attributes(key, "Name")) for key in found}

        assert load(SYMMETRIC) == {}
        secrets = [(os.urandom(32), name(f"INNODBKey-{number}")) for number in range(35)]
        keys = {writer.register(secret, named + group): (secret, named) for secret, named in secrets}
        password = writer.register_secret(b"a password", usage(ENCRYPT | DECRYPT) + name("audit") + group)
        for key in [*keys, password]:
            reader.on(key, Operation.ACTIVATE)
        gone, (_, named) = keys.popitem()
        reader.on(gone, Operation.REVOKE, revocation_reason=UNSPECIFIED)
        reader.on(gone, Operation.DESTROY)
        assert load(SYMMETRIC) == keys
        writer.register(os.urandom(32), named + attribute("Object Group", ""))
        assert load(SYMMETRIC + group) == keys
        assert reader.locate(attribute("Object Type", ObjectType.SECRET_DATA) + group) == [password]
        assert reader.get_secret(password) == b"a password"


def test_percona_mongodb_polls_the_state_of_a_key_without_a_name(client):
    client, secret = client.but(version=(1, 0), header=LIBKMIP), os.urandom(32)
    key = client.register(secret)
    client.on(key, Operation.ACTIVATE)
    assert client.attributes(key, "State") == attribute("State", State.ACTIVE)
    assert client.get(key) == secret
    client.on(key, Operation.REVOKE, revocation_reason=UNSPECIFIED)
    assert client.attributes(key, "State") == attribute("State", State.DEACTIVATED)
    for operation in (Operation.GET, Operation.GET_ATTRIBUTES):
        with refused(ResultReason.ITEM_NOT_FOUND):
            client.on("42", operation)


def test_newer_libmongocrypt_registers_an_opaque_seed(client):
    client, secret = client.but(version=(1, 0)), os.urandom(96)
    key = client.register_secret(secret, usage(0), enums.SecretDataType.SEED)
    client.on(key, Operation.ACTIVATE)
    assert client.get_secret(key) == secret


def test_newer_libmongocrypt_delegates_encryption(client):
    client, secret = client.but(version=(1, 2)), os.urandom(96)
    key = client.create(aes())
    client.but(version=(1, 0)).on(key, Operation.ACTIVATE)
    cbc = fields(block_cipher_mode=enums.BlockCipherMode.CBC, padding_method=enums.PaddingMethod.PKCS5, cryptographic_algorithm=CryptographicAlgorithm.AES)
    answer = client.on(key, Operation.ENCRYPT, cryptographic_parameters=cbc + fields(random_iv=True), data=secret)
    _, *encrypted = answer.exactly("unique_identifier", "data", "iv_counter_nonce")
    assert client.on(key, Operation.DECRYPT, fields(cryptographic_parameters=cbc) + encrypted).one("data").value == secret


def test_vsphere_adds_custom_attributes_in_a_batch(client):
    with client.but(version=(1, 1), tls=ssl.TLSVersion.TLSv1_2, numbers_items=True).connected() as client:
        assert protocol((1, 1))[0] in client.call(Operation.DISCOVER_VERSIONS).value
        assert client.call(Operation.QUERY, questions(3)).one("vendor_identification").value
        key = client.create(aes())
        assert client.attributes(key, "x-Product_Version") == []
        values = {"x-Product_Version": "7.0.3", "x-Vendor": "VMware, Inc.", "x-Product": "VMware vSphere"}
        payloads = [fields(unique_identifier=key) + attribute(*pair) for pair in values.items()]
        assert [answer.value for answer in client.batch(*((Operation.ADD_ATTRIBUTE, payload) for payload in payloads))] == payloads
        assert client.attributes(key, *values) == [payload[1] for payload in payloads]
        assert len(client.get(key)) == 32


def test_synology_renames_a_password_before_it_activates_it(client):
    client, secret = client.but(version=(1, 2)), os.urandom(72)
    first, volume, policy = name(os.urandom(64).hex()), name("volume"), attribute("Operation Policy Name", "default")
    assert fields(operation=Operation.MODIFY_ATTRIBUTE)[0] in client.call(Operation.QUERY, questions(1, 2, 3, 4, 5, 6)).value
    assert client.locate(volume) == []
    key = client.register_secret(secret, usage(enums.CryptographicUsageMask.VERIFY.value) + policy + first)
    assert client.on(key, Operation.MODIFY_ATTRIBUTE, volume).value[1:] == volume
    assert (client.locate(volume), client.locate(first)) == ([key], [])
    client.on(key, Operation.ACTIVATE)
    labels = [item.value for item in client.on(key, Operation.GET_ATTRIBUTE_LIST).all("attribute_name")]
    assert policy[0] in client.attributes(key, *labels)
    assert client.get_secret(key) == secret


def test_veeam_gets_both_keys_of_a_pair(client):
    assert client.locate(name("veeam")) == []
    pair = active_pair(client)
    private = serialization.load_der_private_key(client.get(pair[0], "private_key", KeyFormatType.PKCS_1), None)
    public = private.public_key().public_bytes(serialization.Encoding.DER, serialization.PublicFormat.PKCS1)
    assert client.get(pair[1], "public_key", KeyFormatType.PKCS_1) == public
    for key in pair:
        # The description of Veeam's requests has no Revoke, but the standard requires it.
        with refused(ResultReason.PERMISSION_DENIED):
            client.on(key, Operation.DESTROY)
        client.on(key, Operation.REVOKE, revocation_reason=UNSPECIFIED)
        client.on(key, Operation.DESTROY)


def test_fortigate_locates_with_filters_inside_a_template(client):
    login = fields(credential_type=enums.CredentialType.USERNAME_AND_PASSWORD, credential_value=fields(username="firewall", password="unused"))
    client = client.but(version=(1, 0), header=fields(authentication=fields(credential=login)))
    names = [name(f"tunnel-{use}-{way}") for use in ("ENC", "AUTH") for way in ("in", "out")]
    searches = [(Operation.LOCATE, fields(maximum_items=1, template_attribute=named)) for named in names]
    assert list(map(ids, client.batch(*searches))) == [[]] * 4
    keys = [client.create(aes() + named) for named in names]
    assert list(map(ids, client.batch(*searches))) == [[key] for key in keys]
    assert len(set(map(client.get, keys))) == 4


@pytest.mark.parametrize("minor", [2, 3, 4])
def test_openbao_seals_with_aes_gcm(deployment, client, minor):
    client, secret, iv = client.but(version=(1, minor)), os.urandom(32), os.urandom(12)
    assert client.call(Operation.DISCOVER_VERSIONS, protocol(client.version)).value == protocol(client.version)
    deployment.run("kmip object create seal --client", client.folder.name)
    (key,) = client.locate(name("seal"))
    wrap_and_unwrap = 0x30  # OpenBao checks only the bits that it needs
    expected = SYMMETRIC + attribute("Cryptographic Algorithm", CryptographicAlgorithm.AES) + usage(ENCRYPT | DECRYPT | wrap_and_unwrap)
    assert client.attributes(key, "Object Type", "Cryptographic Algorithm", "Cryptographic Usage Mask", "Link") == expected

    # OpenBao gives the IV's length in bytes, not in bits.
    gcm = fields(block_cipher_mode=enums.BlockCipherMode.GCM, cryptographic_algorithm=CryptographicAlgorithm.AES, iv_length=12, tag_length=16)
    whole = AESGCM(client.get(key)).encrypt(iv, secret, None)
    data, tag = (whole[:-16], whole[-16:]) if minor == 4 else (whole, None)
    answer = client.on(key, Operation.ENCRYPT, cryptographic_parameters=gcm, data=secret, iv_counter_nonce=iv)
    assert answer.value[1:] == fields(data=data, authenticated_encryption_tag=tag)
    answer = client.on(key, Operation.DECRYPT, cryptographic_parameters=gcm, data=data, iv_counter_nonce=iv, authenticated_encryption_tag=tag)
    assert answer.one("data").value == secret


def test_openbao_seals_with_rsa_oaep(client):
    (private, public), secret, digest = active_pair(client), os.urandom(32), enums.HashingAlgorithm.SHA_256
    assert client.attributes(private, "Link") == attribute("Link", fields(link_type=enums.LinkType.PUBLIC_KEY_LINK, linked_object_identifier=public))
    oaep = fields(padding_method=enums.PaddingMethod.OAEP, hashing_algorithm=digest, cryptographic_algorithm=CryptographicAlgorithm.RSA)
    oaep += fields(mask_generator=enums.MaskGenerator.MGF1, mask_generator_hashing_algorithm=digest)
    data = client.on(public, Operation.ENCRYPT, cryptographic_parameters=oaep, data=secret).one("data").value
    assert client.on(private, Operation.DECRYPT, cryptographic_parameters=oaep, data=data).one("data").value == secret


def test_storage_array_locates_and_gets_in_one_batch(client):
    client, secret = client.but(version=(1, 0)), os.urandom(32)
    own = attribute("x-ResourceID", "shelf 1") + attribute("x-SystemID", "7")
    calls = [
        (Operation.QUERY, questions(1, 2, 3, 4)),
        (Operation.LOCATE, own),
        (Operation.GET, fields(key_format_type=KeyFormatType.OPAQUE)),
        (Operation.GET_ATTRIBUTES, [fields(attribute_name=label)[0] for label in ("Unique Identifier", "Object Type", "Initial Date", "State")]),
    ]
    with refused(ResultReason.ITEM_NOT_FOUND):
        client.batch(*calls)
    key = client.register_secret(secret, own)
    client.register_secret(os.urandom(32), own[:1] + attribute("x-SystemID", "8"))
    _, located, got, described = client.batch(*calls)
    assert ids(located) == ids(described) == [key] and len(described.all("attribute")) == 4
    assert material(got, "secret_data", KeyFormatType.OPAQUE) == secret
