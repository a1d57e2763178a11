"""The lab's network. The test's own process is a part of it, and has no route to anywhere else."""

import ctypes
import os
import subprocess
from pathlib import Path

HOSTS = {"a": 11, "b": 12, "c": 13, "d": 14, "x": 21, "y": 22, "alice": 51, "bob": 52, "client": 100}
ADDRESSES = {name: f"10.0.0.{host}" for name, host in HOSTS.items()}
OWN_ADDRESS = "10.0.0.1"
BALANCER = "keys.example.com"
BRIDGE = "lan"
CLONE_NEWNS, CLONE_NEWNET = 0x00020000, 0x40000000


def system(*words: object) -> None:
    subprocess.run([str(word) for word in words], check=True)


def ip(command: str) -> None:
    system("ip", *command.split())


def write_hosts(file: Path, name: str) -> Path:
    file.write_text(f"127.0.0.1 localhost {name}\n{ADDRESSES['client']} {BALANCER}\n")
    return file


def enter(folder: Path) -> None:
    """Gives this process its own network and mounts. Call it before any thread starts."""
    assert ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNS | CLONE_NEWNET) == 0, f"the lab needs root: {os.strerror(ctypes.get_errno())}"
    system("mount", "--make-rprivate", "/")
    system("mount", "--bind", write_hosts(folder / "hosts", "test"), "/etc/hosts")
    if other_etcd := os.environ.get("STRONGROOM_ETCD"):
        system("mount", "--bind", other_etcd, "/usr/local/sbin")  # Strongroom looks there first
    ip("link set lo up")
    ip(f"link add {BRIDGE} address 02:00:00:00:00:01 up type bridge")
    ip(f"address add {OWN_ADDRESS}/24 dev {BRIDGE}")
    for name in [name for name in os.environ if name.startswith("AWS_") or name.lower().endswith("_proxy")]:
        del os.environ[name]
    os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
