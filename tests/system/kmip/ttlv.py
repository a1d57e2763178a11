"""KMIP's encoding (KMIP 1.4, section 9.1), independent of the product's. The numbers of tags and enumerations come from PyKMIP."""
import enum
import struct
from typing import NamedTuple

from kmip.core.enums import Tags, Types

NUMBERS = {Types.INTEGER: ">i", Types.LONG_INTEGER: ">q", Types.ENUMERATION: ">I", Types.BOOLEAN: ">Q", Types.DATE_TIME: ">q", Types.INTERVAL: ">I"}
TYPES = {list: Types.STRUCTURE, int: Types.INTEGER, bool: Types.BOOLEAN, str: Types.TEXT_STRING, bytes: Types.BYTE_STRING}


class Item(NamedTuple):
    tag: str
    type: Types
    value: object

    def all(self, tag):
        return [field for field in self.value if field.tag == tag]

    def one(self, tag):
        (field,) = self.all(tag)
        return field

    def exactly(self, *tags):
        """Returns the fields, which must be these in this order. C clients depend on the order."""
        assert [field.tag for field in self.value] == list(tags), f"expected {tags} in {self}"
        return self.value

    def __bytes__(self):
        if self.type == Types.STRUCTURE:
            value = b"".join(map(bytes, self.value))
        elif self.type in NUMBERS:
            value = struct.pack(NUMBERS[self.type], self.value)
        else:
            value = self.value.encode() if self.type == Types.TEXT_STRING else self.value
        return struct.pack(">II", Tags[self.tag.upper()].value << 8 | self.type.value, len(value)) + value + bytes(-len(value) % 8)


def fields(**values):
    """Returns a list of items. Each keyword is a tag, and a list is a structure. None is left out."""
    return [
        Item(tag, Types.ENUMERATION, value.value) if isinstance(value, enum.Enum) else Item(tag, TYPES[type(value)], value)
        for tag, value in values.items()
        if value is not None
    ]


def decode(data):
    """Returns a list of items."""
    items = []
    while data:
        head, length = struct.unpack_from(">II", data)
        kind, value, end = Types(head & 0xFF), data[8:8 + length], 8 + length + -length % 8
        assert end <= len(data) and not any(data[8 + length:end]), "wrong length or padding"
        if kind == Types.STRUCTURE:
            value = decode(value)
        elif kind in NUMBERS:
            (value,) = struct.unpack(NUMBERS[kind], value)
        elif kind == Types.TEXT_STRING:
            value = value.decode()
        items.append(Item(Tags(head >> 8).name.lower(), kind, value))
        data = data[end:]
    return items
