"""Counts the round trips of listings with the bench's relay."""
import contextlib
import json
import subprocess
from pathlib import Path
from typing import Callable, Iterator

import pytest
from conftest import ROOT, Deployment

USER, PASSWORD, KEYS = "lister", "first-password", 111
Distant = tuple[dict[str, str], Callable[[], int]]


@pytest.fixture(scope="module")
def distant(deployment: Deployment, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Distant]:
    """Returns the variables of a program that reaches each HSM through a relay, and a function that counts the round trips so far."""
    folder = tmp_path_factory.mktemp("relays")
    deployment.as_admin("user", "create", "--username", USER, "--role", "crypto-user", "--password", PASSWORD)
    commands = "".join(f"key generate-symmetric aes --label listed-{number} --key-length-bytes 32\n" for number in range(KEYS))
    variables = {**deployment.variables, "CLOUDHSM_PIN": f"{USER}:{PASSWORD}"}
    login = f"login --username {USER} --role crypto-user --password {PASSWORD}\n"
    subprocess.run(["cloudhsm-cli", "interactive"], input=login + commands, env=variables, text=True, capture_output=True, check=True)
    deployment.run("gcc", "-O2", "-D_GNU_SOURCE", "-pthread", ROOT / "bench/load/relay.c", "-o", folder / "relay")
    with contextlib.ExitStack() as stack:
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
        relays = [stack.enter_context(subprocess.Popen([folder / "relay", "1000", "tcp", hsm["address"], "2223"], **pipes)) for hsm in deployment.hsms]
        settings = json.loads(Path(variables["STRONGROOM_PKCS11_CONFIG"]).read_text())
        settings["clusters"][0]["hsms"] = [{"address": "127.0.0.1", "port": int(relay.stdout.readline())} for relay in relays]
        settings["clusters"][0].setdefault("options", {})["disable_local_socket"] = True
        (folder / "config.json").write_text(json.dumps(settings))

        def count() -> int:
            for relay in relays:
                print(file=relay.stdin, flush=True)
            return sum(int(relay.stdout.readline()) for relay in relays)

        yield {"STRONGROOM_PKCS11_CONFIG": str(folder / "config.json"), "HSM_USER": USER, "HSM_PASSWORD": PASSWORD}, count


def test_pkcs11_tool_lists_111_keys_in_under_130_round_trips(deployment: Deployment, distant: Distant) -> None:
    variables, count = distant
    before = count()
    listed = deployment.run("pkcs11-tool", "--module", deployment.variables["STRONGROOM_PKCS11_MODULE"], "--login", "--pin", f"{USER}:{PASSWORD}", "-O", **variables)

    assert listed.count("listed-") == KEYS
    assert 0 < count() - before < 130


def test_java_lists_111_keys_in_under_10_round_trips(deployment: Deployment, distant: Distant, jar: Path, tmp_path: Path) -> None:
    variables, count = distant
    command = ["java", f"-Dstrongroom.jce.tmpdir={tmp_path}", "-XX:TieredStopAtLevel=1", "-cp", jar, ROOT / "bench/java/ListKeys.java"]
    counts = []

    # On a busy machine, pings and expired attributes add round trips. So the best of three runs counts.
    while len(counts) < 3 and min(counts, default=10) >= 10:
        with subprocess.Popen(command, env={**deployment.variables, **variables}, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as java:
            assert java.stdout.readline() == "ready\n"
            before = count()
            print(file=java.stdin, flush=True)
            assert int(java.stdout.readline()) >= KEYS
            counts.append(count() - before)
    assert min(counts) < 10, counts
