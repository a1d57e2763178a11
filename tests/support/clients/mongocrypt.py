"""MongoDB's client-side field level encryption, without MongoDB: libmongocrypt hands out requests for the key server, and this sends them.

    mongocrypt.py HOST:PORT REGION KEY-ARN       the access key is in AWS's variables. With $MONGOCRYPT_CA, it uses TLS
    mongocrypt.py HOST:PORT kmip FOLDER          the folder of `strongroom kmip client create`
"""
import ctypes
import os
import socket
import ssl
import struct
import sys

ENDPOINT, REGION, KEY = (argument.encode() for argument in sys.argv[1:])
USES_KMIP = REGION == b"kmip"
NEED_MONGO_KEYS, NEED_KMS, READY = 3, 4, 5
ALGORITHM = b"AEAD_AES_256_CBC_HMAC_SHA_512-Random"

library = ctypes.CDLL("libmongocrypt.so.0")
pointer = ctypes.c_void_p
for name in ("mongocrypt_new", "mongocrypt_status_new", "mongocrypt_ctx_new", "mongocrypt_binary_new", "mongocrypt_binary_new_from_data", "mongocrypt_binary_data", "mongocrypt_ctx_next_kms_ctx"):
    getattr(library, name).restype = pointer
library.mongocrypt_status_message.restype = ctypes.c_char_p


def call(name, *arguments):
    return getattr(library, "mongocrypt_" + name)(*(pointer(argument) if isinstance(argument, int) and argument > 1 << 31 else argument for argument in arguments))


def need(done, context):
    if not done:
        status = call("status_new")
        call("ctx_status", context, status)
        sys.exit(f"libmongocrypt: {call('status_message', status, None).decode()}")


class Binary:
    """Bytes for the library; it does not copy them."""

    def __init__(self, data):
        self.kept = ctypes.create_string_buffer(data, len(data))
        self.binary = call("binary_new_from_data", ctypes.addressof(self.kept), len(data))


def taken(binary):
    return ctypes.string_at(call("binary_data", binary), call("binary_len", binary))


def bson(name, value):
    """A document with one field. Bytes are an inner document."""
    kind, value = (3, value) if isinstance(value, bytes) else (2, struct.pack("<i", len(value) + 1) + value.encode() + b"\0")
    field = bytes([kind]) + name.encode() + b"\0" + value
    return struct.pack("<i", len(field) + 5) + field + b"\0"


def connect():
    host, port = ENDPOINT.decode().split(":")
    connection = socket.create_connection((host, int(port)))
    if not USES_KMIP:
        ca = os.environ.get("MONGOCRYPT_CA")
        return ssl.create_default_context(cafile=ca).wrap_socket(connection, server_hostname=host) if ca else connection
    tls = ssl.create_default_context(cafile=KEY + b"/ca.crt")
    tls.load_cert_chain(KEY + b"/client.pem")
    return tls.wrap_socket(connection, server_hostname=host)


def ask_kms(context):
    while request := call("ctx_next_kms_ctx", context):
        message = call("binary_new")
        need(call("kms_ctx_message", request, message), context)
        with connect() as connection:
            connection.sendall(taken(message))
            while wanted := call("kms_ctx_bytes_needed", request):
                answer = Binary(connection.recv(wanted))
                need(call("kms_ctx_feed", request, answer.binary), context)
    need(call("ctx_kms_done", context), context)


def run(start, data_key=None):
    """Does what the library asks for until it has a result."""
    library_object = call("new")
    if USES_KMIP:
        providers = Binary(bson("kmip", bson("endpoint", ENDPOINT.decode())))
        call("setopt_kms_providers", library_object, providers.binary)
    else:
        identity, secret = os.environ["AWS_ACCESS_KEY_ID"].encode(), os.environ["AWS_SECRET_ACCESS_KEY"].encode()
        call("setopt_kms_provider_aws", library_object, identity, len(identity), secret, len(secret))
    assert call("init", library_object)
    context = call("ctx_new", library_object)
    need(start(context), context)
    while (state := call("ctx_state", context)) != READY:
        if state == NEED_KMS:
            ask_kms(context)
        elif state == NEED_MONGO_KEYS:
            found = Binary(data_key)
            need(call("ctx_mongo_feed", context, found.binary), context)
            need(call("ctx_mongo_done", context), context)
        else:
            need(False, context)
    result = call("binary_new")
    need(call("ctx_finalize", context, result), context)
    return taken(result)


def make_data_key(context):
    if USES_KMIP:
        master_key = Binary(bson("provider", "kmip"))
        return call("ctx_setopt_key_encryption_key", context, master_key.binary) and call("ctx_datakey_init", context)
    return (call("ctx_setopt_masterkey_aws", context, REGION, len(REGION), KEY, len(KEY))
            and call("ctx_setopt_masterkey_aws_endpoint", context, ENDPOINT, len(ENDPOINT)) and call("ctx_datakey_init", context))


document = run(make_data_key)
at = document.index(b"\x05_id\0") + 10
data_key_id = Binary(document[at:at + 16])
text = b"for our eyes only"
plain = Binary(bson("v", text.decode()))
encrypted = run(lambda context: call("ctx_setopt_key_id", context, data_key_id.binary) and call("ctx_setopt_algorithm", context, ALGORITHM, -1) and call("ctx_explicit_encrypt_init", context, plain.binary), document)
assert text not in encrypted
received = Binary(encrypted)
assert text in run(lambda context: call("ctx_explicit_decrypt_init", context, received.binary), document)
print("mongocrypt ok")
