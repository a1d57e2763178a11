#!/usr/bin/python3
"""tls_groups.py PORT COMMAND…: runs a command, and prints the group of each TLS ServerHello that this port sends over loopback meanwhile."""
import select
import socket
import subprocess
import sys

IPV4, KEY_SHARE = 0x0800, 51


def group_of(hello: bytes) -> int:
    """RFC 8446 4.1.3. The session's id follows two headers, the version and the random value."""
    extensions = hello[44 + hello[43] + 5 :]
    while extensions and int.from_bytes(extensions[:2]) != KEY_SHARE:
        extensions = extensions[4 + int.from_bytes(extensions[2:4]) :]
    return int.from_bytes(extensions[4:6])


def main(port: str, *command: str) -> int:
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM) as packets:
        packets.bind(("lo", IPV4))
        with subprocess.Popen(command, stdout=subprocess.DEVNULL) as client:
            while client.poll() is None or select.select([packets], [], [], 0)[0]:
                if select.select([packets], [], [], 0.1)[0] and (packet := packets.recv(1 << 16))[9] == socket.IPPROTO_TCP:
                    segment = packet[(packet[0] & 15) * 4 :]
                    data = segment[(segment[12] >> 4) * 4 :]
                    if int.from_bytes(segment[:2]) == int(port) and data[:3] == b"\x16\x03\x03" and data[5:6] == b"\x02":
                        print(hex(group_of(data)))
    return client.returncode


sys.exit(main(*sys.argv[1:]))
