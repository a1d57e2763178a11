"""The same stories for the clients for C, Java and .NET. Each has one program, which runs through all stories. They share a user.

A program gets its user and a file with the password. It answers each line with "ok", "refused …", "unavailable …" or "lost …":
  sign                         signs with a persistent key
  encrypt LENGTH ASSOCIATED    encrypts with AES-GCM. "lost" means that the result can't be decrypted
  decrypt-rsa LENGTH           decrypts bytes that are not a ciphertext
  label LENGTH                 creates a key with such a label, and finds it
  new-password                 does what the client needs after the file has got a new password
  second-user                  another part of the program uses the same credentials, and ends
  busy THREADS, calm           signs in the background. "calm" says whether all signatures succeeded
"""
import contextlib
import json
import os
import select
import signal
import subprocess
import time
from contextlib import suppress
from pathlib import Path
from typing import Iterator

import pytest
from conftest import ROOT, Deployment

KIB, MIB = 1 << 10, 1 << 20
USER, PASSWORD = "stories", "first-password"


class Programs:
    def __init__(self, deployment: Deployment, password_file: Path, processes: dict[str, subprocess.Popen]) -> None:
        self.deployment, self.password_file, self.processes = deployment, password_file, processes

    def answers(self) -> dict[str, str]:
        return {client: process.stdout.readline().strip() if select.select([process.stdout], [], [], 180)[0] else "silent" for client, process in self.processes.items()}

    def ask(self, command: str) -> dict[str, str]:
        for process in self.processes.values():
            print(command, file=process.stdin, flush=True)
        return self.answers()

    def expect(self, command: str, *beginnings: str, patience: float = 0) -> None:
        end = time.monotonic() + patience
        while (wrong := {client: answer for client, answer in self.ask(command).items() if not answer.startswith(beginnings)}) and time.monotonic() < end:
            time.sleep(0.2)
        assert not wrong, command

    def set_password(self, password: str) -> None:
        self.deployment.as_admin("user", "change-password", "--username", USER, "--role", "crypto-user", "--password", password)

    def locked(self) -> set[str]:
        return {user["username"] for user in json.loads(self.deployment.as_admin("user", "list"))["data"]["users"] if str(user["locked"]).lower() == "true"}


def issue_certificate(deployment: Deployment, folder: Path, authority: str) -> None:
    new = ("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", 2)
    deployment.run(*new, "-subj", f"/CN={authority}", "-keyout", f"{authority}.key", "-out", f"{authority}.crt", cwd=folder)
    deployment.as_admin("cluster", "mtls", "register-trust-anchor", "--path", folder / f"{authority}.crt")
    signed = ("-CA", f"{authority}.crt", "-CAkey", f"{authority}.key", "-addext", "basicConstraints=CA:FALSE")
    deployment.run(*new, *signed, "-subj", "/CN=client", "-keyout", "client.key", "-out", "client.crt", cwd=folder)


@pytest.fixture(scope="module")
def programs(deployment: Deployment, jar: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Programs]:
    folder, here, module = tmp_path_factory.mktemp("stories"), Path(__file__).parent, Path(deployment.variables["STRONGROOM_PKCS11_MODULE"])
    deployment.run("gcc", "-Wall", "-Wextra", "-Werror", "-pthread", f"-I{ROOT}/native/include", here / "stories.c", module, f"-Wl,-rpath,{module.parent}", "-o", folder / "c")
    deployment.run("javac", "-Xlint:all", "-Werror", "-cp", jar, "-d", folder, here / "Stories.java")
    issue_certificate(deployment, folder, "first")
    deployment.run("configure-cli", "--client-cert-hsm-tls-file", folder / "client.crt", "--client-key-hsm-tls-file", folder / "client.key")
    deployment.as_admin("cluster", "mtls", "set-enforcement", "--level", "cluster")
    (folder / "password").write_text(PASSWORD)
    commands = {
        "C": [folder / "c"],
        "Java": ["java", f"-Dstrongroom.jce.tmpdir={folder}", "-XX:TieredStopAtLevel=1", "-cp", f"{jar}:{folder}", "Stories"],
        ".NET": [ROOT / "artifacts/bin/Strongroom.Stories.Program/release/Strongroom.Stories.Program"],
    }
    with contextlib.ExitStack() as stack:
        started = Programs(deployment, folder / "password", {})
        deployment.as_admin("user", "create", "--username", USER, "--role", "crypto-user", "--password", PASSWORD)
        for client, command in commands.items():
            process = subprocess.Popen([*command, USER, folder / "password"], env=deployment.variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
            started.processes[client] = stack.enter_context(process)
            stack.callback(process.kill)
        assert started.answers() == dict.fromkeys(commands, "ok")
        yield started


@pytest.mark.parametrize("length, associated", [(0, 0), (MIB - 28, 0), (MIB - 27, 0), (MIB, 0), (MIB, 63 * KIB), (0, MIB), (63 * KIB, MIB)])
def test_data_up_to_each_limit_comes_back(programs: Programs, length: int, associated: int) -> None:
    programs.expect(f"encrypt {length} {associated}", "ok")


@pytest.mark.parametrize("length, associated", [(MIB + 1, 0), (2 * MIB, 0), (MIB, 63 * KIB + 1), (MIB, 64 * KIB - 70), (MIB, 64 * KIB), (MIB, MIB), (0, MIB + 1)])
def test_data_above_a_limit_comes_back_or_is_refused(programs: Programs, length: int, associated: int) -> None:
    programs.expect(f"encrypt {length} {associated}", "ok", "refused")
    programs.expect("sign", "ok")


@pytest.mark.parametrize("length", [0, 256, 257, MIB, MIB + 1, 2 * MIB])
def test_wrong_rsa_ciphertext_is_refused(programs: Programs, length: int) -> None:
    programs.expect(f"decrypt-rsa {length}", "refused")
    programs.expect("sign", "ok")


@pytest.mark.parametrize("length", [126, 127, 256, 257, 64 * KIB, 64 * KIB + 1, 128 * KIB + 1, 2 * MIB])
def test_label_is_found_again_or_refused(programs: Programs, length: int) -> None:
    programs.expect(f"label {length}", "ok", "ok" if length <= 126 else "refused")
    programs.expect("sign", "ok")


def test_second_user_of_a_login_ends_without_harm(programs: Programs) -> None:
    programs.expect("second-user", "ok")
    programs.expect("sign", "ok")


def test_replicas_with_an_old_password_dont_lock_their_user(programs: Programs, tmp_path: Path) -> None:
    (tmp_path / "old").write_text("an-old-password")
    for _ in range(6):
        command = [*programs.processes[".NET"].args[:-1], tmp_path / "old"]
        ended = subprocess.run(command, env=programs.deployment.variables, input="", capture_output=True, text=True, cwd=tmp_path)
        assert "the password is wrong" in ended.stderr
    assert not programs.locked()
    programs.expect("second-user", "ok")


def test_no_call_fails_while_the_hsms_restart_or_hang_in_turn(programs: Programs) -> None:
    programs.expect("busy 200", "ok")
    try:
        programs.deployment.restart_hsms_in_turn()
        for hsm in programs.deployment.hsms:
            os.kill(hsm["pid"], signal.SIGSTOP)
            try:
                programs.expect("sign", "ok")
            finally:
                # The supervisor ends an HSM that was stopped in the middle of a write, and starts it again.
                with suppress(ProcessLookupError):
                    os.kill(hsm["pid"], signal.SIGCONT)
            programs.deployment.run("strongroom", "up")
    finally:
        programs.expect("calm", "ok")


def test_renewed_certificate_is_used(programs: Programs) -> None:
    deployment = programs.deployment
    [former] = json.loads(deployment.as_admin("cluster", "mtls", "list-trust-anchors"))["data"]["trust_anchors"]
    issue_certificate(deployment, programs.password_file.parent, "second")
    deployment.as_admin("cluster", "mtls", "deregister-trust-anchor", "--certificate-reference", former["certificate-reference"])
    deployment.restart_hsms_in_turn()
    programs.expect("sign", "ok")


def test_program_continues_when_its_locked_user_is_unlocked(programs: Programs) -> None:
    # A login of one of the programs resets the count, so more than five attempts can be needed.
    variables = {**programs.deployment.variables, "CLOUDHSM_PIN": f"{USER}:an-old-password"}
    answers: list[str] = []
    while len(answers) < 20 and (len(answers) < 5 or not programs.locked()):
        attempt = subprocess.run(["cloudhsm-cli", "key", "list"], env=variables, capture_output=True, text=True, check=False)
        answers.append(attempt.stdout + attempt.stderr)
    assert programs.locked() == {USER}, answers
    programs.deployment.restart_hsms_in_turn()
    programs.expect("sign", "refused", patience=60)
    programs.set_password(PASSWORD)
    programs.expect("sign", "ok", patience=60)


def test_old_password_does_not_lock_the_user_and_a_new_one_works(programs: Programs) -> None:
    programs.set_password("second-password")
    programs.expect("sign", "refused", patience=60)
    for _ in range(6):
        time.sleep(1.1)  # longer than the pause of the .NET client after a refusal
        programs.expect("sign", "refused")
    assert not programs.locked()
    programs.password_file.write_text("second-password")
    programs.expect("new-password", "ok", patience=60)
    programs.expect("sign", "ok")
