"""Different commands begin at the same moment. The result equals that of one command after the other."""

import re

from commands.clusters import follow_machines, follow_removal
from machines.admins import ALICE, REQUEST, VAULT
from machines.lab import STATUS, Lab, at_once, find
from machines.machine import Result
from snapshots import Scene, Snapshots


def approve_and_race(lab: Lab, lines: dict[str, str]) -> list[Result]:
    """Runs each machine's line, once the admins have approved all of them."""
    for name, line in lines.items():
        assert lab.admins.approve(lab[name].assert_refuses(f"{line} --no-wait", REQUEST.pattern, lab.shares), lab["a"])
    return at_once(lambda name: lab[name].attempt(lines[name], lab.shares), lines)


def test_two_machines_join(lab: Lab, snapshots: Snapshots) -> None:
    scene = snapshots.start(lab, snapshots.first)
    for name in "bc":
        lab[name].boot()

    results = approve_and_race(lab, {name: lab.invite(lab[name], lab["a"]) for name in "bc"})

    assert [result.code for result in results] == [0, 0]
    follow_machines(scene, "abc")
    scene.settle()


def test_two_machines_remove_each_other(scene: Scene) -> None:
    lab = scene.lab

    printed = "".join(result.text for result in approve_and_race(lab, {"b": "strongroom machine delete c", "c": "strongroom machine delete b"}))

    assert printed.count("has destroyed its keys") == 1
    removed = lab[find(r"^ok +([bc]) is removed", printed)]
    follow_removal(scene, "abc".replace(removed.name, ""))
    scene.settle()

    # The removed machine says so, and does not return with its old keys.
    join = lab.invite(removed, lab["a"])
    removed.wait_until_refuses(STATUS, "was removed from the cluster")
    removed.assert_refuses(join, "was removed from the cluster", lab.shares)
    removed.run("strongroom cluster delete --yes")
    removed.assert_refuses(join, "servers of an earlier cluster", lab.shares)


def test_each_request_gets_its_own_number(scene: Scene) -> None:
    lab = scene.lab

    def open_request(job: tuple[int, str]) -> str:
        line = f"strongroom user create rival{job[0]} --password-file {VAULT}/new.password {ALICE}"
        return lab[job[1]].assert_refuses(line, REQUEST.pattern)

    numbers = [number for refusal in at_once(open_request, enumerate("aaabbc")) for number in re.findall(r"request (\d+) \(code", refusal)]

    assert len(set(numbers)) == 6, numbers


def test_abandoned_token_file_does_not_block_the_next(scene: Scene) -> None:
    """Each HSM has its own tokens, so one of four attempts meets an earlier one."""
    for command in (f"user create k --password-file {VAULT}/new.password", "app create k --out k.bundle", "cluster key rotate", "kms rotate"):
        for _ in range(4):
            scene.lab["a"].assert_refuses(f"strongroom {command} {ALICE} --approval token", "the input ended")
