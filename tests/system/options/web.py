"""An HTTPS server and a client, both on loopback."""

import http.client
import json
import ssl
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlsplit

import certificates
from folders import TIMEOUT


@dataclass
class Server:
    url: str = ""
    posted: dict[str, str] = field(default_factory=dict)
    """All bodies that each path has received."""


@contextmanager
def serve() -> Iterator[Server]:
    """Records each POST, and answers each GET with the discovery document of OpenID Connect. Its CA is web-ca.crt."""
    server = Server()

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            paths = {"issuer": "", "authorization_endpoint": "/auth", "token_endpoint": "/token", "jwks_uri": "/keys"}
            self.answer(json.dumps({"keys": [], **{name: server.url + path for name, path in paths.items()}}))

        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"])).decode()
            server.posted[self.path] = server.posted.get(self.path, "") + body
            self.answer("")

        def answer(self, body: str) -> None:
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body.encode())

    certificates.create("web-ca")
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificates.create("web", "web-ca"), "web.key")
    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as listener:
        listener.socket = tls.wrap_socket(listener.socket, server_side=True)
        server.url = f"https://127.0.0.1:{listener.server_port}"
        threading.Thread(target=listener.serve_forever, args=[0.05]).start()
        try:
            yield server
        finally:
            listener.shutdown()


@dataclass
class Answer:
    status: int
    body: str = ""
    location: str = ""


def request(url: str, tls: ssl.SSLContext, headers: dict[str, str] | None = None, body: str | None = None) -> Answer:
    """Follows no redirection. The status is 0 if the connection fails."""
    parts = urlsplit(url)
    connection = http.client.HTTPConnection(parts.netloc, timeout=TIMEOUT)
    if parts.scheme == "https":
        connection = http.client.HTTPSConnection(parts.netloc, timeout=TIMEOUT, context=tls)
    try:
        connection.request("POST" if body else "GET", url.split(parts.netloc, 1)[1], body, headers or {})
        response = connection.getresponse()
        return Answer(response.status, response.read().decode(), response.getheader("Location", ""))
    except OSError as failure:
        return Answer(0, str(failure))
    finally:
        connection.close()
