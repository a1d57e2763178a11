"""The table of lasting faults. test_faults.py runs each on the machine c."""

from dataclasses import dataclass

from checks import harms
from checks.harms import Harm, cut_power, drop, nothing, on_each, power_on, send, shell, steps
from machines.machine import ETCD, HSM, SERVERS, SUPERVISOR


@dataclass(frozen=True)
class Fault:
    name: str

    # The codes of all faults that `status` lists on c, or on a while c is off.
    codes: str
    begin: Harm

    # A pattern for the cause. `status` on a or on c must print it.
    cause: str

    # What only a person can do, and a pattern for the words with which the product must ask for that.
    end: Harm = nothing
    request: str = "(?!)"

    # A condition in the printed step that the operator knows to be true.
    situation: str = "(?!)"

    # The seconds until `status` must know, including the pauses of the servers' loops.
    noticed_within: float = 20

    # Whether `status` may exit with 0, because nothing that clients or a restore need is affected.
    is_warning: bool = False

    # Whether clients of the other machines may fail too.
    stops_clients: bool = False

    # The services that are right to deny a promised key now.
    denying: tuple[str, ...] = ()


FAULTS = [
    Fault("power-cut", "machine-unreachable", cut_power, "c: it does not answer", power_on, "Repair it"),
    Fault("lost-machine", "machine-unreachable", harms.lose_for_good, "c: it does not answer", situation="it is lost for good"),
    Fault("lost-majority", "no-majority", on_each("bc", cut_power), "most members of etcd", on_each("bc", power_on), "Start them", stops_clients=True),
    Fault("stopped-machine", "not-running", shell("strongroom stop"), "not running"),
    Fault("cut-off", "no-majority", harms.cut_off, "does not reach a majority", on_each("abc", drop()), "repair the network"),
    Fault("closed-hsm-port", "hsm-port-closed", drop("iif eth0 tcp dport 2223"), "2223", drop(), "firewall|network"),
    Fault("closed-etcd-port", "machine-port-closed", drop("iif eth0 tcp dport 2379"), "2379", drop(), "firewall", noticed_within=30),
    Fault("changed-address", "address-changed", harms.change_address, "no longer has its address|address has changed", steps(cut_power, power_on), "Give it that address"),
    Fault("sealed-hsm", "hsm-sealed", send("KILL", HSM), "is sealed"),
    Fault("all-hsms-sealed", "hsm-sealed hsm-sealed hsm-sealed", on_each("abc", send("KILL", HSM)), "is sealed", stops_clients=True),
    Fault("hanging-hsm", "hsm-silent", send("STOP", HSM), "not answer"),
    Fault("hanging-servers", "servers-silent", send("STOP", SERVERS), "servers don't answer"),
    Fault("hanging-member", "member-silent", send("STOP", ETCD), "member of etcd does not answer"),
    Fault("dead-supervisor", "no-supervisor", send("KILL", SUPERVISOR), "no supervisor runs"),
    Fault("full-disk", "disk-full", harms.fill_disk, "disk is full", harms.free_disk, "Free some space"),
    Fault("no-inodes", "disk-full", harms.use_up_inodes, "disk is full", harms.free_disk, "Free some space"),
    Fault("full-log", "audit-log-full", steps(harms.limit_log(2), harms.fill_log), "log is full", harms.limit_log(8192), "capacityMiB|audit.md"),
    Fault("clock-ahead", "clock-wrong", harms.set_clock("+2d"), "ahead of", harms.set_clock(""), "Correct the wrong clock"),
    # The certificates are not valid yet, whatever the age of the snapshot is.
    Fault("clock-behind", "clock-wrong", harms.set_clock("-1d"), "behind", harms.set_clock(""), "Correct the wrong clock"),
    Fault("old-disk", "hsm-sealed", steps(harms.put_old_disk_back, power_on), "is sealed"),
    Fault("damaged-database", "hsm-sealed", steps(cut_power, harms.damage_database, power_on), "is sealed"),
    Fault("lost-database", "hsm-sealed", steps(cut_power, harms.delete_database, power_on), "is sealed"),
    Fault(
        "lost-repository",
        "backups-not-stored",
        shell("mv /media/offsite /media/away"),
        "/media/offsite",
        shell("rm -rf /media/offsite && mv /media/away /media/offsite"),
        "Repair the repository|repository is mounted",
        noticed_within=90,
    ),
    Fault("damaged-backups", "backup-lost", harms.damage_backups, "damaged|another size", noticed_within=90),
    Fault("expired-certificate", "endpoint-certificate-invalid", harms.expire_certificate, "expired"),
    Fault(
        "disabled-external-key",
        "hsm-sealed",
        steps(harms.use_external_key, harms.external_key("disable-key"), send("KILL", HSM)),
        "(?i)disabled",
        harms.external_key("enable-key"),
        "Remove the cause",
    ),
    Fault(
        "external-key-disabled-while-serving",
        "external-key-failing",
        steps(harms.use_external_key, harms.external_key("disable-key")),
        "(?i)disabled",
        harms.external_key("enable-key"),
        "Remove the cause",
        noticed_within=70,
    ),
    Fault("other-shares", "share-sets-differ", harms.use_other_shares, "different sets", harms.use_common_shares, "shares rotate", is_warning=True),
    Fault(
        "disabled-database-key",
        "database-key-unusable",
        harms.kms_key("disable_key", "mariadb"),
        "(?i)disabled",
        harms.kms_key("enable_key", "mariadb"),
        "usable again",
        stops_clients=True,
        denying=("vault",),
    ),
    Fault("denying-key-policy", "database-key-unusable", harms.set_policy("kmip", "kms:Decrypt"), "polic", harms.set_policy("kmip"), "polic", stops_clients=True, denying=("kmip",)),
    Fault("withdrawn-server", "kms-failing", harms.withdraw_server, "withdrawn|not enrolled"),
    Fault("invalid-kms-json", "kms-failing", steps(harms.spoil("kms/kms.json"), send("KILL", SERVERS)), "kms.json", harms.mend("kms/kms.json"), "kms.json"),
    Fault("invalid-kms-json-while-serving", "key-file-missing", harms.spoil("kms/kms.json"), "kms.json", harms.mend("kms/kms.json"), "Correct the file"),
    Fault("lost-kms-json", "kms-failing", steps(harms.hide("kms/kms.json"), send("KILL", SERVERS)), "kms.json", harms.bring_back("kms"), "Put back"),
    Fault("invalid-hsm-json", "hsm-down", steps(harms.spoil("hsms/*/hsm.json"), send("KILL", HSM)), "hsm.json", harms.mend("hsms/*/hsm.json"), "hsm.json"),
    Fault(
        "taken-port",
        "server-failing",
        steps(shell("strongroom stop && (socat tcp-listen:8200,fork,reuseaddr /dev/null &)"), lambda scene, machine: scene.lab.start(machine.name)),
        "in use",
        send("KILL", "^socat "),
        "in use",
    ),
    Fault("late-refusal", "receiver-failing", harms.add_proxy_without_receiver, "receiver siem", harms.start_receiver_behind_proxy, "closed", is_warning=True),
    Fault("dead-receiver", "receiver-failing", harms.add_dead_receiver, "receiver siem", harms.start_receiver, "(?i)refused", is_warning=True),
]
