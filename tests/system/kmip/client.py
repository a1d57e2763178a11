"""A strict client for KMIP 1.x. It checks the version and the order of fields in each response."""
import contextlib
import dataclasses
import socket
import ssl
from pathlib import Path

from kmip.core.enums import CryptographicAlgorithm, KeyFormatType, NameType, ObjectType, Operation, ResultReason, SecretDataType

from ttlv import decode, fields

ENCRYPT, DECRYPT = 4, 8


class Refusal(Exception):
    """Its arguments are the server's reason and message."""


@contextlib.contextmanager
def refused(reason):
    try:
        yield
    except Refusal as refusal:
        assert refusal.args[0] == reason, refusal
    else:
        raise AssertionError(f"expected {reason}")


def attribute(label, value):
    return fields(attribute=fields(attribute_name=label, attribute_value=value))


def name(text):
    return attribute("Name", fields(name_value=text, name_type=NameType.UNINTERPRETED_TEXT_STRING))


def usage(mask):
    return attribute("Cryptographic Usage Mask", mask)


def algorithm(kind, bits):
    return attribute("Cryptographic Algorithm", kind) + attribute("Cryptographic Length", bits)


def aes(bits=256):
    return algorithm(CryptographicAlgorithm.AES, bits) + usage(ENCRYPT | DECRYPT)


def protocol(version):
    return fields(protocol_version=fields(protocol_version_major=version[0], protocol_version_minor=version[1]))


def material(payload, kind="symmetric_key", form=KeyFormatType.RAW):
    """Returns the key in a response to Get."""
    object_type, _, content = payload.exactly("object_type", "unique_identifier", kind)
    sizes = [] if kind == "secret_data" else ["cryptographic_algorithm", "cryptographic_length"]
    given_form, value, *_ = content.one("key_block").exactly("key_format_type", "key_value", *sizes)
    assert (object_type.value, given_form.value) == (ObjectType[kind.upper()].value, form.value)
    return value.exactly("key_material")[0].value


def ids(payload):
    return [item.value for item in payload.all("unique_identifier")]


@dataclasses.dataclass
class Client:
    """Opens a connection for each message, except inside `connected`."""

    host: str
    port: int
    folder: Path
    version: tuple = (1, 4)
    header: list = dataclasses.field(default_factory=list)
    tls: ssl.TLSVersion = ssl.TLSVersion.TLSv1_3
    numbers_items: bool = False
    stream: object = None

    def but(self, **changes):
        return dataclasses.replace(self, **changes)

    @contextlib.contextmanager
    def connected(self):
        context = ssl.create_default_context(cafile=self.folder / "ca.crt")
        context.load_cert_chain(self.folder / "client.pem")
        context.maximum_version = self.tls
        with context.wrap_socket(socket.create_connection((self.host, self.port), 120), server_hostname=self.host) as connection:
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            with connection.makefile("rwb") as stream:
                yield self.but(stream=stream)

    def exchange(self, request):
        with contextlib.nullcontext(self) if self.stream else self.connected() as client:
            client.stream.write(request)
            client.stream.flush()
            if not (head := client.stream.read(8)):
                raise ConnectionError("the server has closed the connection")
            return head + client.stream.read(int.from_bytes(head[4:], "big"))

    def message(self, *calls):
        items = fields(request_header=protocol(self.version) + self.header + fields(batch_count=len(calls)))
        for number, (operation, payload) in enumerate(calls):
            item_id = number.to_bytes(8, "big") if self.numbers_items or len(calls) > 1 else None
            items += fields(batch_item=fields(operation=operation, unique_batch_item_id=item_id, request_payload=payload))
        return fields(request_message=items)[0]

    def batch(self, *calls):
        """Takes pairs of operation and payload. Returns the payloads of the response."""
        request = self.message(*calls)
        (response,) = decode(self.exchange(bytes(request)))
        header, *answers = response.value
        version, _, count = header.exactly("protocol_version", "time_stamp", "batch_count")
        assert (response.tag, [version], count.value) == ("response_message", protocol(self.version), len(answers))
        for asked, answer in zip(request.all("batch_item"), answers, strict=True):
            echo = asked.value[:-1]
            assert answer.value[:len(echo)] == echo, answer
            result = answer._replace(value=answer.value[len(echo):])
            if result.one("result_status").value:
                _, reason, text = result.exactly("result_status", "result_reason", "result_message")
                raise Refusal(ResultReason(reason.value), text.value)
            result.exactly("result_status", "response_payload")
        return [answer.one("response_payload") for answer in answers]

    def call(self, operation, payload=(), **more):
        return self.batch((operation, [*payload, *fields(**more)]))[0]

    def on(self, key, operation, payload=(), **more):
        """Calls an operation on one object."""
        answer = self.call(operation, [*fields(unique_identifier=key), *payload], **more)
        assert ids(answer) == [key], answer
        return answer

    def create(self, attributes):
        answer = self.call(Operation.CREATE, object_type=ObjectType.SYMMETRIC_KEY, template_attribute=attributes)
        return answer.exactly("object_type", "unique_identifier")[1].value

    def register(self, key, attributes=(), compression=None):
        block = fields(key_format_type=KeyFormatType.RAW, key_compression_type=compression, key_value=fields(key_material=key))
        block += fields(cryptographic_algorithm=CryptographicAlgorithm.AES, cryptographic_length=8 * len(key))
        return self._register("symmetric_key", [*aes(8 * len(key)), *attributes], fields(key_block=block))

    def register_secret(self, secret, attributes, kind=SecretDataType.PASSWORD):
        block = fields(key_format_type=KeyFormatType.OPAQUE, key_value=fields(key_material=secret))
        return self._register("secret_data", attributes, fields(secret_data_type=kind, key_block=block))

    def _register(self, kind, attributes, content):
        answer = self.call(Operation.REGISTER, object_type=ObjectType[kind.upper()], template_attribute=attributes, **{kind: content})
        return answer.exactly("unique_identifier")[0].value

    def locate(self, conditions=(), **limits):
        return ids(self.call(Operation.LOCATE, [*fields(**limits), *conditions]))

    def get(self, key, *form):
        return material(self.on(key, Operation.GET), *form)

    def get_secret(self, key):
        return self.get(key, "secret_data", KeyFormatType.OPAQUE)

    def attributes(self, key, *labels):
        return self.on(key, Operation.GET_ATTRIBUTES, [fields(attribute_name=label)[0] for label in labels]).value[1:]
