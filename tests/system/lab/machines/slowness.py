"""Disks and links that work, but slowly."""

import fcntl
import os
import struct
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from machines.lab import Lab
from machines.network import ip

HERE = Path(__file__).parent
TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x0001, 0x1000


class SlowDisk:
    """Restarts a machine with a disk whose speed the test can change."""

    def __init__(self, lab: Lab, name: str) -> None:
        self._file = lab.media / f"{name}.sync"
        self.sync_takes(0)
        lab.cut_power(name)
        lab[name].boot()
        lab[name].attempt(f"{sys.executable} -B {HERE}/slow_sync.py /media/{self._file.name} strongroom up")
        lab.unseal(name)
        lab.wait_until_healthy()

    def sync_takes(self, seconds: float) -> None:
        draft = self._file.with_suffix(".next")
        draft.write_text(str(seconds))
        draft.replace(self._file)


@contextmanager
def far_apart(lab: Lab, round_trip: float) -> Iterator[None]:
    """Delays the packets between the members. Clients stay near to each of them."""
    with ExitStack() as stack:
        devices = {}
        for name in lab.members:
            devices[name] = stack.enter_context(open("/dev/net/tun", "r+b", buffering=0)).fileno()
            fcntl.ioctl(devices[name], TUNSETIFF, struct.pack("16sH", b"far", IFF_TUN | IFF_NO_PI))
            ip(f"link set far netns {lab[name].init}")
        words = [f"{lab[name].address}={device}" for name, device in devices.items()]
        forwarder = subprocess.Popen([sys.executable, "-B", HERE / "slow_links.py", str(round_trip / 2), *words], pass_fds=list(devices.values()))
        stack.callback(forwarder.wait)
        stack.callback(forwarder.kill)
        os.setpriority(os.PRIO_PROCESS, forwarder.pid, -10)
        for name in lab.members:
            routes = [f"ip route add {lab[other].address} dev far src {lab[name].address}" for other in lab.members if other != name]
            lab[name].run(" && ".join(["ip link set far up", *routes]))
        yield


def lose_packets(lab: Lab, name: str, percent: int) -> None:
    """Drops that share of the packets that the other members send to a machine, and that it sends to them. 0 ends the loss."""
    for member in lab.members:
        senders = [lab[other].address for other in lab.members if other != member and name in (member, other)]
        lab[member].drop(*(f"ip saddr {sender} numgen random mod 100 < {percent}" for sender in senders if percent))


@contextmanager
def hanging_folder(lab: Lab, name: str, folder: str) -> Iterator[None]:
    """Mounts a file system whose server never answers."""
    holder = lab[name].run(f"exec 9<>/dev/fuse; mount -i -t fuse -o fd=9,rootmode=40000,user_id=0,group_id=0,allow_other hanging {folder} && {{ sleep inf & echo $!; }}")
    try:
        yield
    finally:
        lab[name].run(f"kill {holder.strip()}; umount --lazy {folder}")
