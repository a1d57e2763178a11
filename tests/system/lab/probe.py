"""Creates keys and credentials, remembers what was acknowledged, and asks each machine whether that is still true."""

import json
from dataclasses import asdict, dataclass, field
from pathlib import Path

from lab import Lab
from machine import Machine, wait_for

CALLS = f"/usr/bin/python3 -B {Path(__file__).resolve().with_name('calls.py')}"


@dataclass
class Promises:
    """The acknowledged changes. An access key is "ID:SECRET"."""

    hsm_keys: list[str] = field(default_factory=list)
    ciphertexts: dict[str, str] = field(default_factory=dict)
    access_keys: dict[str, str] = field(default_factory=dict)
    withdrawn: dict[str, str] = field(default_factory=dict)

    def add_hsm_key(self, lab: Lab, label: str) -> None:
        labels = f"--public-label {label} --private-label {label}"
        lab.client.run(f"cloudhsm-cli key generate-asymmetric-pair ec --curve secp256r1 {labels} --private-attributes sign=true >/dev/null")
        self.hsm_keys.append(label)

    def add_kms_key(self, machine: Machine, name: str) -> None:
        self.ciphertexts[name] = machine.run(f"{CALLS} encrypt {name}").strip()

    def add_access_key(self, machine: Machine, user: str) -> None:
        machine.run(f"strongroom iam user create --user {user}")
        key = json.loads(machine.run(f"strongroom iam key create --user {user} --json"))
        self.access_keys[user] = f"{key['access_key_id']}:{key['secret_access_key']}"

    def withdraw(self, machine: Machine, user: str) -> None:
        self.withdrawn[user] = self.access_keys.pop(user)
        machine.run(f"strongroom iam key delete --access-key-id {self.withdrawn[user].split(':')[0]}")


def probe(lab: Lab, promises: Promises, names: str = "abc") -> set[str]:
    """Returns the kinds of answers that these machines give: "right", "wrong" and "refused". With all three, it also asks the load balancer."""
    hosts = [lab[name].address for name in names] + (["keys.example.com"] if len(names) == 3 else [])
    answers = lab.client.run(f"{CALLS} probe {' '.join(hosts)}", json.dumps(asdict(promises)))
    return {line.split()[0] for line in answers.splitlines()}


def assert_kept(lab: Lab, promises: Promises, names: str = "abc") -> None:
    """A server that is just starting may refuse, but no answer may be wrong."""

    def is_right() -> bool:
        answers = probe(lab, promises, names)
        assert "wrong" not in answers
        return answers == {"right"}

    wait_for("only right answers", is_right, seconds=60)
