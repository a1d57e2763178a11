"""An operator who follows the manual on booted servers."""

import re
from pathlib import Path

from machines.admins import REQUEST
from machines.host import Host
from machines.lab import ANSWERS, STATUS, Lab, page, token_in
from machines.manual import blocks, quoted
from machines.waiting import wait_for
from probe.promises import Promises
from snapshots import Scene, Snapshots

MACHINES, HOSTS, UPGRADING = "operate/machines", "operate/hosts", "operate/upgrading"


def host(lab: Lab, name: str) -> Host:
    machine = lab[name]
    assert isinstance(machine, Host)
    return machine


def install(machine: Host, packages: Path) -> None:
    if not machine.is_on:
        machine.boot()
    machine.offer(packages)
    machine.run(f"cd /srv/packages; {blocks('start/installing', 'Install the server')[0]}")
    machine.run(quoted(MACHINES, "Before you begin", "apt-get install"))
    machine.run(quoted(MACHINES, "Before you begin", "systemctl disable"))

    # The user's id can differ between the machines.
    machine.run("groupadd --gid 2000 offsite; usermod --append --groups offsite strongroom; install -d -g offsite -m 2770 /media/offsite")


def create(lab: Lab, packages: Path, **answers: object) -> str:
    """Creates the cluster on the machine a, and connects the client. Returns the token for other machines."""
    a = host(lab, "a")
    lab.prepare(offline="client", **answers)
    install(a, packages)
    a.run(quoted(MACHINES, "Before you begin", "chown"))
    token = token_in(a.run(f"{page('a', 'init')} {ANSWERS}"))
    lab.members = "a"
    lab.weaken_passphrases()
    connect_client(lab)
    return token


def connect_client(lab: Lab) -> None:
    host(lab, "a").fetch("customer/web.bundle", lab.client.disk)
    lab.client.run(page("client", "connect"))


def join(lab: Lab, name: str, command: str) -> None:
    """The command waits while the admins approve."""
    joining = lab[name].begin(command, lab.shares)
    wait_for(f"the request of {name}", lambda: REQUEST.search(joining.text) or joining.has_ended, host(lab, name).BOOT_SECONDS)
    is_approved = lab.admins.approve(joining.text, lab[lab.members[0]])
    result = joining.wait(lab[name].command_seconds)
    assert is_approved and result.code == 0, result.text
    lab.members += name


def build(lab: Lab, snapshots: Snapshots, packages: Path) -> Scene:
    """Follows the page "Three machines" from the installation to the first application."""
    token = create(lab, packages)
    for name in "bc":
        install(host(lab, name), packages)
        join(lab, name, page(name, "join", token))
    for command in (quoted(MACHINES, "Build", "strongroom backup create"), page("a", "endpoint proxy-protocol set")):
        lab["a"].run(command)
    lab.balance()
    connect_client(lab)

    scene = Scene(lab, Promises.after_init(lab), snapshots)
    add_keys(scene, "a", "old")
    return scene


def add_keys(scene: Scene, name: str, label: str) -> None:
    scene.promises.add_hsm_key(scene.lab, label)
    scene.promises.add_kms_key(scene.lab, name, label)


def follow(lab: Lab, name: str, commands: str) -> str:
    """Runs a block of the manual. The share holders are present."""
    machine = host(lab, name)
    if "hsm restart HSM" in commands:
        commands = commands.replace("hsm restart HSM", f"hsm restart {machine.hsm}")
    return "".join(machine.run(f"cd /srv/packages; {line}", lab.shares) for line in commands.splitlines())


def install_version(lab: Lab, name: str, packages: Path) -> str:
    """Returns what `upgrade --check` has printed."""
    check, installation = blocks(UPGRADING, "How to upgrade a service")
    host(lab, name).offer(packages)
    printed = follow(lab, name, check)
    follow(lab, name, installation)
    return printed


def go_back(lab: Lab, name: str, packages: Path) -> None:
    host(lab, name).offer(packages)
    follow(lab, name, blocks(UPGRADING, "Going back")[0])
    lab.wait_until_healthy()
    lab[name].wait_until_succeeds("strongroom doctor")


def remove(lab: Lab, name: str, member: str) -> None:
    lab.admins.run(lab[member], f"{page('b', 'machine delete').removesuffix(' a')} {name} --no-wait")
    lab.members = lab.members.replace(name, "")


def findings_on(lab: Lab, name: str) -> set[str]:
    """Returns the codes of the faults and warnings."""
    return set(re.findall(r"^(?:fault|warning) +\[([a-z-]+)\]", lab[name].attempt(STATUS).text, re.MULTILINE))


def outdated_on(machine: Host) -> str:
    """Asks the kernel for the processes of Strongroom and etcd that run deleted code."""
    return machine.run("for id in $(pgrep 'strongroom|etcd'); do ! grep -qs ' r-xp .* /usr/.*(deleted)$' /proc/$id/maps || ps -o args= $id; done")
