"""Three machines get new programs in turn, while clients call."""

from checks.load import no_call_fails
from machines import etcd
from machines.lab import BACK_UP, STATUS, Lab, page, token_in
from machines.machine import PROGRAMS, RELEASED_PROGRAMS, ROOT
from probe.promises import Promises
from snapshots import Scene, Snapshots
from stories.servers import add_keys

NEWER_ETCD = ROOT / "artifacts/trixie-etcd/bin"


def test_release_in_another_folder_is_upgraded_under_load(lab: Lab, snapshots: Snapshots) -> None:
    for name in ("a", "b", "c", "client"):
        lab[name].programs = RELEASED_PROGRAMS
    lab.prepare()
    token = token_in(lab.create(page("a", "init")))
    scene = Scene(lab, Promises.after_init(lab), snapshots)
    lab.grow(token)
    add_keys(scene, "a", "old")

    with no_call_fails(scene) as load:
        for name in lab.members:
            lab[name].run(f"{PROGRAMS}/strongroom up")
            lab[name].run(f"{PROGRAMS}/strongroom hsm restart {lab[name].hsm}", lab.shares)
            lab[name].wait_until_succeeds(f"{PROGRAMS}/strongroom ready")
            add_keys(scene, name, f"after-{name}")
            load.wait_for_calls()

    lab["a"].run(BACK_UP)
    scene.settle()
    assert "0.11.0" not in lab["a"].run(STATUS)

    # The upgraded cluster can still change its machines, with approvals from a client of the old release.
    lab["d"].boot()
    lab.join(lab["d"], lab["b"])
    lab.members += "d"
    scene.settle()


def test_etcd_is_upgraded_under_load(scene: Scene) -> None:
    lab = scene.lab
    with no_call_fails(scene) as load:
        for name in lab.members:
            lab[name].run(f"strongroom stop && mount --bind {NEWER_ETCD} /usr/local/sbin")
            lab.start(name)
            lab.wait_until_healthy()
            assert etcd.post(lab[name], "maintenance/status")["version"].startswith("3.5.")

            lab.elect(name)
            add_keys(scene, name, f"after-{name}")
            load.wait_for_calls()
    scene.settle()
