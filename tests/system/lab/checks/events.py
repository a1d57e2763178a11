"""The faults and the planned changes through which clients must keep working. A majority of the machines serves all the time."""

from collections.abc import Callable

from checks import harms
from checks.harms import Harm, drop, nothing, on_each, send, shell, steps
from checks.load import Load, assert_answers_in_time
from commands import jobs
from machines.admins import ADMINS, ALICE, VAULT, key_of
from machines.lab import Lab, find
from machines.machine import ETCD, HSM, SERVERS, Machine
from machines.network import ADDRESSES
from machines.waiting import wait_for
from snapshots import Scene

Event = Callable[[Scene, Load], object]
CA = f"-CAkey {VAULT}/ca/customerCA.key -passin file:{VAULT}/roots.password"


def in_turn(begin: Harm, end: Harm = nothing) -> Event:
    """Nobody knows which machine a client uses. So each machine gets the fault, while it leads etcd."""

    def run(scene: Scene, load: Load) -> None:
        for name in scene.lab.members:
            scene.lab.elect(name)
            begin(scene, scene.lab[name])
            load.wait_for_calls()
            end(scene, scene.lab[name])
            scene.lab.wait_until_healthy()

    return run


def unseal(scene: Scene, machine: Machine) -> None:
    wait_for("the HSM's restart", lambda: "sealed" in machine.attempt("strongroom ready").text)
    scene.lab.unseal(machine.name)


def approved(command: str) -> Harm:
    return lambda scene, machine: scene.lab.admins.run(machine, f"strongroom {command}", scene.lab.shares * 2)


def planned(change: Harm) -> Event:
    """Each HSM then hangs and restarts, because only a new connection shows whether a client's login and certificates are still valid."""

    def run(scene: Scene, load: Load) -> None:
        change(scene, scene.lab["a"])
        load.wait_for_calls()
        scene.lab.wait_until_healthy()
        in_turn(send("STOP", HSM), steps(send("KILL", HSM), unseal))(scene, load)

    return run


def replace_machine(scene: Scene, machine: Machine) -> None:
    lab = scene.lab
    harms.lose_for_good(scene, machine)
    lab.admins.run(lab["b"], f"strongroom machine delete {machine.name} --no-wait")
    lab["d"].boot()
    lab.join(lab["d"], lab["b"])
    lab.members += "d"
    lab.balance()


def run_job(job: jobs.Job) -> Harm:
    def run(scene: Scene, machine: Machine) -> None:
        job.before(scene)
        approved(job.line)(scene, machine)
        job.after(scene)

    return run


def change_address(scene: Scene, _: Machine) -> None:
    jobs.add_address(scene)
    approved(jobs.SET_ADDRESS)(scene, scene.lab["c"])
    scene.lab.balance()


def certify_cluster(ca: str, key: str) -> Harm:
    return steps(
        shell(f"strongroom cluster certificate request --out cluster.csr && openssl x509 -req -in cluster.csr -CA {ca} {key} -days 999 -out cluster.crt"),
        approved(f"cluster certificate renew --certificate cluster.crt --trust-anchor {ca} {ADMINS}"),
    )


def create_ca(_: Scene, machine: Machine) -> None:
    machine.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 3000 -subj /CN=next -keyout next.key -out /media/next.crt")


def announce_key(lab: Lab, options: str = "--no-wait") -> str:
    admin = f"CLOUDHSM_ROLE=admin CLOUDHSM_PIN=alice:$(cat {VAULT}/alice.password)"
    return find("([0-9a-f]{64})", lab["b"].run(f"{admin} cloudhsm-cli cluster certificate request --next-key {options} --path next.csr"))


def install_key(scene: Scene) -> None:
    """Also changes the customer's CA."""
    b = scene.lab["b"]
    create_ca(scene, b)
    b.run("openssl x509 -req -in next.csr -CA /media/next.crt -CAkey next.key -days 999 -out cluster.crt")
    b.run(f"strongroom cluster certificate renew --certificate cluster.crt --trust-anchor /media/next.crt {ADMINS}")


def replace_tls_key(scene: Scene, _: Machine) -> None:
    """Like a script, this installs the key as soon as it has the request."""
    key = announce_key(scene.lab, options="")
    for name in scene.lab.members:
        scene.lab[name].run(f"configure-cli --next-cluster-key {key} && configure-pkcs11 --next-cluster-key {key}")
    scene.lab.client.run(f"strongroom approve {key_of('alice')}")
    install_key(scene)


EVENTS: dict[str, Event] = {
    "power-cut": in_turn(harms.cut_power, harms.restart),
    "stop": in_turn(shell("strongroom stop"), harms.restart),
    "cut-off": in_turn(steps(harms.cut_off, assert_answers_in_time), on_each("abc", drop())),
    "cut-off-from-the-client": in_turn(drop(f"ip saddr {ADDRESSES['client']}"), drop()),
    "lost-packets": in_turn(drop("iif eth0 numgen random mod 20 == 0"), drop()),
    "hanging-hsm": in_turn(send("STOP", HSM), send("CONT", HSM)),
    "hanging-servers": in_turn(send("STOP", SERVERS), send("CONT", SERVERS)),
    "hanging-member": in_turn(send("STOP", ETCD), send("CONT", ETCD)),
    "killed-servers": in_turn(send("KILL", SERVERS)),
    "killed-member": in_turn(send("KILL", ETCD)),
    "full-disk": in_turn(harms.fill_disk, harms.free_disk),
    "restarted-hsm": in_turn(approved("hsm restart $(ls strongroom/hsms)")),
    "replaced-machine": planned(replace_machine),
    "new-cluster-key": planned(approved(f"cluster key rotate {ALICE}")),
    "new-metadata-key": planned(approved(f"kms rotate {ALICE}")),
    "new-root-keys": planned(on_each("abc", approved("root-of-trust set"))),
    "new-credentials": planned(approved(f"app rotate web --out next.bundle {ALICE}")),
    "new-cluster-certificate": planned(certify_cluster(f"{VAULT}/ca/customerCA.crt", CA)),
    **{f"job-{job.name}": planned(run_job(job)) for job in jobs.JOBS},
    "new-address": planned(change_address),
    "new-tls-key": planned(replace_tls_key),
    "new-customer-ca": planned(steps(create_ca, certify_cluster("/media/next.crt", "-CAkey next.key"))),
}
