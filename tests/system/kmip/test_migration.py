"""`strongroom migrate kmip`, from PyKMIP's server."""
import json
import os
import signal
import subprocess
import sys

import pytest
from kmip.core.enums import Operation, State

from client import Client, aes, name, usage
from deployment import eventually, free_port


@pytest.fixture
def pykmip(tmp_path):
    client = Client("127.0.0.1", free_port(), tmp_path)
    # One certificate is the CA's, the server's and the client's.
    subprocess.run(
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=old -keyout key -out ca.crt"
        " -addext subjectAltName=IP:127.0.0.1 -addext extendedKeyUsage=serverAuth,clientAuth && cat ca.crt key >client.pem",
        shell=True, cwd=tmp_path, check=True, capture_output=True)
    settings = dict(hostname=client.host, port=client.port, certificate_path=tmp_path / "ca.crt", key_path=tmp_path / "key", ca_path=tmp_path / "ca.crt",
                    auth_suite="TLS1.2", policy_path=tmp_path, database_path=tmp_path / "db", logging_level="INFO")
    (tmp_path / "conf").write_text("[server]\n" + "".join(f"{key}={value}\n" for key, value in settings.items()))
    with subprocess.Popen([sys.executable, "-Wignore", "/usr/bin/pykmip-server", "-f", tmp_path / "conf", "-l", tmp_path / "log"], start_new_session=True) as server:
        try:
            eventually(client.locate)
            yield client
        finally:
            os.killpg(server.pid, signal.SIGKILL)


def test_objects_keep_identifiers_names_and_states(deployment, pykmip):
    def migrate(source, target, *options):
        ends = ["--from", f"{source.host}:{source.port}", "--from-client", source.folder, "--to", f"{target.host}:{target.port}", "--to-client", target.folder]
        done = subprocess.run([deployment.programs / "strongroom", "migrate", "kmip", "--json", *ends, *options], capture_output=True, text=True, timeout=300)
        print(done.stdout, done.stderr)
        return done.returncode == 0, sorted(row["result"] for row in json.loads(done.stdout or "[]"))

    master, other = pykmip.create(aes() + name("master")), pykmip.register(os.urandom(16))
    password = pykmip.register_secret(b"password", usage(0) + name("password"))
    pykmip.on(master, Operation.ACTIVATE)
    first, second = deployment.client("migrated"), deployment.client("migrated-again")
    assert migrate(pykmip, first, "--from-name", "wrong.example") == (False, [])
    assert migrate(pykmip, first, "--dry-run") == (True, ["movable"] * 3)
    for source, target, result in (pykmip, first, "moved"), (first, second, "moved"), (pykmip, second, "present"):
        assert migrate(source, target) == (True, [result] * 3)
        assert target.locate(name("master")) == [master]
        assert (target.get(master), target.get(other), target.get_secret(password)) == (pykmip.get(master), pykmip.get(other), b"password")
        assert target.attributes(master, "State")[0].one("attribute_value").value == State.ACTIVE.value

    deployment.run("kmip object rename --scope migrated-again", master, "former")
    assert migrate(first, second) == (False, ["failed", *["present"] * 2])

    pykmip.create(aes() + name("master"))
    assert migrate(pykmip, first, "--dry-run") == (False, ["movable", *["present"] * 3])
    assert migrate(pykmip, first) == (False, ["failed", *["present"] * 3])
