"""Runs an operator's commands on a deployment, and creates its KMIP clients."""
import functools
import json
import shlex
import socket
import subprocess
import time
from pathlib import Path
from urllib.parse import urlsplit

from client import Client, Refusal


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


def eventually(action):
    """Repeats a call until a server that is starting answers it."""
    deadline = time.monotonic() + 120
    while True:
        try:
            return action()
        except (OSError, Refusal):
            if time.monotonic() > deadline:
                raise
            time.sleep(0.1)


class Deployment:
    def __init__(self, programs, folder, work):
        """Policies and the clients' files go into the folder `work`."""
        self.programs, self.folder, self.work = Path(programs), Path(folder), Path(work)

    def run(self, words, *arguments, status=0):
        command = [str(part) for part in (self.programs / "strongroom", *words.split(), *arguments, "--dir", self.folder)]
        done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=300)
        assert done.returncode == status, f"{shlex.join(command)}\n{done.stdout}{done.stderr}"
        return done.stdout + (done.stderr if status else "")

    def serve(self):
        self.run("kmip enable --port", free_port())
        policy = self.work / "policy.json"
        policy.write_text(json.dumps({"Statement": {"Effect": "Allow", "Action": "kmip:*", "Resource": "*"}}))
        self.run("iam user create databases")
        self.run("iam policy create kmip --user databases --policy-file", policy)

    def client(self, name, scope=None):
        folder = self.work / name
        made = json.loads(self.run("kmip client create --json --user databases", name, "--scope", scope or name, "--out", folder))
        return Client(made["host"], made["port"], folder)

    @property
    def env(self):
        lines = subprocess.check_output(["bash", "-c", '. "$0/env" && env -0', self.folder], text=True)
        return dict(line.split("=", 1) for line in lines.split("\0") if line)

    @property
    def host(self):
        return urlsplit(self.env["AWS_ENDPOINT_URL"]).hostname

    @functools.cached_property
    def kms(self):
        import boto3  # the benchmark does not need it

        env = self.env
        session = boto3.Session(env["AWS_ACCESS_KEY_ID"], env["AWS_SECRET_ACCESS_KEY"], region_name=env["AWS_DEFAULT_REGION"])
        return session.client("kms", endpoint_url=env["AWS_ENDPOINT_URL"], verify=env["AWS_CA_BUNDLE"])
