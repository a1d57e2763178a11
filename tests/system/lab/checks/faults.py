"""The table of lasting faults. test_faults.py runs each on the machine c."""

from dataclasses import dataclass

from checks import harms
from checks.harms import Harm, cut_power, drop, nothing, on_each, power_on, send, shell, steps
from machines.machine import ETCD, HSM, SERVERS, SUPERVISOR


@dataclass(frozen=True)
class Fault:
    name: str
    begin: Harm

    # A pattern for the cause. `status` on a or on c must print it.
    cause: str

    # What only a person can do, and a pattern for the words with which the product must ask for that.
    end: Harm = nothing
    request: str = "(?!)"

    # The seconds until `status` must know, including the pauses of the servers' loops.
    noticed_within: float = 20

    # Whether `status` may exit with 0, because nothing that clients or a restore need is affected.
    is_warning: bool = False

    # Whether clients of the other machines may fail too.
    stops_clients: bool = False

    # The services that are right to deny a promised key now.
    denying: tuple[str, ...] = ()


FAULTS = [
    Fault("power-cut", cut_power, "c: it does not answer", power_on, "Repair it"),
    Fault("lost-machine", harms.lose_for_good, "c: it does not answer"),
    Fault("lost-majority", on_each("bc", cut_power), "most members of etcd", on_each("bc", power_on), "Start them", stops_clients=True),
    Fault("stopped-machine", shell("strongroom stop"), "not running"),
    Fault("cut-off", harms.cut_off, "does not reach a majority", on_each("abc", drop()), "repair the network"),
    Fault("closed-hsm-port", drop("iif eth0 tcp dport 2223"), "2223", drop(), "firewall|network"),
    Fault("changed-address", harms.change_address, "no longer has its address|address has changed", steps(cut_power, power_on), "Give it that address"),
    Fault("sealed-hsm", send("KILL", HSM), "is sealed"),
    Fault("all-hsms-sealed", on_each("abc", send("KILL", HSM)), "is sealed", stops_clients=True),
    Fault("hanging-hsm", send("STOP", HSM), "not answer"),
    Fault("hanging-servers", send("STOP", SERVERS), "servers don't answer"),
    Fault("hanging-member", send("STOP", ETCD), "member of etcd does not answer"),
    Fault("dead-supervisor", send("KILL", SUPERVISOR), "no supervisor runs"),
    Fault("full-disk", harms.fill_disk, "disk is full", harms.free_disk, "Free some space"),
    Fault("no-inodes", harms.use_up_inodes, "disk is full", harms.free_disk, "Free some space"),
    Fault("full-log", steps(harms.limit_log(2), harms.fill_log), "log is full", harms.limit_log(8192), "capacityMiB|audit.md"),
    Fault("clock-ahead", harms.set_clock("+2d"), "ahead of", harms.set_clock(""), "Correct the wrong clock"),
    # The certificates are not valid yet, whatever the age of the snapshot is.
    Fault("clock-behind", harms.set_clock("-1d"), "behind", harms.set_clock(""), "Correct the wrong clock"),
    Fault("old-disk", steps(harms.put_old_disk_back, power_on), "is sealed"),
    Fault("damaged-database", steps(cut_power, harms.damage_database, power_on), "is sealed"),
    Fault("lost-database", steps(cut_power, harms.delete_database, power_on), "is sealed"),
    Fault(
        "lost-repository",
        shell("mv /media/offsite /media/away"),
        "/media/offsite",
        shell("rm -rf /media/offsite && mv /media/away /media/offsite"),
        "Repair the store|store is mounted",
        noticed_within=90,
    ),
    Fault("damaged-backups", harms.damage_backups, "damaged|another size", noticed_within=90),
    Fault("expired-certificate", harms.expire_certificate, "expired"),
    Fault(
        "disabled-external-key",
        steps(harms.use_external_key, harms.external_key("disable-key"), send("KILL", HSM)),
        "(?i)disabled",
        harms.external_key("enable-key"),
        "Enable|key is back",
    ),
    Fault(
        "disabled-database-key",
        harms.kms_key("disable_key", "mariadb"),
        "(?i)disabled",
        harms.kms_key("enable_key", "mariadb"),
        "usable again",
        stops_clients=True,
        denying=("vault",),
    ),
    Fault("denying-key-policy", harms.set_policy("kmip", "kms:Decrypt"), "polic", harms.set_policy("kmip"), "polic", stops_clients=True, denying=("kmip",)),
    Fault("withdrawn-server", harms.withdraw_server, "withdrawn|not enrolled"),
    Fault("invalid-kms-json", steps(harms.spoil("kms/kms.json"), send("KILL", SERVERS)), "kms.json", harms.mend("kms/kms.json"), "kms.json"),
    Fault("invalid-hsm-json", steps(harms.spoil("hsms/*/hsm.json"), send("KILL", HSM)), "hsm.json", harms.mend("hsms/*/hsm.json"), "hsm.json"),
    Fault(
        "taken-port",
        steps(shell("strongroom stop && (socat tcp-listen:8200,fork,reuseaddr /dev/null &)"), lambda scene, machine: scene.lab.start(machine.name)),
        "in use",
        send("KILL", "^socat "),
        "in use",
    ),
    Fault("dead-receiver", harms.add_dead_receiver, "receiver siem", harms.start_receiver, "(?i)refused", is_warning=True),
]
