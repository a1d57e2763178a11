"""changing_relay.py URL CA-FILE OLD NEW: prints a port, and passes its POST requests to URL. It replaces OLD by NEW in the answers, as hostile servers could."""
import http.server
import ssl
import sys
import urllib.request

URL, CA_FILE, OLD, NEW = sys.argv[1:]
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=CA_FILE)))


class Relay(http.server.BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        with OPENER.open(URL + self.path, self.rfile.read(int(self.headers["Content-Length"]))) as answer:
            body = answer.read().replace(OLD.encode(), NEW.encode())
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


with http.server.HTTPServer(("127.0.0.1", 0), Relay) as server:
    print(server.server_port, flush=True)
    server.serve_forever()
