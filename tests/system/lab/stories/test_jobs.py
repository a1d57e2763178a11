"""Jobs while a machine is down, a machine that has lost its address, and a site that returns after a restore."""

import pytest

from checks.load import no_call_fails
from commands import jobs
from commands.clusters import CUSTOMER_CA, SHOWN_SERIAL, SIGN_REQUEST, follow_machines
from machines import etcd
from machines.admins import ADMINS, ALICE, REQUEST, ROOTS, VAULT
from machines.lab import BACK_UP, STATUS, Lab, at_once, page
from machines.waiting import wait_for
from snapshots import Scene, Snapshots


@pytest.mark.parametrize("job", [job for job in jobs.JOBS if job is not jobs.UPGRADE], ids=lambda job: str(job.name))
def test_machine_that_was_down_does_its_part_when_it_returns(scene: Scene, job: jobs.Job) -> None:
    lab = scene.lab
    job.before(scene)
    lab.cut_power("c")
    with no_call_fails(scene):
        result = lab.admins.attempt(lab["a"], f"strongroom {job.line}")
    assert result.code == 1 and "stays open, because c does not serve" in result.text, result.text
    assert ("Keep the old shares" in result.text) == (job is jobs.SHARES)
    assert f"the job {job.name} is open, and waits for c" in lab["b"].attempt(STATUS).text
    wait_for("the parts of a and b", lambda: all(job.effect(scene, lab[name]) for name in "ab"))

    lab.start("c")
    wait_for("the part of c", lambda: job.effect(scene, lab["c"]) and "job-open" not in lab["b"].attempt(STATUS).text)
    if job is not jobs.CERTIFICATES:
        lab["a"].run(f"strongroom {job.line}")  # needs no new approvals
    job.after(scene)
    lab.restart("abc")
    scene.settle()


def test_upgrade_waits_for_a_machine_that_is_down(scene: Scene) -> None:
    lab = scene.lab
    jobs.patch(scene)
    lab.cut_power("c")
    lab["a"].assert_refuses("strongroom upgrade --check", "would wait, because c does not serve")
    with no_call_fails(scene):
        running = lab["a"].begin("strongroom upgrade </dev/null")
        wait_for("the command to wait", lambda: "a restarts when c serves" in running.text)
        assert not any(jobs.runs_installed_code(scene, lab[name]) for name in "ab")
        lab.start("c")
        assert (result := running.wait()).code == 0, result.text
    assert all(jobs.runs_installed_code(scene, lab[name]) for name in "abc")
    assert "handed over to version" in lab["a"].run(f"strongroom audit list --operation Unseal {ALICE}")
    scene.settle()


@pytest.mark.parametrize("job", [job for job in jobs.JOBS if job is not jobs.UPGRADE], ids=lambda job: str(job.name))
def test_waiting_command_holds_up_no_other_job(scene: Scene, job: jobs.Job) -> None:
    lab = scene.lab
    job.before(scene)
    lab.cut_power("c")
    upgrade = lab["a"].begin("strongroom upgrade </dev/null")
    wait_for("the upgrade to wait", lambda: "a restarts when c serves" in upgrade.text)

    assert "stays open, because c does not serve" in lab.admins.attempt(lab["b"], f"strongroom {job.line}").text
    wait_for("the parts of a and b", lambda: all(job.effect(scene, lab[name]) for name in "ab"))

    lab.start("c")
    assert (result := upgrade.wait()).code == 0, result.text
    wait_for("the part of c", lambda: job.effect(scene, lab["c"]))


@pytest.mark.parametrize(
    ("job", "other"),
    [
        (jobs.CERTIFICATES, f"{jobs.CERTIFICATES.line} --keep-cluster-certificate"),
        (jobs.REPOSITORY, "backup repository move /media/offsite --no-wait"),
        (jobs.REPOSITORY, f"backup repository set /media/offsite --region-key {VAULT}/backups.key"),
        (jobs.RECEIVER, jobs.RECEIVER.line.replace("siem", "other")),
        (jobs.SHARES, f"shares rotate {VAULT}/shares --no-wait"),
    ],
    ids=["certificates", "repository", "region-store", "receiver", "shares"],
)
def test_command_does_not_take_an_open_job_with_other_arguments_for_its_own(scene: Scene, job: jobs.Job, other: str) -> None:
    lab = scene.lab
    job.before(scene)
    lab.cut_power("c")
    assert "stays open" in lab.admins.attempt(lab["a"], f"strongroom {job.line}").text
    lab["b"].assert_refuses(f"strongroom {other}", "is still open")


def test_returning_machine_does_not_bring_a_deleted_receiver_back(scene: Scene) -> None:
    lab, a = scene.lab, scene.lab["a"]
    jobs.RECEIVER.before(scene)
    lab.cut_power("c")
    assert "stays open" in lab.admins.attempt(a, f"strongroom {jobs.RECEIVER.line}").text
    with a.edited("hsms/*/hsm.json") as settings:
        settings["audit"]["forward"] = []
    a.attempt("strongroom machine restart </dev/null")
    assert lab.admins.approve(a.wait_until_shows("strongroom status", REQUEST.pattern), a)
    wait_for("the deletion on b", lambda: "siem" not in lab["b"].file("hsms/*/hsm.json").read_text())

    lab.start("c")
    wait_for("the end of the job", lambda: "no open job" in a.attempt("strongroom job resume").text)
    assert not any("siem" in lab[name].file("hsms/*/hsm.json").read_text() for name in "abc")


def test_returning_machine_keeps_the_certificate_that_admins_have_installed_since(scene: Scene) -> None:
    lab, a = scene.lab, scene.lab["a"]
    jobs.CERTIFICATES.before(scene)
    lab.cut_power("c")
    assert "stays open" in lab.admins.attempt(a, f"strongroom {jobs.CERTIFICATES.line}").text

    # This certificate ends before the job's one.
    a.run(f"strongroom cluster certificate request --out cluster.csr && {SIGN_REQUEST}")
    a.run(f"strongroom cluster certificate renew --certificate cluster.crt --trust-anchor {CUSTOMER_CA} {ADMINS}")
    installed = a.run("openssl x509 -in cluster.crt -noout -serial")

    lab.start("c")
    wait_for("the end of the job", lambda: "no open job" in a.attempt("strongroom job resume").text)
    wait_for("the admins' certificate", lambda: all(lab[name].run(SHOWN_SERIAL) == installed for name in "abc"))


def test_other_name_of_the_repository_is_not_called_the_former_one(scene: Scene) -> None:
    (scene.lab.media / "link").symlink_to("offsite")
    for name in ("offsite/", "link"):
        assert "no new backups" not in scene.lab.admins.run(scene.lab["a"], f"strongroom backup repository move /media/{name} --no-wait")


def test_upgrade_needs_the_holders_on_each_machine_if_the_hand_over_is_forbidden(scene: Scene) -> None:
    lab = scene.lab
    lab.admins.run(lab["a"], f"strongroom setting set restart-unsealed off {ALICE}")
    jobs.patch(scene)
    assert "have the passphrase or shares ready" in lab["a"].run("strongroom upgrade --check 2>&1")
    lab["a"].assert_refuses("true | strongroom machine restart", "restart-unsealed is off")
    lab["a"].assert_refuses("true | strongroom upgrade", "needs a person on a.*restart-unsealed is off")
    lab["a"].run("strongroom ready")
    lab["a"].assert_refuses("strongroom upgrade", "needs a person on b", lab.shares)
    lab["b"].assert_refuses("strongroom job resume", "needs a person on c", lab.shares)
    lab["c"].run("strongroom job resume", lab.shares)
    assert all(jobs.runs_installed_code(scene, lab[name]) for name in "abc")
    scene.settle()


@pytest.mark.parametrize("command", ["upgrade", "job resume"])
def test_upgrade_that_continues_a_job_also_covers_later_patches(scene: Scene, command: str) -> None:
    lab = scene.lab
    lab.admins.run(lab["a"], f"strongroom setting set restart-unsealed off {ALICE}")
    lab["c"].patch()
    lab["a"].assert_refuses("strongroom upgrade </dev/null", "needs a person on c")
    lab["a"].patch()
    lab["c"].assert_refuses(f"strongroom {command}", "needs a person on a", lab.shares)


def test_shares_are_replaced_after_wrong_shares_and_a_cancelled_job(scene: Scene) -> None:
    lab, line = scene.lab, f"strongroom {jobs.SHARES.line}"
    jobs.SHARES.before(scene)
    result = lab.admins.attempt(lab["a"], line.replace("both-shares", "shares/share-1-*"))
    assert result.code == 1 and "needs a person on a" in result.text, result.text
    lab.cut_power("c")
    assert "stays open" in lab["a"].attempt(line).text
    lab["a"].run("strongroom job cancel")

    lab.start("c")
    result = lab.admins.attempt(lab["a"], line)
    assert result.code == 1 and "needs a person on c" in result.text, result.text
    lab["c"].run(f"strongroom job resume <{VAULT}/both-shares")
    assert all(jobs.has_new_shares(scene, lab[name]) for name in "abc")
    assert "Nothing was replaced" in lab["b"].run(line)


def test_machine_serves_at_its_old_address_until_admins_approve_the_new_one(scene: Scene) -> None:
    c = scene.lab["c"]
    jobs.add_address(scene)
    c.assert_refuses(f"strongroom {jobs.SET_ADDRESS}", "waits for 2 admins")
    assert jobs.NEW_ADDRESS not in c.run("ss --listening --tcp --numeric")


def test_machine_keeps_its_address_if_another_one_fails_while_the_admins_decide(scene: Scene) -> None:
    lab, c = scene.lab, scene.lab["c"]
    jobs.add_address(scene)
    move = c.begin(f"strongroom machine set-address {jobs.NEW_ADDRESS}")
    wait_for("the request", lambda: REQUEST.search(move.text))
    lab.cut_power("b")
    lab["a"].wait_until_succeeds("strongroom ready")
    assert lab.admins.approve(move.text, lab["a"])
    assert "only while all other machines serve" in move.wait().text
    assert jobs.NEW_ADDRESS not in c.run("ss --listening --tcp --numeric")


def test_two_machines_that_move_together_keep_serving(scene: Scene) -> None:
    """A machine whose command is refused stays at the address that the load balancer knows."""
    lab, addresses = scene.lab, {"b": "10.0.0.22", "c": jobs.NEW_ADDRESS}
    moves = {}
    for name, address in addresses.items():
        lab[name].add_address(address)
        moves[name] = lab[name].begin(f"strongroom machine set-address {address}")
    wait_for("the requests", lambda: all(REQUEST.search(move.text) for move in moves.values()))
    assert all(at_once(lambda move: lab.admins.approve(move.text, lab["a"]), moves.values()))

    codes = {name: move.wait().code for name, move in moves.items()}
    assert 0 in codes.values()
    for name, address in addresses.items():
        assert (f"{address}:2226" in lab[name].run("ss --listening --tcp --numeric")) == (codes[name] == 0)


def test_removal_of_a_lost_machine_finishes_a_job(scene: Scene) -> None:
    lab = scene.lab
    jobs.RECEIVER.before(scene)
    lab.cut_power("c")
    assert lab.admins.attempt(lab["a"], f"strongroom {jobs.RECEIVER.line}").code == 1
    lab.admins.run(lab["a"], "strongroom machine delete c --no-wait")
    lab["a"].wait_until_refuses("strongroom job resume", "has no open job")


def test_address_changes_after_the_old_one_is_gone(scene: Scene) -> None:
    lab, line = scene.lab, page("c", "machine set-address") + " --no-wait"
    lab.cut_power("bc")
    lab["c"].address = jobs.NEW_ADDRESS
    lab.power_on("c")
    assert "machine set-address" in lab["c"].wait_until_refuses(STATUS, "address-changed")
    lab["c"].assert_refuses(line, "only while all other machines serve", lab.shares)

    lab.start("b")
    lab["a"].wait_until_succeeds("strongroom ready")
    with no_call_fails(scene):
        lab.assert_as_shown("c", "machine set-address", lab.admins.run(lab["c"], line, lab.shares))
    follow_machines(scene, "abc")
    scene.settle()
    lab.restart("abc")
    scene.settle()


def test_only_machine_changes_its_address(lab: Lab, snapshots: Snapshots) -> None:
    scene = snapshots.start(lab, snapshots.first)
    lab.cut_power("a")
    lab["a"].address = jobs.NEW_ADDRESS
    lab.power_on("a")
    assert "--update-from" in lab.admins.run(lab["a"], f"strongroom {jobs.SET_ADDRESS}", lab.shares)
    lab.restart("a")
    lab.wait_until_healthy()
    lab["b"].boot()
    lab.join(lab["b"], lab["a"])
    assert jobs.NEW_ADDRESS in lab["b"].run(STATUS)
    assert scene.lab["b"].succeeds("strongroom ready")


def test_old_site_learns_of_the_restore_before_it_is_unsealed(scene: Scene) -> None:
    lab = scene.lab
    jobs.RECEIVER.before(scene)
    lab.cut_power("c")
    assert lab.admins.attempt(lab["a"], f"strongroom {jobs.RECEIVER.line}").code == 1
    lab["a"].run(BACK_UP)
    lab.cut_power("ab")
    earlier = set((lab.media / "offsite").rglob("backup-*.json"))
    lab["x"].boot()
    lab["x"].run(f"strongroom restore --repository /media/offsite --store etcd --address {lab['x'].address} {ROOTS} {ADMINS}", lab.shares)
    lab["x"].assert_refuses("strongroom job resume", "has no open job")
    wait_for("the restored cluster's own backup", lambda: set((lab.media / "offsite").rglob("backup-*.json")) - earlier)

    lab.power_on("ab")
    status = lab["a"].wait_until_refuses(STATUS, "restored-elsewhere")
    assert "strongroom unseal" not in status, status
    lab["b"].assert_refuses("strongroom unseal </dev/null", "may have been restored elsewhere")
    assert "restored-elsewhere" not in lab["x"].attempt(STATUS).text


def test_member_that_etcd_reports_as_damaged_is_replaced(scene: Scene) -> None:
    lab = scene.lab
    damaged = etcd.member_id(lab["b"])
    etcd.post(lab["a"], "maintenance/alarm", action="ACTIVATE", memberID=damaged, alarm="CORRUPT")
    wait_for("the copy of the damaged data", lambda: lab["b"].files("clusters/*/machine/old-data-*"))
    scene.settle()
    assert etcd.member_id(lab["b"]) != damaged
