"""Each answered call is found after a machine has left, and after a restore from before a change of the repository."""

import json
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

import pytest

from machines.admins import ALICE, PASSWORDS, VAULT
from machines.lab import BACK_UP, REGION, find
from machines.waiting import wait_for
from snapshots import Scene

SEARCH = "strongroom trail list --since 1d --operation GenerateRandom --json"


def call(scene: Scene, machine: str) -> str:
    return str(scene.promises.kms(scene.lab, machine, "generate_random", NumberOfBytes=1)["ResponseMetadata"]["RequestId"])


def test_removal_loses_no_call(scene: Scene) -> None:
    lab, b = scene.lab, scene.lab["b"]
    answered = [call(scene, "c")]
    with ThreadPoolExecutor() as pool:
        removal = pool.submit(lab.admins.run, b, "strongroom machine delete c --no-wait")

        def call_until_removed() -> bool:
            with suppress(Exception):
                answered.append(call(scene, "c"))
            return removal.done()

        wait_for("the removal", call_until_removed, 300)
        removal.result()
    lab["c"].cut_power()

    found = b.run(SEARCH)
    assert "unknown-end" not in found and not [one for one in answered if one not in found]
    b.run(f"strongroom evidence create --out report --as alice --as-password-file {VAULT}/alice.password")  # It fails if the evidence has a gap.


@pytest.mark.parametrize("place", ["offsite", "elsewhere"])
def test_restore_keeps_the_present_repository_and_key(scene: Scene, place: str) -> None:
    lab, a, x = scene.lab, scene.lab["a"], scene.lab["x"]
    answered = [call(scene, "b")]
    old = find(r"(backup-[a-z2-7]{11,})", a.run(BACK_UP))
    old_key = json.loads((lab.media / f"offsite/{old}.json").read_text())["region_key_id"]
    present = f"/media/{place} --region-key {VAULT}/new.key"
    (lab.media / place).mkdir(exist_ok=True)
    lab.admins.run(a, f"strongroom backup repository set {present}")
    answered.append(call(scene, "b"))
    a.wait_until_succeeds(f"""jq -se 'any(.backup.named_key // "{old_key}" | . != "{old_key}")' /media/{place}/backup-*.json""")
    a.wait_until_shows(SEARCH, answered[-1])
    wait_for("the copies", lambda: all("Keep the former" not in lab[name].run("strongroom backup repository list") for name in "abc"))

    lab.cut_power("abc")
    x.boot()
    roots = f"--ceremony {VAULT}/roots --ceremony-passphrase-file {VAULT}/roots.password"
    x.run(f"strongroom restore --repository {present} --backup {old} --store etcd --address {x.address} {roots} --as alice --as bob {PASSWORDS}", lab.shares)

    assert f"/media/{place}/" in x.run(BACK_UP)
    x.run(f"cmp {VAULT}/new.key strongroom/regions/{REGION}/region.key")
    # The lost machines have not closed their trails, which leaves gaps.
    x.wait_until_succeeds("strongroom trail verify || [ $? = 2 ]")
    found = x.run(f"{SEARCH} || [ $? = 2 ]")
    assert not [one for one in answered if one not in found]


def test_auditor_without_a_machine_gets_the_calls_of_all_machines(scene: Scene) -> None:
    lab, a = scene.lab, scene.lab["a"]
    lab.admins.run(a, f"strongroom user create audrey --role auditor --password-file {VAULT}/new.password {ALICE}")
    keys = [scene.promises.kms(lab, name, "create_key")["KeyMetadata"]["KeyId"] for name in "abc"]
    a.run("strongroom bundle create --out /media/auditor.bundle")

    # The command fails if the evidence has a gap.
    lab.client.run(f"strongroom evidence create --out /media/report --bundle /media/auditor.bundle --as audrey --as-password-file {VAULT}/new.password")
    calls = json.dumps(json.loads((lab.media / "report/evidence.json").read_text())["sections"]["kms_calls"])
    assert all(key in calls for key in keys)
