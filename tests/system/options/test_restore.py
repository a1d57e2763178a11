"""The options of `restore`."""

from pathlib import Path

import pytest

from folders import Folder


@pytest.fixture(scope="module")
def backup(site: Folder, tmp_path_factory: pytest.TempPathFactory) -> Path:
    file = tmp_path_factory.mktemp("restore") / "site.backup"
    site.run("backup create --out", file)
    return file


def test_replace_endpoint_brings_the_users_of_the_backup(site: Folder, backup: Path, empty: Folder) -> None:
    empty.run("endpoint enable")
    empty.run("iam user create earlier")

    assert "--replace-endpoint" in empty.restore(site, backup, code=1)
    assert "earlier" in empty.run("iam user list")
    empty.restore(site, backup, "--replace-endpoint")

    assert "earlier" not in empty.run("iam user list")
    assert empty.json("iam account list") == site.json("iam account list")
    assert [(hsm["zone"], hsm["root_of_trust"]) for hsm in empty.hsms] == [("a", "file")]


def test_restored_hsm_gets_the_given_zone_and_root_of_trust(site: Folder, backup: Path, empty: Folder) -> None:
    options = "--without-kms", "--zone", "c", "--root-of-trust", "passphrase"

    empty.restore(site, backup, *options, stdin="correct-horse-battery\n" * 3)

    assert [(hsm["zone"], hsm["root_of_trust"]) for hsm in empty.hsms] == [("c", "passphrase")]
