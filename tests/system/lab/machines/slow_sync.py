"""slow_sync.py FILE COMMAND…: runs a command, and delays each fsync and fdatasync of it and of its descendants by the seconds in FILE.

etcd makes its system calls without libc, so a preloaded library would miss it. seccomp_unotify(2) describes the structures.
"""

import ctypes
import fcntl
import os
import select
import socket
import struct
import sys
import time
from collections import deque
from contextlib import suppress
from pathlib import Path

SECCOMP, FSYNC, FDATASYNC = {"x86_64": (317, 74, 75), "aarch64": (277, 82, 83)}[os.uname().machine]
SET_MODE_FILTER, NEW_LISTENER = 1, 8
LOAD, JUMP_IF_EQUAL, RETURN = 0x20, 0x15, 0x06
ALLOW, NOTIFY = 0x7FFF0000, 0x7FC00000
RECEIVE, SEND, CONTINUE = 0xC0502100, 0xC0182101, 1


def listen() -> int:
    rules = [(LOAD, 0, 0, 0), (JUMP_IF_EQUAL, 2, 0, FSYNC), (JUMP_IF_EQUAL, 1, 0, FDATASYNC), (RETURN, 0, 0, ALLOW), (RETURN, 0, 0, NOTIFY)]
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *rule) for rule in rules))
    return int(ctypes.CDLL(None).syscall(SECCOMP, SET_MODE_FILTER, NEW_LISTENER, struct.pack("HP", len(rules), ctypes.addressof(code))))


def delay(listener: int, file: Path) -> None:
    """Ends with the machine."""
    waiting: deque[tuple[float, bytes]] = deque()
    while True:
        if select.select([listener], [], [], 0.01 if waiting else None)[0]:
            with suppress(FileNotFoundError):  # a signal has interrupted the call
                waiting.append((time.monotonic(), fcntl.ioctl(listener, RECEIVE, bytes(80))[:8]))
        while waiting and waiting[0][0] + float(file.read_text()) <= time.monotonic():
            with suppress(FileNotFoundError):
                fcntl.ioctl(listener, SEND, waiting.popleft()[1] + struct.pack("qiI", 0, 0, CONTINUE))


def main(file: str, *command: str) -> None:
    ours, theirs = socket.socketpair()
    if os.fork() == 0:
        os.setsid()
        delay(socket.recv_fds(theirs, 1, 1)[1][0], Path(file))
    socket.send_fds(ours, [b"."], [listen()])
    os.execvp(command[0], command)


if __name__ == "__main__":
    main(*sys.argv[1:])
