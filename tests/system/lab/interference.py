"""Measures the uses of keys beside other work, slow disks and slow links. `bench/run interference` prints the table. Only failed calls fail a case."""

import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from functools import partial
from typing import Any

import pytest
from botocore.config import Config

from machines.lab import BACK_UP, at_once
from machines.slowness import SlowDisk, far_apart, lose_packets
from probe.services import connect
from probe.signers import Application
from snapshots import Scene

SECONDS, SETTLING = 15, 30

Record = Callable[[str, str], None]


def kms_at(scene: Scene, name: str, config: Any = None) -> Any:
    return connect("kms", scene.lab[name].address, scene.promises.admin, scene.lab.client.file("client/endpoint-ca.crt"), config)


class Caller:
    """Encrypts at each of some machines and then signs, 50 times a second. All clients have their default retries."""

    def __init__(self, scene: Scene, names: str) -> None:
        self._program = Application(scene.lab, "C")
        self._program.log_in(scene.promises.logins["web"])
        self.key = kms_at(scene, names[0]).create_key()["KeyMetadata"]["KeyId"]
        self._calls: list[tuple[str, Callable[[], object]]] = [("Encrypt", partial(kms_at(scene, name).encrypt, KeyId=self.key, Plaintext=b"order")) for name in names]
        self._calls.append(("signature", partial(self._program.ask, "sign old")))
        self.measure(during(2))
        self._quiet = self.measure(during(SECONDS))

    def measure(self, continues: Callable[[], bool]) -> dict[str, float]:
        """Returns the 99th percentiles in milliseconds."""
        times: dict[str, list[float]] = {kind: [] for kind, _ in self._calls}
        while continues():
            for kind, call in self._calls:
                began = time.monotonic()
                call()
                times[kind].append(time.monotonic() - began)
            time.sleep(0.02)
        return {kind: 1000 * sorted(all_times)[len(all_times) * 99 // 100] for kind, all_times in times.items()}

    def report(self, record: Record, title: str, continues: Callable[[], bool]) -> None:
        beside = self.measure(continues)
        record(title, " | ".join(f"{self._quiet[kind]:.1f} | {beside[kind]:.1f} | {beside[kind] / self._quiet[kind]:.1f}" for kind in beside))

    def report_beside(self, record: Record, title: str, work: Callable[[], object]) -> None:
        """Repeats short work, so that a percentile has enough calls."""
        is_early = during(SECONDS)

        def repeat() -> None:
            while is_early():
                work()

        with ThreadPoolExecutor() as pool:
            working = pool.submit(repeat)
            self.report(record, title, lambda: not working.done())
            working.result()

    def close(self) -> None:
        self._program.close()


def during(seconds: float) -> Callable[[], bool]:
    end = time.monotonic() + seconds
    return lambda: time.monotonic() < end


@contextmanager
def creating_keys(scene: Scene, names: str) -> Iterator[None]:
    stop = threading.Event()

    def create(kms: Any) -> None:
        while not stop.wait(0.5):
            kms.create_key()

    with ThreadPoolExecutor() as pool:
        creators = [pool.submit(create, kms_at(scene, name)) for name in names]
        try:
            yield
        finally:
            stop.set()
        for creator in creators:
            creator.result()


def test_neighbours(scene: Scene, record_property: Record) -> None:
    lab, busy = scene.lab, kms_at(scene, "a", Config(max_pool_connections=16))

    def generate_pair(_: int) -> None:
        busy.generate_data_key_pair(KeyId=caller.key, KeyPairSpec="RSA_4096")

    with closing(Caller(scene, "a")) as caller, ThreadPoolExecutor(12) as pool:
        caller.report_beside(record_property, "12 RSA-4096 key pairs", lambda: list(pool.map(generate_pair, range(12))))
        login = f"pkcs11-tool --module $STRONGROOM_PKCS11_MODULE --login --pin {scene.promises.logins['web']} --generate-random 1"
        caller.report_beside(record_property, "60 logins", lambda: lab.client.run(f"seq 60 | xargs -P 60 -I NUMBER {login} >/dev/null 2>&1"))


def test_many_keys(scene: Scene, record_property: Record) -> None:
    a, busy = scene.lab["a"], kms_at(scene, "a", Config(max_pool_connections=32))
    at_once(lambda _: [busy.create_key() and None for _ in range(625)], range(32))
    a.run("strongroom console enable")
    code = "$(strongroom console login --user admin | grep -o 'code=[^ ]*' | head -n 1)"
    a.wait_until_succeeds(f"curl -fsS -c cookies -o /dev/null -H 'Origin: http://127.0.0.1:2280' -d {code} http://127.0.0.1:2280/login/once")
    search = "curl -fsS -b cookies 'http://127.0.0.1:2280/keys?text=nothing' | grep -c 'No key matches'"
    with closing(Caller(scene, "a")) as caller:
        caller.report_beside(record_property, "a backup of 20,000 keys", lambda: a.run(BACK_UP))
        caller.report_beside(record_property, "searches in a trail of 20,000 events", lambda: a.run("strongroom trail list --failures || [ $? = 2 ]"))
        caller.report_beside(record_property, "console searches among 20,000 keys", lambda: a.run(search))


@pytest.mark.parametrize("seconds", [0.3, 2])
@pytest.mark.parametrize("role", ["leader", "follower"])
def test_slow_disk(scene: Scene, record_property: Record, role: str, seconds: float) -> None:
    disk = SlowDisk(scene.lab, "c")
    scene.lab.elect("c" if role == "leader" else "a")
    with closing(Caller(scene, "ab")) as caller, creating_keys(scene, "ab"):
        disk.sync_takes(seconds)
        caller.measure(during(SETTLING))
        caller.report(record_property, f"fsync at etcd's {role} takes {seconds} s", during(SECONDS))


@pytest.mark.parametrize("milliseconds", [20, 80])
def test_distance(scene: Scene, record_property: Record, milliseconds: int) -> None:
    with closing(Caller(scene, "abc")) as caller, far_apart(scene.lab, milliseconds / 1000), creating_keys(scene, "abc"):
        caller.measure(during(5))
        caller.report(record_property, f"{milliseconds} ms between the machines", during(SECONDS))


def test_loss(scene: Scene, record_property: Record) -> None:
    scene.lab.elect("c")
    with closing(Caller(scene, "ab")) as caller:
        lose_packets(scene.lab, "c", 15)
        caller.measure(during(SETTLING))
        caller.report(record_property, "15 % packet loss at etcd's leader", during(SECONDS))
