"""The set-up of the page "etcd": the lab's machines use a separate etcd, which runs on the machine y. There is one admin, and no HSM needs a person."""

import json
from typing import Any

from machines.lab import REGION, Lab, copy, find
from machines.machine import Machine
from machines.network import BALANCER
from probe.outcomes import Denied, Unavailable
from probe.promises import Promises, access_key_of
from probe.services import Services

ADMIN = "--as admin --as-password-file /media/password"
ADMIT = f"strongroom hsm admit {ADMIN} --out /media/admission"
ENDPOINT_CA = "client/endpoint-ca.crt"
ETCD_FILES = "--etcd-ca /media/ca.crt --etcd-cert /media/all.crt --etcd-key /media/all.key"
NEW_CERTIFICATE = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 3650"
ORIGIN = "https://app.example"
RETENTION = {"Type": "DAYS", "Value": "365"}
TAGS = [{"Key": "team", "Value": "blue"}]

# One certificate, /media/all.crt, serves etcd, its clients, and the other servers on y. It also has this name, for the XKS proxies.
PROXY_NAME = "kms.example.com"


class Site:
    def __init__(self, lab: Lab, name: str = BALANCER, members: str = "y") -> None:
        """The certificates of all endpoints must have this name. `members` are the machines that run etcd."""
        self.lab, self.services, self._name = lab, lab["y"], name
        self.cluster = ""
        self._members = [lab[member] for member in members]
        endpoints = ",".join(f"{member.address}:2379" for member in self._members)

        # Commands find etcd through these options, or through these variables.
        self.store = f"--etcd-endpoints {endpoints} {ETCD_FILES}"
        self.variables = {"ETCDCTL_ENDPOINTS": endpoints, "ETCDCTL_CACERT": "/media/ca.crt", "ETCDCTL_CERT": "/media/all.crt", "ETCDCTL_KEY": "/media/all.key"}

    def etcd_command(self, member: Machine) -> str:
        clients, peers = f"https://{member.address}:2379", f"http://{member.address}:2380"
        urls = f"--listen-client-urls {clients} --advertise-client-urls {clients} --listen-peer-urls {peers} --initial-advertise-peer-urls {peers}"
        cluster = ",".join(f"{one.name}=http://{one.address}:2380" for one in self._members)
        elections = "--pre-vote --heartbeat-interval 200 --election-timeout 2000"
        tls = "--client-cert-auth --trusted-ca-file /media/ca.crt --cert-file /media/all.crt --key-file /media/all.key"
        return f"etcd --name {member.name} --data-dir /srv/etcd {urls} --initial-cluster {cluster} {elections} {tls}"

    def start_etcd(self) -> None:
        for member in self._members:
            member.boot()
            member.run(f"{self.etcd_command(member)} >etcd.log 2>&1 &")
        for member in self._members:
            member.wait_until_succeeds("grep -q 'ready to serve' etcd.log")

    def create_etcd(self) -> None:
        """The machine a must be on."""
        a, addresses = self.lab["a"], ",".join(f"IP:{member.address}" for member in self._members)
        names = f"-addext basicConstraints=CA:FALSE -addext subjectAltName={addresses},DNS:{PROXY_NAME}"
        a.run(f"cd /media && {NEW_CERTIFICATE} -subj /CN=ca -keyout ca.key -out ca.crt")
        a.run(f"cd /media && {NEW_CERTIFICATE} -subj /CN=all -CA ca.crt -CAkey ca.key {names} -keyout all.key -out all.crt")
        self.start_etcd()

    def prepare(self) -> None:
        """Boots the client and the machine a, and starts etcd."""
        lab, a = self.lab, self.lab["a"]
        (lab.media / "offsite").mkdir(parents=True)
        (lab.media / "password").write_text("admin-password")
        (lab.media / "proxy.password").write_text("proxy-password")
        lab.client.boot()
        a.boot()
        lab.members = "a"
        self.create_etcd()

    def create(self) -> None:
        """Creates the cluster on the machine a, without servers."""
        a = self.lab["a"]
        self.prepare()
        a.run("strongroom ceremony create --out /media/roots --no-passphrase")
        created = a.run(f"strongroom cluster create --store etcd {self.store} --address {a.address} --root-of-trust file --ceremony /media/roots --json")
        self.cluster = find(r"(cluster-[a-z2-7]{11,})", created)
        (a.disk / "code").write_text(json.loads(find(r'"activation_code": (".*")', created)))
        a.run("strongroom cluster csr show --out csr && openssl x509 -req -in csr -CA /media/ca.crt -CAkey /media/ca.key -days 3600 -out cluster.crt")
        a.run("strongroom cluster initialize --certificate cluster.crt --trust-anchor /media/ca.crt")
        a.run("strongroom cluster activate --code-file code --password-file /media/password")

    def create_with_kms(self) -> Promises:
        """Also connects the client."""
        a = self.lab["a"]
        self.create()
        self.serve(a, f"--host-name {self._name}")
        a.run(f"strongroom app create web --out web.bundle {ADMIN}")
        copy(a.disk / "web.bundle", self.lab.client.disk)
        self.lab.client.run("strongroom connect web.bundle")
        return Promises.after_init(self.lab)

    def enrolment(self, new: Machine) -> str:
        return f"strongroom hsm enroll --cluster {self.cluster} --zone {new.name} --address {new.address} {self.store} --out /media/application"

    def add_hsm(self, new: Machine, options: str = "") -> None:
        new.boot()
        new.run(f"{self.enrolment(new)} {options}")
        self.lab["a"].run(f"{ADMIT} {with_hash('/media/application')}")
        new.run(f"strongroom hsm join {with_hash('/media/admission')} && rm /media/application /media/admission")
        self.lab.members += new.name

    def serve(self, machine: Machine, options: str = "") -> None:
        machine.run(f"strongroom endpoint enable --address {machine.address} {options} && strongroom kms enable {ADMIN}")

    def join(self, new: Machine) -> None:
        self.add_hsm(new)
        self.serve(new)

    def serve_proxy(self, machine: Machine) -> None:
        """The proxy's address, certificate and login are settings of each machine. Its key stores are not."""
        tls = "--certificate /media/all.crt --certificate-key /media/all.key"
        machine.run(f"strongroom xks enable --listen {machine.address}:8443 {tls} --hsm-user proxy --password-file /media/proxy.password")

    def call_cloudhsm(self, machine: Machine, operation: str, **members: object) -> Any:
        """Without a KMS, each machine has its own admin and its own CA."""
        return Services(self.lab, machine.address, machine.file(ENDPOINT_CA)).aws(access_key_of(machine), "cloudhsmv2", operation, **members)

    def find_backup(self, machine: Machine, backup: str) -> dict[str, object] | None:
        return next(iter(self.call_cloudhsm(machine, "describe_backups", Filters={"backupIds": [backup]})["Backups"]), None)

    def choose_repository(self, machine: Machine) -> None:
        machine.run(f"strongroom backup repository set /media/offsite --region {REGION} --region-key /media/region.key")

    def change_settings(self) -> None:
        """Changes the shared settings that the probe does not ask for."""
        a = self.lab["a"]
        a.run(f"strongroom endpoint cors set {ORIGIN}")
        a.run(f"strongroom user create proxy --password-file /media/proxy.password {ADMIN}")
        self.serve_proxy(a)
        a.run("strongroom xks key-store create team --hsm-key outer >/media/xks.json")
        self.call_cloudhsm(a, "modify_cluster", ClusterId=self.cluster, BackupRetentionPolicy=RETENTION)
        self.call_cloudhsm(a, "tag_resource", ResourceId=self.cluster, TagList=TAGS)
        self.choose_repository(a)

    def has_settings(self, machine: Machine, promises: Promises) -> bool:
        at, printed = Services(self.lab, machine.address), (self.lab.media / "xks.json").read_text()
        user = ":".join(find(f'"{name}": "(.*)"', printed) for name in ("AccessKeyId", "RawSecretAccessKey"))
        proxy = f"--cacert /media/ca.crt --connect-to ::{machine.address}: --aws-sigv4 aws:amz:{REGION}:kms-xks-proxy --user {user}"
        health = json.dumps({"requestMetadata": {"kmsRequestId": "test", "kmsOperation": "KmsHealthCheck"}})
        preflight = f"--connect-to ::{machine.address}: -X OPTIONS -H 'Origin: {ORIGIN}' -H 'Access-Control-Request-Method: POST'"
        try:
            cluster = at.aws(promises.admin, "cloudhsmv2", "describe_clusters")["Clusters"][0]
        except (Denied, Unavailable):
            return False
        return (
            (cluster.get("BackupRetentionPolicy"), cluster.get("TagList")) == (RETENTION, TAGS)
            and machine.succeeds(f"curl -sS {proxy} --json '{health}' https://{PROXY_NAME}:8443/team/kms/xks/v1/health | grep ACTIVE")
            and machine.succeeds(f"curl -sSi --cacert {at.ca} {preflight} https://{self._name}:2226 | grep -i ^access-control-allow-origin")
            and machine.succeeds("strongroom backup repository list | grep /offsite")
        )

    def restore(self, lost: Machine, backup: str, options: str = "") -> Machine:
        """All machines and etcd are lost. The machine x restores a backup that `lost` has made, into SQLite."""
        lab, x = self.lab, self.lab["x"]
        copy(lost.file("hsms/*/root.key"), lab.media)
        lab.cut_power(f"{lab.members}y")
        lab.members = "x"
        x.boot()
        x.run(f"strongroom restore --backup {backup} --root-key /media/root.key --ceremony /media/roots --address {x.address} {options}")
        assert "can still use all KMS keys" not in x.run(f"strongroom store accept {ADMIN}")
        return x


def with_hash(file: str) -> str:
    return f"{file} --sha256 $(sha256sum {file} | cut -c -64)"


def server_of(machine: Machine) -> str:
    return str(json.loads(machine.file("kms/kms.json").read_text())["server"])
