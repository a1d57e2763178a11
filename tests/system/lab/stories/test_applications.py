"""An application with every kind of credential is revoked, and the probe asks every machine."""

import json
import time
from datetime import datetime

import pytest

from machines.admins import ALICE, REQUEST
from machines.lab import ANSWERS, Lab, find
from machines.waiting import wait_for
from probe.probe import assert_kept
from probe.services import Services
from snapshots import Scene, Snapshots


def add_application(scene: Scene, name: str) -> list[str]:
    """Returns the names by which the probe knows its credentials, apart from the passwords."""
    lab, promises, a = scene.lab, scene.promises, scene.lab["a"]
    lab.admins.run(a, f"strongroom app create {name} --out /media/{name}-1.bundle {ALICE}")
    lab.admins.run(a, f"strongroom app rotate {name} --out /media/{name}-2.bundle {ALICE}")
    a.run(f"strongroom iam policy create all --user {name} --policy-file /media/allow.json")
    for number in (1, 2):
        bundle = json.loads((lab.media / f"{name}-{number}.bundle").read_text())
        promises.logins[f"{name}-password-{number}"] = bundle["pin"]
        promises.access_keys[f"{name}-{number}"] = f"{bundle['access_key_id']}:{bundle['secret_access_key']}"
    session = Services(lab, a.address).aws(promises.access_keys[f"{name}-1"], "sts", "get_session_token")["Credentials"]
    promises.access_keys[f"{name}-session"] = f"{session['AccessKeyId']}:{session['SecretAccessKey']}:{session['SessionToken']}"
    promises.vault_tokens[name] = a.run(f"strongroom vault token create {name} --user {name} 2>/dev/null").strip()
    a.run(f"strongroom kmip client create {name} --user {name} --scope db --out /media/{name}")
    promises.kmip_clients.append(name)
    return [name, f"{name}-1", f"{name}-2", f"{name}-session"]


def test_every_credential_of_a_revoked_application_fails_on_every_machine(lab: Lab, snapshots: Snapshots) -> None:
    scene = snapshots.start(lab, snapshots.full)
    promises, b = scene.promises, lab["b"]
    without_approvals = add_application(scene, "shop")
    scene.settle()

    first = b.attempt(f"strongroom app revoke shop {ALICE}")
    assert first.code == 1 and REQUEST.search(first.text) and "password of shop and its logins may still work" in first.text, first.text
    promises.withdrawn += without_approvals
    assert_kept(lab, promises)

    assert "no credential of shop works any more" in lab.admins.run(b, f"strongroom app revoke shop {ALICE}")
    promises.withdrawn += ["shop-password-1", "shop-password-2"]
    assert_kept(lab, promises)


def test_repeated_init_does_not_bring_a_deleted_application_back(scene: Scene) -> None:
    lab, a = scene.lab, scene.lab["a"]
    lab.admins.run(a, f"strongroom app create archive --out /media/archive.bundle {ALICE}")
    lab.admins.run(lab["b"], f"strongroom app delete web --new-owner archive --yes {ALICE}")

    assert "web is not created" in a.attempt(f"strongroom init {ANSWERS}").text
    assert "web" not in a.run("strongroom app list")


def test_application_with_the_name_of_an_admin_is_refused(scene: Scene) -> None:
    scene.lab["a"].assert_refuses("strongroom app create bob --kms-only --out /media/bob.bundle", "is named bob")


def test_overlap_begins_with_the_approval(scene: Scene) -> None:
    lab = scene.lab
    rotation = lab["a"].begin(f"strongroom app rotate web --overlap 1h --out /media/late.bundle {ALICE} --wait")
    wait_for("the request", lambda: REQUEST.search(rotation.text))
    time.sleep(5)
    approved = time.time()
    assert lab.admins.approve(rotation.text, lab["a"])
    printed = find(r"former ones end at (.*)Z", rotation.wait().text)
    assert datetime.fromisoformat(f"{printed}+00:00").timestamp() >= approved + 3599
    assert printed in lab["a"].run(f"strongroom app show web {ALICE}")


@pytest.mark.parametrize("signal", ["TERM", "KILL"])
def test_interrupted_waits_for_a_rotation_do_not_lock_the_application(scene: Scene, signal: str) -> None:
    lab, line = scene.lab, f"strongroom app rotate web --out /media/late.bundle {ALICE}"
    for _ in range(6):
        lab["a"].run(f": >said; {line} --wait >said 2>&1 & until grep -q 'waits for' said; do kill -0 $! || exit; sleep 0.2; done; kill -{signal} $!; wait")
    assert "CKR_PIN_INCORRECT" not in lab["a"].run(f"strongroom audit list --hsm-user web {ALICE}")

    lab.admins.run(lab["a"], line)
    assert_kept(lab, scene.promises)


def test_rotation_that_waits_during_a_revocation_gets_no_overlap(scene: Scene) -> None:
    lab, line = scene.lab, f"strongroom app rotate web --out /media/late.bundle {ALICE}"
    rotation = lab["a"].begin(f"{line} --wait")
    wait_for("the request", lambda: REQUEST.search(rotation.text))
    lab["b"].assert_refuses(f"strongroom app revoke web {ALICE}", "may still work")
    assert lab.admins.approve(rotation.text, lab["a"])
    refusal = rotation.wait()
    assert refusal.code == 1 and "The revocation of web has not finished" in refusal.text, refusal.text


def test_revocation_also_ends_what_was_created_while_it_waited(scene: Scene) -> None:
    lab, promises, b = scene.lab, scene.promises, scene.lab["b"]
    lab.admins.run(b, f"strongroom app create shop --out /media/shop.bundle {ALICE}")
    revocation = lab["a"].begin(f"strongroom app revoke shop {ALICE} --wait")
    wait_for("the request", lambda: REQUEST.search(revocation.text))
    lab.admins.run(b, f"strongroom app rotate shop --overlap 1s --out /media/late.bundle {ALICE}")
    bundle = json.loads((lab.media / "late.bundle").read_text())
    promises.access_keys["late"] = f"{bundle['access_key_id']}:{bundle['secret_access_key']}"
    promises.vault_tokens["late"] = b.run("strongroom vault token create late --user shop 2>/dev/null").strip()

    assert lab.admins.approve(revocation.text, lab["a"])
    assert "no credential of shop works any more" in revocation.wait().text
    promises.withdrawn.append("late")
    assert_kept(lab, promises)


def test_deletion_checks_the_new_owner_again_after_its_wait(scene: Scene) -> None:
    lab = scene.lab

    def generate(name: str) -> None:
        pin = json.loads((lab.media / f"{name}.bundle").read_text())["pin"]
        lab["a"].run(f"CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN='{pin}' cloudhsm-cli key generate-symmetric aes --label data --key-length-bytes 32")

    for name in ("shop", "heir"):
        lab.admins.run(lab["a"], f"strongroom app create {name} --out /media/{name}.bundle {ALICE}")
    generate("shop")
    deletion = lab["a"].begin(f"strongroom app delete shop --new-owner heir --yes {ALICE} --wait")
    wait_for("the request", lambda: REQUEST.search(deletion.text))
    generate("heir")

    assert lab.admins.approve(deletion.text, lab["a"])
    assert "same label or id" in deletion.wait().text


# What happens while a command waits for admins, and the words with which the command must then stop.
REPLACEMENT = [f"app delete shop --new-owner web --yes {ALICE}", f"app create shop --out /media/again.bundle {ALICE}"]
NEW_KEY = "kms create-alias --alias-name alias/shop --target-key-id $(aws kms create-key --query KeyMetadata.KeyId --output text)"
REGISTER_KEY = """
openssl genpkey -algorithm RSA -quiet -out thief.key && openssl pkey -in thief.key -pubout -out thief.pub
(
    echo 'login --username web --role crypto-user --password {password}'
    echo 'quorum token-sign generate --service registration --token thief.token'
    until [ -s thief.token ]; do sleep 0.2; done
    strongroom approve thief.token --as web --key thief.key --yes >&2
    echo 'user change-quorum token-sign register --public-key thief.pub --signed-token thief.token'
    echo quit
) | cloudhsm-cli interactive
"""
MEANWHILE = {
    "replaced": ("delete shop --yes", [f"strongroom {line}" for line in REPLACEMENT], "created or deleted meanwhile"),
    "replaced-in-rotation": ("rotate shop --out /media/late.bundle", [f"strongroom {line}" for line in REPLACEMENT], "created or deleted meanwhile"),
    "new-key": ("delete shop", [f"aws {NEW_KEY}"], "Add --yes"),
    "written-file": ("rotate shop --out /media/late.bundle", ["touch /media/late.bundle"], "has written /media/late.bundle meanwhile"),
    "taken-name": ("create other --out /media/late.bundle", ["strongroom app create other --kms-only --out /media/first.bundle"], "already a user"),
}


@pytest.mark.parametrize(("line", "changes", "cause"), MEANWHILE.values(), ids=MEANWHILE.keys())
def test_command_checks_again_after_its_wait(scene: Scene, line: str, changes: list[str], cause: str) -> None:
    lab, a = scene.lab, scene.lab["a"]
    lab.admins.run(a, f"strongroom app create shop --out /media/shop.bundle {ALICE}")
    command = a.begin(f"strongroom app {line} {ALICE} --wait")
    wait_for("the request", lambda: REQUEST.search(command.text))
    for change in changes:
        lab.admins.run(a, change)
    users = a.run("strongroom user list")

    assert lab.admins.approve(command.text, a)
    assert (result := command.wait()).code == 1 and cause in result.text, result.text
    assert a.run("strongroom user list") == users and not (lab.media / "late.bundle.new").exists()


def test_revocation_ends_the_credentials_of_an_iam_user_from_the_time_of_its_wait(scene: Scene) -> None:
    lab, a = scene.lab, scene.lab["a"]
    lab.admins.run(a, f"strongroom app create shop --out /media/shop.bundle {ALICE}")
    revocation = a.begin(f"strongroom app revoke shop {ALICE} --wait")
    wait_for("the request", lambda: REQUEST.search(revocation.text))
    for line in REPLACEMENT:
        lab.admins.run(lab["b"], f"strongroom {line}")

    assert lab.admins.approve(revocation.text, a)
    assert json.loads((lab.media / "again.bundle").read_text())["access_key_id"] in revocation.wait().text


def test_bundle_is_from_the_time_of_the_approval(scene: Scene) -> None:
    lab, a = scene.lab, scene.lab["a"]
    rotation = a.begin(f"strongroom app rotate web --out /media/late.bundle {ALICE} --wait --yes")
    wait_for("the request", lambda: REQUEST.search(rotation.text))
    lab.admins.run(lab["b"], f"strongroom app rotate web --overlap 2h --out /media/early.bundle {ALICE}")
    assert lab.admins.approve(rotation.text, a)
    assert (result := rotation.wait()).code == 0, result.text
    for name in ("early", "late"):
        lab.client.run(f"strongroom connect /media/{name}.bundle --dir /srv/connected")


def test_revocation_removes_a_key_that_a_thief_registers_while_it_waits(scene: Scene) -> None:
    lab, a = scene.lab, scene.lab["a"]
    revocation = a.begin(f"strongroom app revoke web {ALICE} --wait")
    wait_for("the request", lambda: REQUEST.search(revocation.text))
    lab["b"].run(REGISTER_KEY.format(password=scene.promises.logins["web"].split(":")[1]))
    assert "approval key" in a.run(f"strongroom app show web {ALICE}")

    assert lab.admins.approve(revocation.text, a)
    wait_for("the second request", lambda: len(set(REQUEST.findall(revocation.text))) == 2)
    assert lab.admins.approve(revocation.text, a)
    assert "no credential of web works any more" in revocation.wait().text
    assert "approval key" not in a.run(f"strongroom app show web {ALICE}")


def test_command_waits_through_an_upgrade(scene: Scene) -> None:
    lab, a = scene.lab, scene.lab["a"]
    rotation = a.begin(f"strongroom app rotate web --out /media/late.bundle {ALICE} --wait")
    wait_for("the request", lambda: REQUEST.search(rotation.text))
    a.patch()
    lab["b"].run("strongroom upgrade </dev/null")

    assert lab.admins.approve(rotation.text, a)
    assert (result := rotation.wait()).code == 0, result.text
