"""slow_links.py SECONDS ADDRESS=DESCRIPTOR…: forwards packets between TUN devices, each after a delay. Not every kernel has netem."""

import os
import select
import socket
import sys
import time
from collections import deque
from contextlib import suppress


def forward(seconds: float, devices: dict[bytes, int]) -> None:
    waiting: deque[tuple[float, bytes]] = deque()
    while True:
        for device in select.select(devices.values(), [], [], max(0, waiting[0][0] - time.monotonic()) if waiting else None)[0]:
            waiting.append((time.monotonic() + seconds, os.read(device, 65536)))
        while waiting and waiting[0][0] <= time.monotonic():
            packet = waiting.popleft()[1]
            with suppress(KeyError, OSError):
                os.write(devices[packet[16:20]], packet)


if __name__ == "__main__":
    forward(float(sys.argv[1]), {socket.inet_aton(address): int(device) for address, device in (word.split("=") for word in sys.argv[2:])})
