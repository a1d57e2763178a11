"""The options that decide what a backup contains, where it is stored, and when it is deleted."""

import datetime
import json
import os
import shutil
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from folders import Folder, find
from machines.waiting import wait_for

REGION = "xx-north-1"
DAY = 24 * 3600


@pytest.fixture(scope="module")
def shared(site: Folder, partner: Folder, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The repository of a region, with a backup of each deployment. The region key is beside it."""
    repository = tmp_path_factory.mktemp("shared") / "repository"
    repository.mkdir()
    for folder in (site, partner):
        folder.run("backup repository set", repository, "--region", REGION, "--region-key", key_of(repository))

    # Each command mostly waits for its servers.
    with ThreadPoolExecutor() as pool:
        backups = [pool.submit(folder.run, "backup create --region", REGION) for folder in (site, partner)]
    for backup in backups:
        backup.result()
    return repository


def key_of(repository: Path) -> Path:
    return repository.with_name("region.key")


def set_age(file: Path, days: int) -> None:
    written = time.time() - days * DAY
    os.utime(file, (written, written))


def test_only_a_backup_for_the_region_reaches_its_repository(site: Folder, shared: Path) -> None:
    local = Path(site.json("backup create")["file"])

    stored = [row["backup"] for row in site.json("backup list --repository", shared) if row["cluster"] == site.cluster]
    assert stored and local.stem not in stored
    assert local.is_relative_to(site.path)


def test_backup_can_lack_the_kms(site: Folder) -> None:
    assert site.json("backup create --without-kms").get("kms_records") is None
    assert site.json("backup create")["kms_records"] > 0


def test_move_changes_only_the_repository_of_the_given_region(partner: Folder, shared: Path, tmp_path: Path) -> None:
    for name in ("first", "second"):
        Path(name).mkdir()
    partner.run("backup repository set first --region xx-south-1 --region-key", key_of(shared))
    before = {row["region"]: row["backups"] for row in partner.json("backup repository list")}

    partner.run("backup repository move second --region xx-south-1", *partner.admin)

    after = {row["region"]: row["backups"] for row in partner.json("backup repository list")}
    assert after == {**before, "xx-south-1": str(tmp_path / "second")}


def test_restore_chooses_the_given_cluster(site: Folder, partner: Folder, shared: Path, empty: Folder) -> None:
    plan = f"restore --dry-run --repository {shared} --region-key {key_of(shared)}"
    clusters = {row["backup"]: row["cluster"] for row in site.json("backup list --repository", shared)}

    assert "--cluster" in empty.run(plan, code=1)
    for cluster in (site.cluster, partner.cluster):
        assert clusters[find(r"(backup-[a-z2-7]{11,})", empty.run(plan, "--cluster", cluster))] == cluster


def test_dry_run_of_expire_deletes_no_backup(site: Folder, shared: Path) -> None:
    shutil.copytree(shared, "copy")
    backup = next(Path("copy").glob("backup-*.backup"))
    cluster = json.loads(backup.with_suffix(".json").read_text())["backup"]["content"]
    backup.with_suffix(".deleting").touch()
    expire = f"backup prune --repository copy --keep-days 0 --including-last-of {cluster}"

    assert f"{backup.stem} would be deleted" in site.run(expire, "--dry-run")
    assert backup.exists()
    site.run(expire)
    assert not backup.exists()


def test_expire_keeps_logs_for_the_given_days(site: Folder, shared: Path) -> None:
    shutil.copytree(shared, "copy")
    log = Path("copy/logs", site.cluster, "hsm-aaaaaaaaaaa")
    log.mkdir(parents=True)
    log.with_suffix(".folder").touch()
    piece = log / "0001.log.gz~0~4~4"
    piece.write_text("data")
    set_age(piece, days=30)
    Path("copy/logs", f"{site.cluster}~{log.name}~0001.log~expired").touch()

    for options in ("", "--keep-log-days 31"):
        site.run(f"backup prune --repository copy {options}")
        assert piece.exists()
    site.run("backup prune --repository copy --keep-log-days 29")
    assert not piece.exists()


def test_last_backup_of_a_lost_deployment_expires_only_on_request(partner: Folder, shared: Path, empty: Folder) -> None:
    made = datetime.date.today() - datetime.timedelta(days=5)
    cards = (card for card in shared.glob("backup-*.json") if partner.cluster in card.read_text())
    card = next(cards)
    content = json.loads(card.read_text())
    content["backup"]["created"] = f"{made}T00:00:00Z"
    Path("lost").mkdir()
    Path("lost", card.name).write_text(json.dumps(content))
    shutil.copy(card.with_suffix(".backup"), "lost")
    empty.run("backup repository set lost --region", REGION, "--region-key", key_of(shared))
    empty.run("endpoint enable")
    expire = f"backup repository expire --region {REGION} --cluster {partner.cluster} --yes"
    wait_for("the lost backup", lambda: card.stem in empty.run(expire, code=None))

    def deletion_after(days: int) -> str:
        return f"{card.stem} of {made} will be deleted on {made + datetime.timedelta(days=days)}"

    assert f"{card.stem} of {made} stays" in empty.run(expire)
    assert deletion_after(90) in empty.run(expire, "--including-last")
    assert deletion_after(40) in empty.run(expire, "--including-last", "--keep-days", 40)
