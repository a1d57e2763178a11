"""A receiver of OTLP on loopback. Prints its port on standard error, and each request on standard output."""
import ssl
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer


class Receiver(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        print(self.rfile.read(int(self.headers["Content-Length"])).decode(), flush=True)
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()


server, tls = HTTPServer(("127.0.0.1", 0), Receiver), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain("siem.crt", "siem.key")
server.socket = tls.wrap_socket(server.socket, server_side=True)
print(server.server_port, file=sys.stderr, flush=True)
server.serve_forever()
