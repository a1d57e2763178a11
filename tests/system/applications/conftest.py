"""One deployment with three HSMs for all tests of this folder."""
import json
import os
import subprocess
from pathlib import Path
from typing import Iterator, Optional

import pytest

ROOT = Path(__file__).resolve().parents[3]


class Deployment:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.variables = {**os.environ, "DOTNET_CLI_TELEMETRY_OPTOUT": "1", "DOTNET_NOLOGO": "1"}
        self.run(ROOT / "strongroom", "quickstart", "--dir", folder, "--hsms", 3)
        self.variables = dict(line.split("=", 1) for line in self.run("bash", "-c", '. "$0/env" && env -0', folder).split("\0") if line)

    def run(self, *command: object, cwd: Optional[Path] = None, **variables: str) -> str:
        done = subprocess.run([str(word) for word in command], env={**self.variables, **variables}, cwd=cwd, capture_output=True, text=True, timeout=1200)
        assert done.returncode == 0, f"{command}: {done.stdout}{done.stderr}"
        return done.stdout

    def as_admin(self, *command: object) -> str:
        password = (self.folder / "customer/admin.password").read_text().strip()
        return self.run("cloudhsm-cli", *command, CLOUDHSM_ROLE="admin", CLOUDHSM_PIN=f"admin:{password}")

    @property
    def hsms(self) -> list[dict]:
        return json.loads(self.run("strongroom", "status", "--json"))["hsms"]

    def restart_hsms_in_turn(self) -> None:
        for hsm in sorted((self.folder / "hsms").iterdir()):
            self.run("strongroom", "hsm", "restart", hsm.name)


@pytest.fixture(scope="session")
def deployment(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Deployment]:
    folder = tmp_path_factory.mktemp("d")
    try:
        yield Deployment(folder)
    finally:
        subprocess.run([ROOT / "strongroom", "stop", "--dir", folder], capture_output=True, check=False)


@pytest.fixture(scope="session")
def jar() -> Path:
    subprocess.run(["make", "-s", "-C", ROOT / "java"], check=True)
    return next((ROOT / "java/build").glob("cloudhsm-jce-*.jar"))


def pytest_terminal_summary(terminalreporter: "pytest.TerminalReporter") -> None:
    passed, failed, errors = (len(terminalreporter.stats.get(outcome, [])) for outcome in ("passed", "failed", "error"))
    terminalreporter.write_line(f"{passed} passed, {failed + errors} failed")
