"""The table of long commands. test_steps.py kills them and pauses them."""

import json
from collections.abc import Callable
from dataclasses import dataclass
from typing import Literal

from commands import jobs
from commands.clusters import USES_NEW_REPOSITORY, follow_machines, follow_removal, lose, lose_majority
from commands.row import save
from commands.setups import write_other_answers
from machines.admins import ADMINS, ALICE, ROOTS, VAULT
from machines.lab import REGION, token_in
from machines.waiting import wait_for
from snapshots import Scene

Act = Callable[[Scene], object]
RESTORE = f"restore --repository /media/offsite --address 10.0.0.21 {ROOTS} {ADMINS}"


@dataclass(frozen=True)
class Procedure:
    name: str
    line: str
    on: str = "a"
    start: Literal["full", "single"] = "full"
    before: Act = lambda _: None

    # Checks what must be true after a kill, even if nobody repeats the command.
    after_kill: Act = lambda _: None

    # Checks the purpose, and tells the lab which machines serve now.
    after: Act = lambda _: None

    # The machine on which the rival runs the same line. By default, that is the same machine.
    rival_on: str = ""

    # Whether each complete run adds files or records, such as a backup. Then only their kinds are compared, not their numbers.
    makes_another: bool = False


def invite(scene: Scene) -> None:
    save(scene, TOKEN=token_in(scene.lab["a"].run("strongroom machine invite")))


def promise_bundle(scene: Scene) -> None:
    bundle = json.loads((scene.lab["a"].disk / "new.bundle").read_text())
    scene.promises.logins["bundle"] = bundle["pin"]
    scene.promises.access_keys["bundle"] = f"{bundle['access_key_id']}:{bundle['secret_access_key']}"


def check(machine: str, line: str) -> Act:
    return lambda scene: wait_for(line, lambda: scene.lab[machine].succeeds(line), seconds=30)


def check_new_repository(scene: Scene) -> None:
    for name in scene.lab.members:
        check(name, f"{USES_NEW_REPOSITORY} && strongroom backup list")(scene)


def check_advice_keeps_stolen(scene: Scene) -> None:
    status = scene.lab["a"].attempt("strongroom status").text
    assert "machine-leaving" not in status or "machine delete c --stolen" in status, status


def of_job(job: jobs.Job) -> Procedure:
    def check_all(scene: Scene) -> None:
        wait_for(job.name, lambda: all(job.effect(scene, scene.lab[name]) for name in scene.lab.members), seconds=30)
        job.after(scene)

    return Procedure(f"job-{job.name}", job.line, before=job.before, after=check_all, rival_on="b", makes_another=True)


PROCEDURES = [
    *map(of_job, jobs.JOBS),
    Procedure("new-address", jobs.SET_ADDRESS, "c", before=jobs.add_address, after=lambda scene: follow_machines(scene, "abc"), makes_another=True),
    Procedure("init", "init --answers answers.json --yes", "y", "single", before=write_other_answers, after=check("y", "strongroom status")),
    Procedure("store-move", "store move", start="single", after=check("a", "strongroom status | grep leader"), makes_another=True),
    Procedure("join", "join 10.0.0.11 --zone d --token $TOKEN --no-wait", "d", before=invite, after=lambda scene: follow_machines(scene, "abcd")),
    Procedure("remove", "machine delete c --no-wait", after=lambda scene: follow_removal(scene, "ab"), rival_on="b", makes_another=True),
    Procedure(
        "remove-stolen",
        "machine delete c --stolen --no-wait",
        after_kill=check_advice_keeps_stolen,
        after=lambda scene: follow_removal(scene, "ab"),
        rival_on="b",
        makes_another=True,
    ),
    Procedure("recover", f"machine recover --off a --off b --yes {ADMINS}", "c", before=lose_majority, after=lambda scene: follow_machines(scene, "c")),
    Procedure("restore", f"{RESTORE} --store etcd", "x", before=lambda scene: lose(scene, "abc", "x"), after=lambda scene: follow_machines(scene, "x")),
    Procedure(
        "drill",
        f"{RESTORE} --drill",
        "x",
        "single",
        after=check("x", "strongroom ready && ! strongroom backup repository list | grep offsite"),
    ),
    Procedure("backup", f"backup create --region {REGION}", start="single", makes_another=True),
    Procedure(
        "backup-test",
        f"backup verify {ROOTS} {ADMINS} --hsm-user web --password-file web.password",
        start="single",
        before=lambda scene: (scene.lab["a"].disk / "web.password").write_text(scene.promises.logins["web"].split(":")[1]),
        after_kill=check("a", "test ! -e strongroom/backup-test"),
        makes_another=True,
    ),
    Procedure(
        "new-repository",
        f"backup repository set /media/offsite-new --region-key {VAULT}/backups.key",
        before=check("a", "mkdir /media/offsite-new"),
        after=check_new_repository,
        rival_on="b",
    ),
    Procedure("cluster-key", f"cluster key rotate {ALICE}", rival_on="b", makes_another=True),
    Procedure("metadata-key", f"kms rotate {ALICE}", rival_on="b", makes_another=True),
    Procedure("app-create", f"app create shop --out new.bundle {ALICE}", after=promise_bundle),
    Procedure("app-rotate", f"app rotate web --out new.bundle {ALICE}", after=promise_bundle),
    Procedure("endpoint-certificate", "endpoint certificate renew", start="single"),
    Procedure("identity-cas", f"ceremony renew {ROOTS}", start="single", after=check("a", f"strongroom hsm certificate renew {ROOTS}")),
]
