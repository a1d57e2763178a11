"""A Debian server that boots with systemd, and gets Strongroom only from apt. ../build-image installs its system."""

import subprocess
from pathlib import Path

from machines.machine import RELEASED, ROOT, Machine
from machines.network import system
from machines.waiting import wait_for

PACKAGES = ROOT / "artifacts/packages"
RELEASED_PACKAGES = RELEASED / "artifacts/packages"


def later_packages(folder: Path) -> Path:
    """Returns this build's packages under a higher version. They have the same programs, so apt replaces each file by an equal one."""
    later = folder / "later-packages"
    for package in [] if later.exists() else PACKAGES.glob("strongroom*.deb"):
        tree = later / package.stem
        tree.mkdir(parents=True)
        system("dpkg-deb", "--raw-extract", package, tree)
        version = subprocess.check_output(["dpkg-deb", "--field", package, "Version"], text=True).strip()
        control = tree / "DEBIAN/control"
        control.write_text(control.read_text().replace(version, f"{version}.1"))
        system("dpkg-deb", "-Zgzip", "-z1", "--build", tree, later / package.name)
    return later


class Host(Machine):
    """Commands run in root's shell, without DIR/env. The machine's `disk` is at /srv, and the lab's media at /media."""

    BOOT_SECONDS = 180

    def __init__(self, lab: Path, name: str) -> None:
        super().__init__(lab, name)
        self.dir = "/var/lib/strongroom"

    @property
    def hsm(self) -> str:
        return self.run(f"ls {self.dir}/hsms").strip()

    def offer(self, packages: Path) -> None:
        """Copies Strongroom's packages to /srv/packages, in place of the earlier ones."""
        folder = self.disk / "packages"
        system("rm", "-rf", folder)
        system("install", "-D", "-m", "644", "-t", folder, *packages.glob("strongroom*.deb"))

    def fetch(self, file: str, folder: Path) -> None:
        """Copies a text file from DIR."""
        (folder / Path(file).name).write_bytes(subprocess.check_output(self.command(f"cat {self.dir}/{file}")))

    def shut_down(self) -> None:
        assert self._unshare
        self.attempt("systemctl poweroff")
        self._unshare.wait(timeout=self.BOOT_SECONDS)
        self.cut_power()

    def reboot(self) -> None:
        self.shut_down()
        self.boot()

    def close(self) -> None:
        if self.is_on:
            self.attempt("journalctl --no-pager --lines 80")
        super().close()

    def _wait_for_boot(self) -> None:
        def has_booted() -> bool:
            assert self._unshare and self._unshare.poll() is None, self._console.read_text(errors="replace")
            state = subprocess.run(self.command("systemctl is-system-running"), capture_output=True, text=True, stdin=subprocess.DEVNULL, check=False)
            return state.stdout.strip() in ("running", "degraded")

        wait_for(f"the boot of {self.name}", has_booted, self.BOOT_SECONDS)

    @property
    def _console(self) -> Path:
        return self.disk.with_suffix(".console")
