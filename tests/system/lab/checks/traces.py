"""Finds what a command has left behind: changed records and files, and secrets in logs."""

import hashlib
import re
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from machines import etcd
from machines.lab import Lab
from machines.machine import Machine

LOGS = r"\.log(\.\d+)?$|/(audit|trail|commands|logs|other-logs|audit-of-lost-hsms|tested-backups)/"

# The servers write these by themselves.
BOOKKEEPING = re.compile(
    "|".join(
        [
            LOGS,
            r"lock$|\.pid$|\.db(-\w+)?$|anchor$|/member/|/etcd/|/offsite[^/]*/|/regions/[^/]+/backups/|/backup-positions/",
            r"/(time|usage|audit-forward-[^/]+|cloudhsm-api|etcd-members|members|machines|last-used|key-uses|had-records)\.json$",
            r"/(last-contact(\.next)?|last-backup|backup-check|backup-epoch|common-settings|withdrawn|trusted\.loaded|etcd\.version|kmip-scopes|kmip-certificates|db-at-start)$",
            r"/(records|last-members|members|kms-keys)\.sealed$|/clusters/[^/]+/identity-ca$",
            r"/clusters/[^/]+/seen-kms-servers$",
            r"/check-request$",  # only makes the servers check the backup repository before the regular time
        ]
    )
)


def files_in(*folders: Path) -> list[Path]:
    """Symbolic links are left out, because their targets are paths inside a machine."""
    return [path for folder in folders for path in _walk(folder)]


def read_records(lab: Lab) -> dict[str, str]:
    """Returns nothing while no member of etcd runs."""
    for machine in map(lab.__getitem__, lab.members):
        with suppress(OSError):
            if machine.is_on and machine.files("clusters/*/machine/data-*"):
                return etcd.read_records(machine)
    return {}


def read_state(lab: Lab, machine: Machine) -> dict[str, str]:
    """Returns a version of each record of the cluster, and of each file of this machine and of /media."""
    state = read_records(lab)
    for file in files_in(machine.disk, lab.media):
        with suppress(FileNotFoundError):
            if not BOOKKEEPING.search(str(file)):
                state[str(file.relative_to(lab.folder))] = _version_of(file)
    return state


def changes(before: dict[str, str], after: dict[str, str]) -> list[str]:
    return sorted({name for name, _ in before.items() ^ after.items()})


def peoples_secrets(lab: Lab) -> list[str]:
    """Returns the passwords and the shares. No machine may store them."""
    return [file.read_text().strip().splitlines()[-1] for pattern in ("vault/[!n]*.password", "vault/shares/share-?-*.txt") for file in lab.media.glob(pattern)]


def find_secrets(files: Iterable[Path], secrets: list[str]) -> list[str]:
    found = []
    for file in files:
        with suppress(FileNotFoundError), file.open("rb") as opened:
            # Longer files are reserved space.
            content = opened.read(4 << 20)
            found += [f"{file} contains {secret}" for secret in secrets if secret.encode() in content]
    return found


def find_logged(lab: Lab, secrets: list[str]) -> list[str]:
    return find_secrets((file for file in files_in(lab.folder) if re.search(LOGS, str(file))), secrets + peoples_secrets(lab))


def _version_of(file: Path) -> str:
    """The kernel writes to an attached volume at any time, so only its size counts."""
    return str(file.stat().st_size) if file.suffix == ".volume" else hashlib.sha256(file.read_bytes()).hexdigest()


def _walk(folder: Path) -> Iterable[Path]:
    with suppress(FileNotFoundError):
        for path in folder.iterdir():
            if not path.is_symlink():
                yield from _walk(path) if path.is_dir() else filter(Path.is_file, [path])
