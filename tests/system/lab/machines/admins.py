"""The admins alice and bob, who approve on their own computer."""

import re
from collections.abc import Sequence

from machines.machine import Machine, Result

VAULT = "/media/vault"
ALICE = f"--as alice --as-password-file {VAULT}/alice.password"
BOB = f"--as bob --as-password-file {VAULT}/bob.password"
ADMINS = f"{ALICE} {BOB}"
PASSWORDS = f"--as-password-file {VAULT}/alice.password --as-password-file {VAULT}/bob.password"
ROOTS = f"--ceremony {VAULT}/roots --ceremony-passphrase-file {VAULT}/roots.password"
QUORUM = ("alice", "bob")
REQUEST = re.compile(r"\(code ([0-9-]+)")


def key_of(admin: str) -> str:
    return f"--key {VAULT}/admins/{admin}.key --key-passphrase-file {VAULT}/{admin}.password"


class Admins:
    def __init__(self, computer: Machine) -> None:
        self._computer = computer

    def approve(self, refusal: str, member: Machine | None, admins: Sequence[str] = QUORUM) -> bool:
        """Approves the request that a command has opened. Returns false if it has opened none, or if an approval fails.

        Without a member, the admins use the addresses in their bundle, and keep it up to date.
        """
        codes, address = REQUEST.findall(refusal), f"--address {member.approved_at or member.address}" if member else ""
        roots = f"{ROOTS} --ca-folder {VAULT}/ca" if "renew the certificates" in refusal else ROOTS
        return bool(codes) and all(
            self._computer.succeeds(f"strongroom approve {key_of(admin)} {roots if admin == 'alice' else ''} --request {codes[-1]} {address}")
            for admin in admins
        )

    def attempt(self, machine: Machine, line: str, stdin: str = "", member: Machine | None = None) -> Result:
        """Runs a command, approves its requests, and repeats it. Some commands open two requests. `member` is for a machine that joins."""
        for _ in range(3):
            result = machine.attempt(line, stdin)
            if result.code == 0 or not self.approve(result.text, member or machine):
                break
        return result

    def run(self, machine: Machine, line: str, stdin: str = "", member: Machine | None = None) -> str:
        result = self.attempt(machine, line, stdin, member)
        assert result.code == 0, f"{machine.name}$ {line}\n{result.text}"
        return result.text
