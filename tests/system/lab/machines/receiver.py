"""A receiver of syslog over TLS, in the test's own process."""

import socket
import ssl
import threading
from contextlib import suppress
from pathlib import Path

from machines.network import OWN_ADDRESS, system


class Receiver:
    """It listens until the test's process ends, because the HSMs of a lab keep sending until then."""

    def __init__(self, folder: Path) -> None:
        """Writes its certificate to `folder`/receiver.crt."""
        certificate, key = folder / "receiver.crt", folder / "receiver.key"
        request = f"req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 999 -subj /CN=receiver -addext subjectAltName=IP:{OWN_ADDRESS}"
        system("openssl", *request.split(), "-keyout", key, "-out", certificate)
        self._tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self._tls.load_cert_chain(certificate, key)
        self._listener = socket.create_server((OWN_ADDRESS, 0))
        self._received: list[bytes] = []
        self.address = f"{OWN_ADDRESS}:{self._listener.getsockname()[1]}"
        threading.Thread(target=self._accept, daemon=True).start()

    def has_events_of(self, hsm: str) -> bool:
        return any(f"Z {hsm} strongroom".encode() in piece for piece in list(self._received))

    def _accept(self) -> None:
        while True:
            threading.Thread(target=self._read, args=(self._listener.accept()[0],), daemon=True).start()

    def _read(self, connection: socket.socket) -> None:
        with suppress(OSError), self._tls.wrap_socket(connection, server_side=True) as stream:
            while piece := stream.recv(1 << 16):
                self._received.append(piece)
