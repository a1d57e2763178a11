"""Calls one machine or the load balancer with boto3, PyKMIP and Vault's protocol. Each call has a new connection and one attempt."""

import functools
import http.client
import json
import os
import re
import ssl
import threading
from contextlib import closing
from pathlib import Path
from typing import Any

import boto3
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError
from kmip.pie.client import ProxyKmipClient
from kmip.pie.exceptions import KmipOperationFailure

from machines.lab import REGION, Lab
from probe.outcomes import Denied, Unavailable

# A machine that has not answered after this many seconds counts as unavailable.
PATIENCE = 10
ONCE = Config(retries={"total_max_attempts": 1}, connect_timeout=PATIENCE, read_timeout=PATIENCE)

# A server with a wrong clock says nothing about the caller's key.
WRONG_CLOCK = re.compile("Signature (expired|not yet current)|ExpiredToken")

_session_lock = threading.Lock()


@functools.cache
def _session() -> Any:
    return boto3.Session(region_name=REGION)


def connect(service: str, host: str, access_key: str, ca: Path, config: Any = None) -> Any:
    """An access key is "ID:SECRET", or "ID:SECRET:TOKEN"."""
    credentials = dict(zip(("aws_access_key_id", "aws_secret_access_key", "aws_session_token"), access_key.split(":", 2)))
    with _session_lock:
        return _session().client(service, endpoint_url=f"https://{host}:2226", verify=str(ca), config=config, **credentials)


class Services:
    def __init__(self, lab: Lab, host: str, ca: Path | None = None) -> None:
        self.host = host
        self.ca = ca or lab.client.file("client/endpoint-ca.crt")
        self._media = lab.media

    def aws(self, access_key: str, service: str, operation: str, **members: object) -> Any:
        try:
            with closing(connect(service, self.host, access_key, self.ca, ONCE)) as client:
                return getattr(client, operation)(**members)
        except ClientError as error:
            if error.response["ResponseMetadata"]["HTTPStatusCode"] >= 500 or WRONG_CLOCK.search(str(error)):
                raise Unavailable(error) from error
            raise Denied(error) from error
        except BotoCoreError as error:
            raise Unavailable(error) from error

    def vault_secret(self, token: str, path: str = "mariadb/data/1") -> str:
        server = http.client.HTTPSConnection(self.host, 8200, context=ssl.create_default_context(cafile=self.ca), timeout=PATIENCE)
        return str(json.loads(_get(server, f"/v1/{path}", {"X-Vault-Token": token}))["data"]["data"]["data"])

    def kmip_object(self, client: str, identifier: str) -> str:
        """`client` is the folder in /media that `kmip client create` has written."""
        files = (self._media / client / "client.crt", self._media / client / "client.key", self.ca)
        database = ProxyKmipClient(self.host, 5696, *map(str, files), config_file=os.devnull)
        database.proxy.timeout = PATIENCE
        try:
            with database:
                return bytes(database.get(identifier).value).hex()
        except KmipOperationFailure as error:
            raise (Unavailable if error.reason.name == "GENERAL_FAILURE" else Denied)(error) from error
        except (OSError, EOFError) as error:
            raise Unavailable(error) from error

    def is_healthy(self, path: str) -> bool:
        try:
            _get(http.client.HTTPConnection(self.host, 9224, timeout=PATIENCE), path, {})
        except (Denied, Unavailable):
            return False
        return True


def _get(server: http.client.HTTPConnection, path: str, headers: dict[str, str]) -> bytes:
    try:
        with closing(server):
            server.request("GET", path, headers=headers)
            answer = server.getresponse()
            body = answer.read()
    except (OSError, http.client.HTTPException) as error:
        raise Unavailable(error) from error
    if answer.status != 200:
        raise (Unavailable if answer.status >= 500 else Denied)(answer.status, body)
    return body
