"""Three booted Debian servers get Strongroom from apt, and are upgraded, patched, rebooted, replaced and moved while clients call."""

from collections.abc import Iterator
from contextlib import closing

import pytest

from checks.load import no_call_fails
from commands.examples import shown_status
from machines.admins import ALICE
from machines.container import Container
from machines.host import PACKAGES, RELEASED_PACKAGES, later_packages
from machines.lab import STATUS, Lab, page, token_in
from machines.machine import RELEASED_PROGRAMS
from machines.manual import blocks, quoted
from machines.waiting import wait_for
from snapshots import Scene, Snapshots
from stories.servers import HOSTS, MACHINES, UPGRADING, add_keys, build, create, findings_on, follow, go_back, host, install_version, join, outdated_on, remove

DOWNGRADE = blocks(UPGRADING, "Going back")[0].splitlines(keepends=True)[0]


@pytest.fixture
def lab(snapshots: Snapshots) -> Iterator[Lab]:
    with closing(Lab(a=Container, b=Container, c=Container)) as empty:
        yield empty


def upgrade_alone(lab: Lab) -> str:
    """One command restarts all machines. Nobody has a share, and the HSMs keep their processes."""
    hsms = [lab[name].run("pgrep -x strongroom-hsm") for name in lab.members]
    assert all(outdated_on(host(lab, name)) for name in lab.members)
    printed = lab["b"].run("strongroom upgrade </dev/null")
    assert [lab[name].run("pgrep -x strongroom-hsm") for name in lab.members] == hsms
    lab.wait_until_healthy()
    for name in lab.members:
        assert not outdated_on(host(lab, name)) and not {"older-program", "older-unit"} & findings_on(lab, name)
    return printed


def build_released(lab: Lab, snapshots: Snapshots) -> Scene:
    """The clients keep the released libraries to the end, and the admins approve with the released command."""
    lab.client.programs = RELEASED_PROGRAMS
    return build(lab, snapshots, RELEASED_PACKAGES)


def upgrade(scene: Scene) -> str:
    for name in scene.lab.members:
        assert "can be upgraded from 0.11.0" in install_version(scene.lab, name, PACKAGES)
    printed = upgrade_alone(scene.lab)
    for name in scene.lab.members:
        add_keys(scene, name, f"key-{len(scene.promises.hsm_keys)}")
    return printed


def upgrade_and_protect(scene: Scene) -> None:
    """The release's `init` has turned no protection on. Every machine warns until the admins have decided all three."""
    lab = scene.lab
    assert "strongroom cluster protect" in upgrade(scene)
    for decision in ("wrap-with-trusted named-approvals --yes", "approve-rights --decline"):
        assert all("protections-undecided" in findings_on(lab, name) for name in lab.members)
        lab.admins.run(lab["a"], f"strongroom cluster protect {decision} {ALICE}")
    for name in lab.members:
        wait_for("the end of the warning", lambda: "protections-undecided" not in findings_on(lab, name))


def return_to_previous(scene: Scene, names: str) -> None:
    for name in names:
        go_back(scene.lab, name, RELEASED_PACKAGES)
        assert "0.11.0" in scene.lab[name].run("strongroom version")
        add_keys(scene, name, f"key-{len(scene.promises.hsm_keys)}")


def patch(lab: Lab) -> None:
    """needrestart is in its automatic mode. Installing the same version again replaces the files as an update does."""
    for machine in (host(lab, name) for name in lab.members):
        said = machine.run("apt-get install --reinstall libssl3t64 etcd-server")
        assert "systemctl restart strongroom.service" in said.partition("being deferred")[2] and "etcd" in outdated_on(machine)
        shown_status("hosts.md").assert_matches(machine.run(STATUS))
    assert blocks(HOSTS, "Install updates")[1] == "strongroom upgrade\n"
    upgrade_alone(lab)


def reload(lab: Lab, name: str) -> None:
    """The HSM's own user can read neither the program nor the process, and gets no key for a program that it could have changed."""
    machine = host(lab, name)
    started, as_user = f"stat -c %y {machine.dir}/hsms/*/control.sock", "setpriv --reuid strongroom --regid strongroom --clear-groups"
    before = machine.run(started)
    machine.run("systemctl reload strongroom; strongroom ready")
    assert machine.run(started) != before
    assert not machine.succeeds(f"{as_user} head -c 1 /usr/lib/strongroom/strongroom-hsm")
    for weaken, repair, cause in [
        ("chmod 755 strongroom-hsm", "chmod 711 strongroom-hsm", "user can read"),
        ("chown strongroom libe_sqlite3.so", "chown root libe_sqlite3.so", "users other than root can change"),
    ]:
        machine.assert_refuses(f"cd /usr/lib/strongroom; {weaken}; strongroom machine restart </dev/null", cause)
        machine.run(f"cd /usr/lib/strongroom; {repair}; strongroom ready")


def keep_majority(lab: Lab) -> None:
    """`up` leaves the member of a running while c is down."""
    member = lab["a"].run("pgrep -x etcd")
    host(lab, "c").shut_down()
    assert "older-program" in lab["a"].run("apt-get install --reinstall etcd-server; strongroom up; strongroom status || :")
    assert lab["a"].run("pgrep -x etcd") == member
    lab["c"].boot()
    lab.unseal("c")
    lab.wait_until_healthy()
    assert "restarted strongroom-etcd" in lab["a"].run("strongroom up")
    lab.wait_until_healthy()


def reboot(lab: Lab, name: str) -> None:
    host(lab, name).reboot()
    lab.unseal(name)
    lab.wait_until_healthy()


def replace(lab: Lab) -> None:
    """The machine a joins again. Its folder is gone, and root's `join` names none."""
    remove(lab, "a", "b")
    lab["a"].run(quoted(MACHINES, "Replace a machine", "systemctl stop"))
    lab["a"].run(quoted(MACHINES, "Replace a machine", "mv "))
    join(lab, "a", page("d", "join", token_in(lab["b"].run(page("b", "machine invite")))))
    assert lab["a"].run("ls -A /root | grep -c strongroom || :; stat --format %U /var/lib/strongroom/strongroom.json").split() == ["0", "strongroom"]
    lab.balance()

    host(lab, "a").reboot()
    lab["a"].wait_until_shows("journalctl --boot --priority err --unit strongroom", "new finding hsm-sealed")
    lab.unseal("a")
    lab.wait_until_healthy()


def move(lab: Lab, name: str) -> None:
    """The folder leaves the service, and returns to it."""
    machine, elsewhere = host(lab, name), "/var/opt/other place"
    machine.run(f"systemctl disable --now strongroom; systemctl stop strongroom-etcd; mv /var/lib/strongroom '{elsewhere}'")
    machine.run(f"strongroom up --dir '{elsewhere}'")
    machine.run(f"strongroom unseal --dir '{elsewhere}'", lab.shares)
    lab.wait_until_healthy()
    machine.assert_refuses(f"strongroom doctor --dir '{elsewhere}'", r"fault +\[no-start-at-boot\]")

    follow(lab, name, blocks(HOSTS, "Move the folder")[0].replace("OLD", f"'{elsewhere}'"))
    lab.unseal(name)
    lab.wait_until_healthy()
    machine.wait_until_succeeds("strongroom doctor")
    assert not machine.run(f"grep -rlF '{elsewhere}' {machine.dir} --include='*.json' --include='*env' --include='*.source' || :")

    # A link to another disk works too.
    machine.run("systemctl stop strongroom strongroom-etcd; mv /var/lib/strongroom /var/opt/large; ln -s /var/opt/large /var/lib/strongroom")
    reboot(lab, name)


def test_short_story(lab: Lab, snapshots: Snapshots) -> None:
    scene = build_released(lab, snapshots)
    with no_call_fails(scene):
        upgrade_and_protect(scene)
        patch(lab)
        return_to_previous(scene, "b")
    scene.settle()


def test_whole_story(lab: Lab, snapshots: Snapshots) -> None:
    scene = build_released(lab, snapshots)
    with no_call_fails(scene):
        upgrade(scene)
        return_to_previous(scene, "abc")
        upgrade_and_protect(scene)
        patch(lab)
        reload(lab, "b")
        keep_majority(lab)
        for name in "abc":
            reboot(lab, name)
        replace(lab)
        move(lab, "c")
    add_keys(scene, "a", "last")
    scene.settle()


def test_new_cluster_needs_no_edit_of_its_units(lab: Lab, snapshots: Snapshots) -> None:
    scene = build(lab, snapshots, PACKAGES)
    for name in lab.members:
        assert not lab[name].run("find /etc/systemd/system -path '*strongroom*' -type f")
        lab[name].run("strongroom backup create --region xx-central-1")
        lab[name].wait_until_succeeds("strongroom doctor")
        for process in ("$(systemctl show --value -p MainPID strongroom)", "$(pgrep -x strongroom-hsm)"):
            lab[name].assert_refuses(f"nsenter --mount --target {process} touch /etc/new /usr/new", "Read-only")
    scene.settle()


def test_new_cluster_is_upgraded_to_a_later_version_without_shares(lab: Lab, snapshots: Snapshots) -> None:
    scene = build(lab, snapshots, PACKAGES)
    with no_call_fails(scene):
        for name in lab.members:
            assert "without further steps" in install_version(lab, name, later_packages(lab.folder))
        upgrade_alone(lab)
        reload(lab, "c")
    scene.settle()


def test_each_way_to_store_a_passphrase_survives_failures_and_going_back(lab: Lab) -> None:
    """The machine's folder is a link."""
    a, secret = host(lab, "a"), "correct horse battery staple"
    (a.disk / "secret").write_text(secret)
    create(lab, PACKAGES, root_of_trust="passphrase", hsm_passphrase_file="/srv/secret", share_set=None)
    a.run("systemctl stop strongroom strongroom-etcd; mv /var/lib/strongroom /var/opt/large; ln -s /var/opt/large /var/lib/strongroom")

    store = blocks("start/installing", "Start without a person")[0].replace("systemd-ask-password -n", "cat")
    drop_in = "install -D /dev/stdin /etc/systemd/system/strongroom.service.d/override.conf <<<$'[Service]\\nLoadCredentialEncrypted=passphrase:{}'"
    cases = [
        # The change, what `status` then says, and whether the HSM unseals itself.
        (f"exec <<<'{secret}'; {store}", None, True),
        (f"exec <<<'a wrong passphrase'; {store}", "stored passphrase is wrong", False),
        (f"exec <<<'{secret}'; {store}mv /etc/strongroom.cred /etc/other.cred; {drop_in.format('/etc/other.cred')}", None, True),
        ("rm /var/lib/systemd/credential.secret", "can't decrypt /etc/other.cred", False),
        (drop_in.format("/etc/strongroom.cred"), None, False),
    ]
    for change, warning, is_unattended in cases:
        a.run(change)
        for packages in (PACKAGES, RELEASED_PACKAGES):
            a.offer(packages)
            a.run(f"cd /srv/packages; {DOWNGRADE}systemctl daemon-reload; systemctl restart strongroom strongroom-etcd")
            if not is_unattended:
                a.wait_until_shows(STATUS, "hsm-sealed")
                a.wait_until_succeeds("strongroom unseal </srv/secret")
            a.wait_until_succeeds("strongroom backup create --region xx-central-1")
            assert ("stored-passphrase-failing" in findings_on(lab, "a")) == bool(warning)
            a.wait_until_shows(STATUS, warning or "active")
        a.offer(PACKAGES)
        a.run("apt-get install /srv/packages/*.deb")


def test_removal_is_a_way_back_with_a_stored_passphrase(lab: Lab) -> None:
    a = host(lab, "a")
    (a.disk / "secret").write_text("correct horse battery staple")
    create(lab, PACKAGES, root_of_trust="passphrase", hsm_passphrase_file="/srv/secret", share_set=None)
    a.run(blocks("start/installing", "Start without a person")[0].replace("systemd-ask-password -n", "cat /srv/secret"))
    a.offer(RELEASED_PACKAGES)
    a.run("apt-get remove strongroom; apt-get install --allow-downgrades /srv/packages/*.deb; systemctl enable --now strongroom")
    a.wait_until_succeeds("strongroom backup create --region xx-central-1")

    a.run("rm /etc/strongroom.cred; systemctl restart strongroom")
    a.wait_until_succeeds("strongroom unseal </srv/secret")
