"""A machine made of namespaces. It has its own network, processes, host name and /srv. All machines of a lab see the same /media."""

import json
import os
import re
import signal
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from machines.network import ADDRESSES, BRIDGE, ip, system, write_hosts
from machines.waiting import wait_for

ROOT = Path(__file__).resolve().parents[4]
PROGRAMS = Path(os.environ.get("STRONGROOM_PROGRAMS", ROOT / "artifacts/strongroom"))
RELEASED = ROOT / "artifacts/released"  # the last release's sources, built by ../build-release
RELEASED_PROGRAMS = RELEASED / "artifacts/strongroom"
DISK_SIZE = "4g"
COMMAND_SECONDS = 400

# Patterns for the command lines of a machine's processes.
HSM, SERVERS, SUPERVISOR, ETCD = "^[^ ]*strongroom-hsm ", "^[^ ]*strongroom serve ", "^[^ ]*strongroom supervise ", "^[^ ]*etcd "

# The programs have the same path in every lab, so that snapshots work with other builds. Each machine can replace its own.
BOOT = """
set -e
mount --bind media /media
mount --bind "$1.hosts" /etc/hosts
mount --bind "$1" /srv
mkdir -p /srv/.programs && mount -t tmpfs -o mode=755 programs /srv/.programs
mkdir -m 755 /srv/.programs/{built,changes,work} && mount --bind -o ro "$2" /srv/.programs/built
mount -t overlay programs -o lowerdir=/srv/.programs/built,upperdir=/srv/.programs/changes,workdir=/srv/.programs/work /srv/.programs
hostname "$1"
ip link set lo up
echo booted
while :; do sleep 1000 || :; done
"""


@dataclass(frozen=True)
class Result:
    code: int
    text: str


class Running:
    """A command that was started. Its output goes to a file, because a pipe would stay open in the children of a killed command."""

    def __init__(self, title: str, command: list[str], stdin: str) -> None:
        self._title = title
        self._output = tempfile.TemporaryFile()
        with tempfile.TemporaryFile() as given:
            os.pwrite(given.fileno(), stdin.encode(), 0)

            # The kernel divides the cores between sessions. As at a terminal, the command gets its own.
            self._process = subprocess.Popen(command, stdin=given, stdout=self._output, stderr=subprocess.STDOUT, start_new_session=True)

    @property
    def has_ended(self) -> bool:
        return self._process.poll() is not None

    @property
    def text(self) -> str:
        return os.pread(self._output.fileno(), 1 << 24, 0).decode(errors="replace")

    def wait(self, seconds: float = COMMAND_SECONDS) -> Result:
        try:
            return Result(self._process.wait(timeout=seconds), self.text)
        finally:
            print(f"{time.strftime('%T')} {self._title}  # exit code {self._process.returncode}\n{self.text}", end="", flush=True)
            self._output.close()


class Machine:
    command_seconds = COMMAND_SECONDS

    def __init__(self, lab: Path, name: str) -> None:
        self.name = name
        self.address = ADDRESSES[name]

        # The address to which admins send approvals of this machine's requests, if that is not its own.
        self.approved_at = ""
        self.disk = lab / name
        self.dir = "/srv/strongroom"
        self.programs = PROGRAMS
        self.variables: dict[str, str] = {}
        self._unshare: subprocess.Popen[str] | None = None
        self._init = 0
        self.disk.mkdir()
        system("mount", "-t", "tmpfs", "-o", f"mode=755,size={DISK_SIZE}", name, self.disk)

    @property
    def is_on(self) -> bool:
        return self._unshare is not None

    @property
    def init(self) -> int:
        """The id of its first process, which stands for its namespaces."""
        return self._init

    @property
    def has_own_network(self) -> bool:
        """A machine with a loopback address is in the test's network."""
        return not self.address.startswith("127.")

    @property
    def hsm(self) -> str:
        return self.file("hsms/hsm-*").name

    def boot(self) -> None:
        write_hosts(self.disk.with_suffix(".hosts"), self.name)
        namespaces = ["--mount", "--uts", "--pid", "--kill-child", "--mount-proc", *(["--net"] if self.has_own_network else [])]
        self._unshare = subprocess.Popen(
            ["setpriv", "--pdeathsig", "KILL", "unshare", *namespaces, "bash", "-c", BOOT, "boot", self.name, self.programs],
            cwd=self.disk.parent,
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
            text=True,
        )
        assert self._unshare.stdout and self._unshare.stdout.readline() == "booted\n"
        self._init = int(subprocess.check_output(["pgrep", "-P", str(self._unshare.pid)]))
        if self.has_own_network:
            self._plug_in(self._init)

    def _plug_in(self, process: int) -> None:
        """Connects the network of a process to the lab's."""
        ip(f"link add to-{self.name} type veth peer name eth0 address {self._hardware_address} netns {process}")
        ip(f"link set to-{self.name} master {BRIDGE} up")
        system("nsenter", "-t", process, "-n", "sh", "-c", f"ip address add {self.address}/24 dev eth0 && ip link set eth0 up")

    @property
    def _hardware_address(self) -> str:
        """A fixed one keeps the other machines' ARP caches valid."""
        return f"02:00:00:00:00:{int(self.address.split('.')[3]):02x}"

    def cut_power(self) -> None:
        """The link goes first, so that nobody gets a reset."""
        if self._unshare:
            init, self._init = self._init, 0
            if self.has_own_network:
                ip(f"link del to-{self.name}")
            os.kill(init, signal.SIGKILL)
            self._unshare.communicate()
            self._unshare = None

    def erase(self) -> None:
        self.cut_power()
        system("find", self.disk, "-mindepth", "1", "-delete")

    def close(self) -> None:
        self.cut_power()
        system("umount", "--lazy", self.disk)

    def signal(self, name: str, process: str) -> None:
        """The machine sees only its own processes."""
        self.run(f"pkill -{name} -f '{process}'")

    def patch(self) -> None:
        """Replaces the programs' files, as an update does. The running processes keep the old code."""
        self.run("cd .programs; for file in strongroom strongroom-hsm; do cp -p $file $file.new && mv $file.new $file; done")

    def add_address(self, address: str) -> None:
        """Further commands use it as the machine's address, also after a boot. Its HSM serves there only after an approval."""
        self.run(f"ip address add {address}/24 dev eth0")
        self.address, self.approved_at = address, ADDRESSES["a"]

    def drop(self, *rules: str) -> None:
        """Drops the arriving packets that match one of these rules of nftables. A call without rules ends that."""
        drops = "".join(f"{rule} drop\n" for rule in rules)
        self.run("nft -f -", f"flush ruleset\ntable ip wall {{\nchain in {{\ntype filter hook input priority 0\n{drops}}}\n}}\n")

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

    def command(self, line: str) -> list[str]:
        """Returns the command that runs a line as a person would type it, after sourcing DIR/env."""
        init = self._init
        if not init:
            return ["false"]
        variables = {
            "HOME": "/srv",
            "LANG": "C.UTF-8",
            "PATH": f"/srv/.programs:{os.environ['PATH']}",
            "AWS_EC2_METADATA_DISABLED": "true",
            "STRONGROOM_DIR": self.dir,
            # All machines share the cores, so no thread should spin.
            "DOTNET_ThreadPool_UnfairSemaphoreSpinLimit": "0",
            **self.variables,
        }
        script = f"cd /srv; [ ! -f {self.dir}/env ] || . {self.dir}/env; {line}"
        return ["nsenter", "-t", str(init), "-n", "-m", "-u", "-p", "env", "-i", *map("=".join, variables.items()), "bash", "-c", script]

    def begin(self, line: str, stdin: str = "") -> Running:
        return Running(f"{self.name}$ {line}", self.command(line), stdin)

    def attempt(self, line: str, stdin: str = "") -> Result:
        return self.begin(line, stdin).wait(self.command_seconds)

    def succeeds(self, line: str, stdin: str = "") -> bool:
        return self.attempt(line, stdin).code == 0

    def run(self, line: str, stdin: str = "") -> str:
        result = self.attempt(line, stdin)
        assert result.code == 0, f"{self.name}$ {line}\n{result.text}"
        return result.text

    def assert_refuses(self, line: str, cause: str, stdin: str = "") -> str:
        """`cause` is a pattern. Returns the output."""
        result = self.attempt(line, stdin)
        assert result.code != 0 and re.search(cause, result.text), f"{self.name}$ {line}\n{result.text}"
        return result.text

    def wait_until_shows(self, line: str, pattern: str) -> str:
        """Repeats a command until background work has changed its output. Returns that output."""
        return wait_for(f"{pattern} on {self.name}", lambda: re.search(pattern, self.attempt(line).text, re.MULTILINE)).string

    def wait_until_refuses(self, line: str, cause: str) -> str:
        """Also waits until the command fails."""

        def find_refusal() -> str | None:
            result = self.attempt(line)
            return result.text if result.code != 0 and re.search(cause, result.text) else None

        return wait_for(f"{cause} on {self.name}", find_refusal)

    def wait_until_succeeds(self, line: str) -> None:
        wait_for(f"{line} on {self.name}", lambda: self.succeeds(line))

    def wait_until_logs(self, file: str, text: str) -> None:
        wait_for(f"{text} on {self.name}", lambda: any(text in log.read_text(errors="replace") for log in self.files(file)))

    def files(self, pattern: str) -> list[Path]:
        """Finds files below DIR."""
        return sorted((self.disk / Path(self.dir).name).glob(pattern))

    def file(self, pattern: str) -> Path:
        found = self.files(pattern)
        assert found, f"{self.name} has no file {pattern}"
        return found[0]

    @contextmanager
    def edited(self, pattern: str) -> Iterator[Any]:
        """Reads a JSON file below DIR, and writes it back afterwards."""
        file = self.file(pattern)
        content = json.loads(file.read_text())
        yield content
        file.write_text(json.dumps(content))
