"""Creates and withdraws keys and credentials, and remembers what was acknowledged."""

import json
from dataclasses import dataclass, field
from typing import Any

from machines.admins import ALICE, VAULT
from machines.lab import Lab, find
from machines.machine import Machine
from probe.services import Services

EVERYBODY = json.dumps({"Statement": [{"Effect": "Allow", "Principal": {"AWS": "*"}, "Action": "kms:*", "Resource": "*"}]})


def access_key_of(machine: Machine) -> str:
    return machine.run(f'. {machine.dir}/env; echo "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY"').strip()


@dataclass
class Promises:
    """Each dictionary maps a name to a secret, or to the value that a key must give."""

    admin: str
    logins: dict[str, str]
    access_keys: dict[str, str]
    hsm_keys: dict[str, str] = field(default_factory=dict)
    ciphertexts: dict[str, str] = field(default_factory=dict)
    vault_tokens: dict[str, str] = field(default_factory=dict)
    vault_secret: str = ""
    kmip_clients: list[str] = field(default_factory=list)
    kmip_objects: dict[str, str] = field(default_factory=dict)

    # The names of the access keys above that a policy of their role or group allows to list the KMS keys.
    allowed: list[str] = field(default_factory=list)

    # The names of the keys and credentials above that must fail.
    withdrawn: list[str] = field(default_factory=list)

    @staticmethod
    def after_init(lab: Lab) -> "Promises":
        return Promises(access_key_of(lab["a"]), {"web": lab.client.run('echo "$STRONGROOM_PIN"').strip()}, {"web": access_key_of(lab.client)})

    @property
    def secrets(self) -> list[str]:
        pairs = (self.admin, *self.logins.values(), *self.access_keys.values())
        return [*(pair.split(":")[1] for pair in pairs), *self.vault_tokens.values(), *self.kmip_objects.values(), *filter(None, [self.vault_secret])]

    def kms(self, lab: Lab, name: str, operation: str, **members: object) -> Any:
        """Calls the KMS of one machine as its admin."""
        return Services(lab, lab[name].address).aws(self.admin, "kms", operation, **members)

    def add_hsm_key(self, lab: Lab, label: str) -> None:
        labels = f"--public-label {label} --private-label {label}"
        pair = lab.client.run(f"cloudhsm-cli key generate-asymmetric-pair ec --curve secp256r1 {labels} --private-attributes sign=true | grep ec-point")
        self.hsm_keys[label] = find(r'(04[0-9a-f]{128})"', pair)

    def add_kms_key(self, lab: Lab, name: str, alias: str) -> None:
        key = self.kms(lab, name, "create_key", Policy=EVERYBODY)["KeyMetadata"]["KeyId"]
        self.ciphertexts[alias] = self.kms(lab, name, "encrypt", KeyId=key, Plaintext=alias)["CiphertextBlob"].hex()
        self.kms(lab, name, "create_alias", AliasName=f"alias/{alias}", TargetKeyId=key)

    def add_access_key(self, machine: Machine, user: str) -> None:
        machine.run(f"strongroom iam user create {user}")
        key = json.loads(machine.run(f"strongroom iam access-key create --user {user} --json"))
        self.access_keys[user] = f"{key['access_key_id']}:{key['secret_access_key']}"

    def withdraw_access_key(self, machine: Machine, user: str) -> None:
        machine.run(f"strongroom iam access-key delete {self.access_keys[user].split(':')[0]}")
        self.withdrawn.append(user)

    def add_other_kinds(self, lab: Lab) -> None:
        """Each kind of key and credential also gets one that is named "former", and is withdrawn."""
        a = lab["a"]
        self.add_kinds_of_servers(lab)
        self.add_hsm_key(lab, "former")
        lab.admins.run(a, f"strongroom user create former --password-file {VAULT}/new.password {ALICE}")
        self.logins["former"] = f"former:{(lab.media / 'vault/new.password').read_text()}"

        lab.admins.run(a, f"strongroom user delete former {ALICE}")
        lab.client.run("cloudhsm-cli key delete --filter attr.label=former attr.class=private-key")

    def add_kinds_of_servers(self, lab: Lab) -> None:
        """Adds a role's session, a group and two databases."""
        a = lab["a"]
        (lab.media / "allow.json").write_text(json.dumps({"Statement": {"Effect": "Allow", "Action": ["kms:*", "kmip:*"], "Resource": "*"}}))
        self._add_session(lab)
        self._add_group(a)
        self._add_databases(lab)
        self.add_kms_key(lab, "a", "former")
        self.kms(lab, "a", "disable_key", KeyId=self.key_id(lab, "former"))
        a.run("strongroom vault token delete former")
        a.run("strongroom kmip client revoke former")
        self.withdrawn.append("former")

    def key_id(self, lab: Lab, alias: str) -> str:
        return str(self.kms(lab, "a", "describe_key", KeyId=f"alias/{alias}")["KeyMetadata"]["KeyId"])

    def begin_session(self, lab: Lab, machine: Machine, seconds: int = 3600) -> None:
        account = machine.run("strongroom iam account list").split()[0]
        role = {"RoleArn": f"arn:aws:iam::{account}:role/job", "RoleSessionName": "job", "DurationSeconds": seconds}
        session = Services(lab, machine.address).aws(self.admin, "sts", "assume_role", **role)["Credentials"]
        self.access_keys["session"] = f"{session['AccessKeyId']}:{session['SecretAccessKey']}:{session['SessionToken']}"
        self.allowed.append("session")

    def add_kmip_key(self, lab: Lab, machine: Machine, client: str) -> None:
        identifier = find(r"([0-9a-f-]{32,})", machine.run(f"strongroom kmip object create master --client {client}"))
        self.kmip_objects[identifier] = Services(lab, machine.address).kmip_object(client, identifier)

    def _add_group(self, machine: Machine) -> None:
        self.add_access_key(machine, "member")
        machine.run("strongroom iam group create apps && strongroom iam group add apps --user member")
        machine.run("strongroom iam policy create keys --group apps --policy-file /media/allow.json")
        self.allowed.append("member")

    def _add_session(self, lab: Lab) -> None:
        account, seconds = lab["a"].run("strongroom iam account list").strip(), 12 * 3600
        (lab.media / "trust.json").write_text(json.dumps({"Statement": {"Effect": "Allow", "Principal": {"AWS": account}, "Action": "sts:AssumeRole"}}))
        lab["a"].run(f"strongroom iam role create job --trust-policy-file /media/trust.json --longest-session {seconds}")
        lab["a"].run("strongroom iam policy create keys --iam-role job --policy-file /media/allow.json")
        self.begin_session(lab, lab["a"], seconds)

    def _add_databases(self, lab: Lab) -> None:
        a, services = lab["a"], Services(lab, lab["a"].address)
        self.kms(lab, "a", "create_alias", AliasName="alias/mariadb", TargetKeyId=self.kms(lab, "a", "create_key")["KeyMetadata"]["KeyId"])
        a.run("strongroom iam user create db")
        a.run("strongroom iam policy create keys --user db --policy-file /media/allow.json")
        a.run("strongroom vault enable")
        a.run("strongroom vault secret create 1 --mount mariadb --kms-key alias/mariadb")
        a.run("strongroom kmip enable")
        for name in ("db", "former"):
            self.vault_tokens[name] = a.run(f"strongroom vault token create {name} --user db 2>/dev/null").strip()
            a.run(f"strongroom kmip client create {name} --user db --out /media/{name}")
            self.kmip_clients.append(name)
        self.vault_secret = services.vault_secret(self.vault_tokens["db"])
        self.add_kmip_key(lab, a, "db")
