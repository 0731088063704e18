"""Answers at once, or after a call of the service in its argument, with a new look-up and connection each time."""
import os
import random
import signal
import socket
import socketserver
import sys
import urllib.request
from http.server import BaseHTTPRequestHandler

TIMEOUT_SECONDS = 1


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        status, body = 200, b"ok"
        try:
            for name in sys.argv[1:]:
                # One attempt at any address, so that DNS round robin and a virtual IP are comparable.
                address = random.choice(socket.gethostbyname_ex(name)[2])
                with urllib.request.urlopen(f"http://{address}", timeout=TIMEOUT_SECONDS) as response:
                    response.read()
        except OSError as failure:
            status, body = 502, f"backend: {failure}".encode()
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = 128


signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
Server(("", 80), Handler).serve_forever()
