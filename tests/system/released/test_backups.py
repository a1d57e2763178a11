"""Each backup in the stored deployments restores. The lab restores that of machines-0.1.tar.gz."""

import tarfile
from pathlib import Path

import pytest

from folders import ROOT, find, run, temporary_folder


def list_backups() -> list[tuple[Path, str]]:
    """A later archive often contains the backups of an earlier one. Each is listed once."""
    by_content: dict[bytes, tuple[Path, str]] = {}
    for pack in sorted((ROOT / "tests/data/released").glob("*.tar.gz")):
        with tarfile.open(pack) as archive:
            for member in archive:
                if member.name.startswith("deployment/") and member.name.endswith(".backup") and (file := archive.extractfile(member)):
                    by_content.setdefault(file.read(), (pack, member.name))
    return list(by_content.values())


@pytest.mark.parametrize(("pack", "name"), list_backups(), ids=lambda value: Path(value).name)
def test_backup_restores(pack: Path, name: str, tmp_path: Path) -> None:
    run("tar", "-C", tmp_path, "-xzf", pack)
    old, backup = tmp_path / "deployment", tmp_path / name
    header = backup.read_bytes().partition(b"\n")[0].decode()
    root_key = old / "hsms" / find(r"(hsm-[2-7a-z]{11})", header) / "root.key"
    options = ["--without-kms"] if int(header.split()[1]) < 3 else []  # Such a backup has no KMS.
    with temporary_folder() as new:
        new.run("restore --drill --backup", backup, "--root-key", root_key, "--ceremony", old / "ceremony", *options)
        new.run("store accept --as admin --as-password-file", old / "customer/admin.password")
        new.wait_until_ready()
        if (new.path / "kms").exists():
            assert "Keys" in new.aws("kms").list_keys()
