"""A machine made of namespaces. It has its own network, processes, host name and /srv. All machines of a lab see the same /media."""

import os
import signal
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import TypeVar

T = TypeVar("T")
PROGRAMS = Path(os.environ.get("STRONGROOM_PROGRAMS", Path(__file__).resolve().parents[3] / "artifacts/strongroom"))
ADDRESSES = {"a": "10.0.0.11", "b": "10.0.0.12", "c": "10.0.0.13", "client": "10.0.0.100"}
BRIDGE = "lan"

BOOT = """
set -e
mount --bind media /media
mount --bind "$1.hosts" /etc/hosts
mount --bind "$1" /srv
hostname "$1"
ip link set lo up
echo booted
while :; do sleep 1000 || :; done
"""


def wait_for(what: str, find: Callable[[], T | None], seconds: float = 180) -> T:
    """Polls until `find` returns a true value. The pause leaves the cores to the machines."""
    end = time.monotonic() + seconds
    while not (found := find()):
        assert time.monotonic() < end, f"waited {seconds} s for {what}"
        time.sleep(1)
    return found


def ip(command: str) -> None:
    subprocess.run(["ip", *command.split()], check=True)


@dataclass(frozen=True)
class Result:
    code: int
    text: str


class Machine:
    def __init__(self, lab: Path, name: str) -> None:
        self.name = name
        self.address = ADDRESSES[name]
        self.disk = lab / name
        self.dir = "/srv/strongroom"
        self._unshare: subprocess.Popen[str] | None = None
        self._init = 0

    @property
    def is_on(self) -> bool:
        return self._unshare is not None

    def boot(self) -> None:
        self.disk.mkdir(exist_ok=True)
        self.disk.with_suffix(".hosts").write_text(f"127.0.0.1 localhost {self.name}\n{ADDRESSES['client']} keys.example.com\n")
        namespaces = ["--net", "--mount", "--uts", "--pid", "--kill-child", "--mount-proc"]
        self._unshare = subprocess.Popen(
            ["setpriv", "--pdeathsig", "KILL", "unshare", *namespaces, "bash", "-c", BOOT, "boot", self.name],
            cwd=self.disk.parent,
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
            text=True,
        )
        assert self._unshare.stdout and self._unshare.stdout.readline() == "booted\n"
        self._init = int(subprocess.check_output(["pgrep", "-P", str(self._unshare.pid)]))

        # A fixed hardware address keeps the other machines' ARP caches valid.
        hardware = f"02:00:00:00:00:{int(self.address.split('.')[3]):02x}"
        ip(f"link add to-{self.name} type veth peer name eth0 address {hardware} netns {self._init}")
        ip(f"link set to-{self.name} master {BRIDGE} up")
        self.run(f"ip address add {self.address}/24 dev eth0 && ip link set eth0 up")

    def cut_power(self) -> None:
        """The link goes first, so that nobody gets a reset."""
        if self._unshare:
            ip(f"link del to-{self.name}")
            os.kill(self._init, signal.SIGKILL)
            self._unshare.communicate()
            self._unshare = None

    @contextmanager
    def paused(self) -> Iterator[None]:
        """Stops all processes, as a hypervisor does for a snapshot."""
        found = subprocess.check_output(["pgrep", "--ns", str(self._init), "--nslist", "pid"], text=True).split()
        processes = [process for process in found if int(process) != self._init]
        subprocess.run(["kill", "-STOP", *processes], check=False)
        try:
            yield
        finally:
            subprocess.run(["kill", "-CONT", *processes], check=False)

    def attempt(self, line: str, stdin: str = "") -> Result:
        """Runs a line as a person would type it, after sourcing DIR/env."""
        environment = {
            "HOME": "/srv",
            "LANG": "C.UTF-8",
            "PATH": f"{PROGRAMS}:{os.environ['PATH']}",
            "AWS_EC2_METADATA_DISABLED": "true",
            "STRONGROOM_DIR": self.dir,
        }
        script = f"cd /srv; [ ! -f {self.dir}/env ] || . {self.dir}/env; {line}"
        done = subprocess.run(
            ["nsenter", "-t", str(self._init), "-n", "-m", "-u", "-p", "bash", "-c", script],
            env=environment,
            input=stdin,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=600,
            check=False,
        )
        print(f"{time.strftime('%T')} {self.name}$ {line}\n{done.stdout}", end="", flush=True)
        return Result(done.returncode, done.stdout)

    def run(self, line: str, stdin: str = "") -> str:
        result = self.attempt(line, stdin)
        assert result.code == 0, f"{self.name}$ {line}\n{result.text}"
        return result.text

    def files(self, pattern: str) -> list[Path]:
        """Finds files below DIR."""
        return sorted((self.disk / Path(self.dir).name).glob(pattern))
