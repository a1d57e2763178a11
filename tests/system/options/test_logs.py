"""The options of commands that send, verify and summarise logs."""

import datetime
import tarfile
import time
from pathlib import Path

import web
from folders import ROOT, Folder
from machines.waiting import wait_for


def test_only_a_receiver_with_calls_gets_the_trail(partner: Folder) -> None:
    with web.serve() as server:
        create = "audit receiver create --ca web-ca.crt"
        partner.run(create, "events", "--address", f"{server.url}/events", *partner.admin)
        partner.run(create, "calls", "--address", f"{server.url}/calls", "--calls", *partner.admin)

        partner.create_kms_key(Description="only in the trail")

        wait_for("the call", lambda: "only in the trail" in server.posted.get("/calls", ""))
        wait_for("an event", lambda: "Login" in server.posted.get("/events", ""))
        assert "only in the trail" not in server.posted["/events"]


def test_evidence_ends_at_the_given_time(site: Folder) -> None:
    Path("password").write_text("correct-horse")
    site.run("user create early_user --password-file password", *site.admin)
    end = int(time.time()) + 1
    wait_for("the end of the period", lambda: time.time() > end + 1)
    site.run("user create late_user --password-file password", *site.admin)

    def list_created(name: str, *options: str) -> list[str]:
        site.run("evidence create --out", name, *options, *site.admin, code=None)
        report = Path(name, "evidence.json").read_text()
        return [user for user in ("early_user", "late_user") if user in report]

    until = datetime.datetime.fromtimestamp(end, datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
    assert list_created("all") == ["early_user", "late_user"]
    assert list_created("period", "--until", until) == ["early_user"]


def test_deleted_calls_are_a_fault_only_within_the_given_days(empty: Folder) -> None:
    with tarfile.open(ROOT / "tests/data/released/format-10.tar.gz") as archive:
        archive.extractall()
    verify = "trail verify --folder deployment/trail --root deployment/ceremony/owner-root.crt"
    for file in Path("deployment/trail").glob("2026-12-21.0001.jsonl*"):
        file.unlink()

    assert "before their retention had ended" in empty.run(verify, "--keep-log-days", 36500, code=1)
    assert "Older calls were deleted" in empty.run(verify, "--keep-log-days", 1)
