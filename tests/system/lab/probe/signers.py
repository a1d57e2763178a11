"""Runs the programs in ../clients, which use the C library, the JCE provider and the .NET client.

Each reads a command from a line, and answers "ok VALUE", "denied CAUSE" or "unavailable CAUSE":
    login CONFIGURATION USER:PASSWORD [ADDRESS]    Only .NET takes an address. It then uses no other HSM, and makes one attempt.
    sign LABEL                                     The value is an ECDSA signature of 32 zero bytes, as r and s in hexadecimal.
"""

import functools
import json
import shlex
import subprocess
import tempfile
from pathlib import Path

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric import ec, utils
from cryptography.hazmat.primitives.hashes import SHA256

from machines.lab import Lab
from machines.machine import RELEASED, RELEASED_PROGRAMS, ROOT
from probe.outcomes import Denied, Unavailable

BUILT = ROOT / "artifacts/lab"
CONFIGURATION = "client/strongroom-pkcs11.json"


def commands_of(checkout: Path) -> dict[str, list[str]]:
    """The C library is the one among the client's programs."""
    java, dotnet = checkout / "artifacts/lab", checkout / "artifacts/bin/Strongroom.Lab.Client/release/Strongroom.Lab.Client.dll"
    return {
        "C": ["/usr/bin/python3", "-B", str(Path(__file__).parents[1] / "clients/signer.py")],
        "Java": ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Djava.io.tmpdir=/srv", "-cp", f"{java}/*:{java}", "Signer"],
        ".NET": ["env", "DOTNET_EnableDiagnostics=0", "DOTNET_EnableWriteXorExecute=0", "dotnet", str(dotnet)],
    }


COMMANDS = commands_of(ROOT)


class Signer:
    def __init__(self, command: list[str]) -> None:
        self._process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def ask(self, line: str) -> str:
        assert self._process.stdin and self._process.stdout
        print(line, file=self._process.stdin, flush=True)
        outcome, _, value = self._process.stdout.readline().strip().partition(" ")
        assert outcome in ("ok", "denied", "unavailable"), f"{self._process.args!r} has ended, or has answered: {outcome} {value}"
        if outcome != "ok":
            raise (Denied if outcome == "denied" else Unavailable)(value)
        return value

    def signs(self, label: str, point: str) -> bool:
        """Returns whether the key with this label belongs to this public key."""
        signature = self.ask(f"sign {label}")
        key = ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP256R1(), bytes.fromhex(point))
        try:
            key.verify(utils.encode_dss_signature(int(signature[:64], 16), int(signature[64:], 16)), bytes(32), ec.ECDSA(utils.Prehashed(SHA256())))
        except InvalidSignature:
            return False
        return True

    def close(self) -> None:
        self._process.communicate()


class Application(Signer):
    """A program on the client, with the configuration that `connect` has written and all defaults."""

    def __init__(self, lab: Lab, kind: str) -> None:
        commands = commands_of(RELEASED) if lab.client.programs == RELEASED_PROGRAMS else COMMANDS
        super().__init__(lab.client.command(f"exec {shlex.join(commands[kind])}"))
        self._configuration = f"{lab.client.dir}/{CONFIGURATION}"

    def log_in(self, pin: str) -> None:
        self.ask(f"login {self._configuration} {pin}")


class OneHsm(Signer):
    """Asks one HSM. The other clients can't, because they find the rest of the cluster by themselves."""

    def __init__(self, address: str) -> None:
        super().__init__(COMMANDS[".NET"])
        self._address = address

    def log_in(self, lab: Lab, pin: str) -> None:
        clusters = json.loads(lab.client.file(CONFIGURATION).read_text().replace("/srv/", f"{lab.client.disk}/"))["clusters"]
        with tempfile.NamedTemporaryFile("w") as file:
            print(json.dumps({"clusters": clusters}), file=file, flush=True)
            self.ask(f"login {file.name} {pin} {self._address}")


@functools.cache
def hsm_at(address: str) -> OneHsm:
    """All tests share these processes, because .NET needs a second to start. One thread at a time may use each."""
    return OneHsm(address)
