"""call_kmip.py ADDRESS FOLDER: as the client in FOLDER, sends every operation code of KMIP 2.1 with an empty payload. Prints how many were answered."""
import socket
import ssl
import struct
import sys

STRUCTURE, INTEGER, ENUMERATION = 1, 2, 5
LAST_OPERATION = 0x40


def item(tag: int, kind: int, value: bytes | int) -> bytes:
    content = struct.pack(">I", value) if isinstance(value, int) else value
    return struct.pack(">II", (0x420000 + tag) << 8 | kind, len(content)) + content + bytes(-len(content) % 8)


tls = ssl.create_default_context(cafile=f"{sys.argv[2]}/ca.crt")
tls.load_cert_chain(f"{sys.argv[2]}/client.pem")
with tls.wrap_socket(socket.create_connection((sys.argv[1], 5696)), server_hostname=sys.argv[1]) as server:
    answers = server.makefile("rb")
    header = item(0x77, STRUCTURE, item(0x69, STRUCTURE, item(0x6A, INTEGER, 2) + item(0x6B, INTEGER, 1)) + item(0x0D, INTEGER, 1))
    for operation in range(1, LAST_OPERATION + 1):
        server.sendall(item(0x78, STRUCTURE, header + item(0x0F, STRUCTURE, item(0x5C, ENUMERATION, operation) + item(0x79, STRUCTURE, b""))))
        answers.read(struct.unpack(">II", answers.read(8))[1])
print(LAST_OPERATION)
