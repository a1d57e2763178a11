"""A server that boots on the test's own kernel. It is fast, but has no TPM, and loses no write when its power is cut."""

import subprocess
import uuid
from contextlib import suppress

from machines.host import Host
from machines.machine import ROOT
from machines.network import write_hosts
from machines.waiting import wait_for

IMAGE = ROOT / "artifacts/debian-server/root"

# systemd needs a group of cgroup v2, also on a host with v1. It is below the test's own group, which ./test removes.
# HSMs lock memory, which systemd-nspawn forbids by default.
BOOT = """
set -e
name=$1 image=$2 id=$3 own=$PWD/$1/.system
mkdir -p "$own"/{changes,work,root}
mount -t overlay overlay -o "lowerdir=$image,upperdir=$own/changes,workdir=$own/work" "$own/root"
[ -s "$own/root/etc/machine-id" ] && ! grep -q uninitialized "$own/root/etc/machine-id" || echo "$id" >"$own/root/etc/machine-id"
cp "$name.hosts" "$own/root/etc/hosts"
mount -t tmpfs run /run
mount -t cgroup2 cgroup2 /sys/fs/cgroup
group=/sys/fs/cgroup$(sed -n 's/^0:://p' /proc/self/cgroup)/lab-$id
mkdir "$group" && echo 0 >"$group/cgroup.procs"
ip link set lo up
echo prepared
read -r
systemd-nspawn --quiet --directory="$own/root" --machine="$name" --boot --keep-unit --register=no --link-journal=no --resolv-conf=off \\
    --timezone=off --console=pipe --system-call-filter=@memlock --bind="$PWD/media:/media" --bind="$PWD/$name:/srv:norbind" </dev/null >&2 || :
echo 0 >"$group/../cgroup.procs" && find "$group" -depth -type d -delete
"""


def _child_of(process: int, name: str) -> int | None:
    with suppress(subprocess.CalledProcessError):
        return int(subprocess.check_output(["pgrep", "--newest", "-x", "-P", str(process), name]))
    return None


class Container(Host):
    def boot(self) -> None:
        write_hosts(self.disk.with_suffix(".hosts"), self.name)
        namespaces = ["--mount", "--pid", "--kill-child", "--mount-proc", "--net"]
        with self._console.open("a") as console:
            self._unshare = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", "unshare", *namespaces, "bash", "-c", BOOT, "boot", self.name, IMAGE, uuid.uuid4().hex],
                cwd=self.disk.parent,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=console,
                text=True,
                start_new_session=True,
            )
        assert self._unshare.stdin and self._unshare.stdout and self._unshare.stdout.readline() == "prepared\n", self._console.read_text()
        self._plug_in(self._unshare.pid)
        print(file=self._unshare.stdin, flush=True)

        process = self._unshare.pid
        for name in ("bash", "systemd-nspawn", "systemd"):
            process = wait_for(f"{name} on {self.name}", lambda: _child_of(process, name), 30)
        self._init = process
        self._wait_for_boot()

    def cut_power(self) -> None:
        if self._unshare and self._unshare.poll() is not None:
            # The kernel removes the link of a machine that has shut down, but only after a while.
            subprocess.run(["ip", "link", "del", f"to-{self.name}"], capture_output=True, check=False)
            self._unshare.communicate()
            self._unshare, self._init = None, 0
        super().cut_power()

    def command(self, line: str) -> list[str]:
        variables = ["HOME=/root", "LANG=C.UTF-8", "PATH=/usr/sbin:/usr/bin", "DEBIAN_FRONTEND=noninteractive", *map("=".join, self.variables.items())]
        namespaces = ["--mount", "--uts", "--ipc", "--net", "--pid", "--cgroup", "--root", "--wd"]
        return ["nsenter", "-t", str(self._init), *namespaces, "env", "-i", *variables, "bash", "-ec", f"cd /root; {line}"]
