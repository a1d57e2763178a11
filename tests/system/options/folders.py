"""Runs commands in a deployment's folder."""

import json
import re
import shlex
import shutil
import subprocess
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import boto3

from machines.waiting import wait_for

ROOT = Path(__file__).resolve().parents[3]
PROGRAMS = ROOT / "artifacts/strongroom"
TIMEOUT = 300

Variables = Mapping[str, str]


def run(*command: object, code: int | None = 0, stdin: str = "", env: dict[str, str] | None = None) -> str:
    """Returns standard output, and also standard error unless `code` is 0. With None, any exit code is accepted."""
    words = [str(word) for word in command]
    done = subprocess.run(words, input=stdin, env=env, capture_output=True, text=True, timeout=TIMEOUT)
    assert code in (None, done.returncode), f"{shlex.join(words)}: {done.returncode}\n{done.stdout}{done.stderr}"
    return done.stdout if code == 0 else done.stdout + done.stderr


def find(pattern: str, text: str) -> str:
    found = re.search(pattern, text)
    assert found, f"{pattern} is not in {text}"
    return found[1]


class Folder:
    """A folder that has a deployment, or gets one."""

    def __init__(self, path: Path) -> None:
        self.path = path

    @property
    def env(self) -> dict[str, str]:
        """The variables of a shell that has sourced DIR/env."""
        lines = run("bash", "-c", '[ ! -f "$0/env" ] || . "$0/env"; env -0', self.path)
        return {**dict(line.split("=", 1) for line in lines.split("\0") if line), "STRONGROOM_DIR": str(self.path)}

    @property
    def admin(self) -> list[object]:
        return ["--as", "admin", "--as-password-file", self.path / "customer/admin.password"]

    @property
    def hsms(self) -> list[Any]:
        return list(self.read("strongroom.json")["hsms"])

    @property
    def cluster(self) -> str:
        return str(self.hsms[0]["cluster"])

    def read(self, file: str) -> Any:
        return json.loads((self.path / file).read_text())

    def run(self, words: str, *more: object, code: int | None = 0, stdin: str = "", variables: Variables = {}) -> str:
        env = {**self.env, **variables}
        return run(PROGRAMS / "strongroom", *words.split(), *more, code=code, stdin=stdin, env=env)

    def json(self, words: str, *more: object) -> Any:
        return json.loads(self.run(words, *more, "--json"))

    def status(self) -> Any:
        """Ignores the exit code, because a busy machine can cause findings."""
        return json.JSONDecoder().raw_decode(self.run("status --json", code=None))[0]

    def wait_until_ready(self) -> None:
        wait_for("the servers", lambda: self.run("ready", code=None) == "ready\n")

    def start(self, program: str, *words: object, **variables: str) -> "subprocess.Popen[str]":
        """Starts a command that waits for input."""
        return subprocess.Popen(
            [str(word) for word in (PROGRAMS / program, *words)],
            env={**self.env, **variables},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )

    def cloudhsm_cli(self, words: str, *more: object) -> Any:
        """Runs a command as the admin, and returns its data."""
        password = (self.path / "customer/admin.password").read_text().strip()
        env = {**self.env, "CLOUDHSM_ROLE": "admin", "CLOUDHSM_PIN": f"admin:{password}"}
        return json.loads(run(PROGRAMS / "cloudhsm-cli", *words.split(), *more, env=env))["data"]

    def aws(self, service: str) -> Any:
        """Returns a client with this deployment's access key."""
        env = self.env
        keys = env["AWS_ACCESS_KEY_ID"], env["AWS_SECRET_ACCESS_KEY"]
        session = boto3.Session(*keys, region_name=env["AWS_DEFAULT_REGION"])
        return session.client(service, endpoint_url=env["AWS_ENDPOINT_URL"], verify=env.get("AWS_CA_BUNDLE"))

    def create_kms_key(self, **members: object) -> str:
        return str(self.aws("kms").create_key(**members)["KeyMetadata"]["KeyId"])

    def restore(self, origin: "Folder", backup: Path, *more: object, code: int = 0, stdin: str = "") -> str:
        """Restores a backup of the origin's first HSM as a drill."""
        key = origin.path / "hsms" / origin.hsms[0]["hsm"] / "root.key"
        files = "--backup", backup, "--root-key", key, "--ceremony", origin.path / "ceremony"
        return self.run("restore --drill", *files, *more, code=code, stdin=stdin)

    def stop(self) -> None:
        if (self.path / "supervisor.sock").exists():
            self.run("stop")


@contextmanager
def temporary_folder() -> Iterator[Folder]:
    # The paths of pytest's own folders are too long for Unix sockets.
    parent = Path(tempfile.mkdtemp())
    folder = Folder(parent / "d")
    try:
        yield folder
    finally:
        folder.stop()
        shutil.rmtree(parent)
