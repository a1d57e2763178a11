"""Three booted servers run etcd and the API servers in their own systemd units. The machine c uses the template units, as `strongroom@n`."""

from collections.abc import Iterator
from contextlib import closing

import pytest

from machines.admins import VAULT
from machines.container import Container
from machines.host import PACKAGES, Host
from machines.lab import BACK_UP, STATUS, Lab, at_once, page
from machines.machine import ROOT
from machines.waiting import wait_for
from snapshots import Snapshots
from stories.servers import create, host, install, join

CUSTODY = ROOT / "tests/system/custody"
INSTANCES = {"a": "", "b": "", "c": "n"}


@pytest.fixture
def lab(snapshots: Snapshots) -> Iterator[Lab]:
    with closing(Lab(a=Container, b=Container, c=Container)) as empty:
        yield empty


def unit(machine: Host, name: str) -> str:
    return f"{name}@{INSTANCES[machine.name]}".removesuffix("@")


def user(machine: Host, name: str) -> str:
    return f"{name}-{INSTANCES[machine.name]}".removesuffix("-")


def etcd_process(machine: Host) -> str:
    return machine.run(f"pgrep -u {user(machine, 'sr-etcd')} -x etcd").strip()


def wait_until_etcd_is_separate(machine: Host) -> None:
    check = f"bash -s -- {machine.dir} {user(machine, 'sr-etcd')}"
    wait_for(f"etcd's own user on {machine.name}", lambda: machine.succeeds(check, (CUSTODY / "as-etcd.sh").read_text()))


def assert_users_are_separate(machine: Host) -> None:
    """Neither etcd nor the servers can open more than their own files."""
    servers = user(machine, "sr-servers")
    machine.wait_until_succeeds(STATUS)
    wait_until_etcd_is_separate(machine)
    machine.wait_until_succeeds(f"pgrep -u {servers} -f 'serve --part servers --dir {machine.dir}$'")

    hsm = machine.run("pgrep -n -x strongroom-hsm").strip()
    secrets = f"{VAULT}/alice.password /proc/{hsm}/mem /proc/{hsm}/environ"
    machine.run(f"ls {secrets}; bash -s -- {machine.dir} {servers} {secrets}", (CUSTODY / "as-servers.sh").read_text())
    machine.wait_until_shows("strongroom doctor", "servers run as another user")
    machine.wait_until_shows("strongroom doctor", "etcd runs as another user")


def create_cluster(lab: Lab) -> None:
    token = create(lab, PACKAGES)
    lab["a"].run(f"chmod 600 {VAULT}/*.password")
    b, c = host(lab, "b"), host(lab, "c")
    install(b, PACKAGES)
    join(lab, "b", page("b", "join", token))
    b.wait_until_shows(STATUS, "Two machines don't survive the loss of a")

    install(c, PACKAGES)
    c.dir = c.variables["STRONGROOM_DIR"] = "/var/lib/strongroom-n"
    c.run(f"useradd --system --user-group --groups offsite strongroom-n; install -d -o strongroom-n -g strongroom-n {c.dir}")
    join(lab, "c", page("c", "join", token))
    lab.wait_until_healthy()


def services_return_after_a_reboot(lab: Lab) -> None:
    machines = [host(lab, name) for name in lab.members]
    for machine in machines:
        machine.run(f"systemctl is-enabled {unit(machine, 'strongroom')}")
        machine.shut_down()
    for machine in machines:
        machine.boot()
    at_once(lab.unseal, lab.members)
    lab.wait_until_healthy()

    for machine in machines:
        machine.run(f"grep {unit(machine, 'strongroom-etcd')}.service /proc/{etcd_process(machine)}/cgroup")
    lab["c"].run(BACK_UP)


def etcd_outlives_the_supervisor_and_the_machine_port(machine: Host) -> None:
    member = etcd_process(machine)
    servers = machine.run(f"pgrep -u {user(machine, 'sr-servers')} -f 'part servers'").strip()
    machine.run(f"systemctl kill --kill-whom=main --signal=KILL {unit(machine, 'strongroom')}")
    machine.wait_until_succeeds(f"test ! -e /proc/{servers}")
    machine.wait_until_succeeds(STATUS)

    machine.run(f"pkill -KILL -u {user(machine, 'sr-etcd')} -f 'part machine-port'")
    wait_until_etcd_is_separate(machine)
    assert etcd_process(machine) == member


def etcd_waits_for_its_unit(machine: Host) -> None:
    """etcd must never fall back to the HSM's user."""
    start = f"systemctl start {unit(machine, 'strongroom-etcd')}"
    machine.run(f"systemctl stop {unit(machine, 'strongroom-etcd')}")
    machine.wait_until_shows("strongroom logs --hsm etcd", start)
    assert start in machine.attempt("strongroom doctor").text
    assert not machine.succeeds("pgrep -x etcd")

    machine.run(start)
    wait_until_etcd_is_separate(machine)
    machine.wait_until_succeeds(STATUS)


def restart_applies_changed_units(machine: Host) -> None:
    """etcd, the servers and the supervisor get their limits. The HSM has shares, so it keeps its process, and `status` says so."""
    service, hsm = unit(machine, "strongroom"), machine.run("pgrep -x strongroom-hsm").strip()
    limits = {unit(machine, name): 4001 + number for number, name in enumerate(["strongroom", "strongroom-servers", "strongroom-etcd"])}
    for name, limit in limits.items():
        machine.run(f"install -D -m 644 /dev/stdin /etc/systemd/system/{name}.service.d/override.conf", f"[Service]\nLimitNOFILE={limit}\n")
    machine.run("systemctl daemon-reload")
    machine.wait_until_shows(STATUS, "older-unit")

    assert f"systemctl restart {service}" in machine.run("strongroom machine restart </dev/null 2>&1")
    servers = machine.run(f"pgrep -u {user(machine, 'sr-servers')} -f 'part servers'").strip()
    for process, limit in zip([f"$(systemctl show --value -p MainPID {service})", servers, etcd_process(machine)], limits.values()):
        machine.run(f"grep -E '^Max open files +[0-9]+ +{limit} ' /proc/{process}/limits")
    assert machine.run("pgrep -x strongroom-hsm").strip() == hsm
    machine.wait_until_shows(STATUS, "still runs with the earlier limits")

    # Without the drop-ins, the HSM has the unit's settings again.
    machine.run("rm /etc/systemd/system/strongroom*.service.d/override.conf; systemctl daemon-reload")
    machine.run(f"systemctl reload {service}")
    wait_for("the units without drop-ins", lambda: machine.succeeds(f'said=$({STATUS}) && [[ $said != *older-unit* ]]'), machine.BOOT_SECONDS)
    wait_for("the end of the restart", lambda: not machine.succeeds("pgrep -f '^/usr/lib/strongroom/strongroom machine restart'"), machine.BOOT_SECONDS)
    machine.wait_until_succeeds(STATUS)
    assert machine.run("pgrep -x strongroom-hsm").strip() == hsm


def upgrade_moves_etcd_to_its_own_user(lab: Lab) -> None:
    """The unit of 0.9.0 ran etcd as the HSM's user. An upgrade replaces the unit and the supervisor while etcd runs."""
    c, earlier_unit = host(lab, "c"), "/etc/systemd/system/strongroom@n.service"
    c.run("systemctl stop strongroom@n strongroom-etcd@n")
    c.run(f"sed '/_ETCD_USER=/d; s/ strongroom-etcd@%i.service//' /usr/lib/systemd/system/strongroom@.service >{earlier_unit}")
    c.run("systemctl daemon-reload; systemctl start strongroom@n")
    lab.unseal("c")
    c.wait_until_succeeds(STATUS)
    c.run("pgrep -u strongroom-n -x etcd")

    c.run(f"rm {earlier_unit}; systemctl daemon-reload; systemctl kill --kill-whom=main --signal=KILL strongroom@n")
    wait_until_etcd_is_separate(c)
    c.wait_until_succeeds(STATUS)
    assert not c.succeeds("pgrep -u strongroom-n -x etcd")


def damaged_member_repairs_itself(machine: Host) -> None:
    member, folder = etcd_process(machine), f"{machine.dir}/clusters/*/machine"
    machine.run(f"kill -STOP {member}; yes damaged | head -c 70000 >$(echo {folder}/data-*/member/snap/db); kill -KILL {member}")
    machine.wait_until_succeeds(f"ls -d {folder}/old-data-*")
    machine.wait_until_succeeds(STATUS)
    wait_until_etcd_is_separate(machine)


def survivor_recovers_the_cluster(lab: Lab) -> None:
    c = host(lab, "c")
    for name in "ab":
        lab[name].run("systemctl stop strongroom")
        assert not lab[name].succeeds("pgrep -x etcd")
    c.wait_until_shows(STATUS, "majority")

    c.run(f"install -o strongroom-n -m 600 -t /srv {VAULT}/alice.password {VAULT}/bob.password")
    c.run(f"{page('c', 'machine recover')} --as-password-file /srv/alice.password --as-password-file /srv/bob.password", lab.shares)
    assert_users_are_separate(c)


def test_services_keep_their_users_through_crashes_repairs_and_a_recovery(lab: Lab) -> None:
    b, c = host(lab, "b"), host(lab, "c")
    create_cluster(lab)
    services_return_after_a_reboot(lab)
    for name in lab.members:
        assert_users_are_separate(host(lab, name))

    etcd_outlives_the_supervisor_and_the_machine_port(b)
    etcd_waits_for_its_unit(c)
    restart_applies_changed_units(c)
    upgrade_moves_etcd_to_its_own_user(lab)
    damaged_member_repairs_itself(c)
    survivor_recovers_the_cluster(lab)
