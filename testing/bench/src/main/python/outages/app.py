"""Answers at once, or after a call of the service in its argument, with a new look-up and connection each time.

Variables turn it into the versions of deploys.py.
"""
import os
import random
import signal
import socket
import socketserver
import sys
import time
import urllib.request
from http.server import BaseHTTPRequestHandler

TIMEOUT_SECONDS = 1


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        time.sleep(int(self.headers.get("Delay", 0)))
        status, body = int(os.getenv("STATUS", "200")), os.getenv("VERSION", "ok").encode()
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
if os.getenv("CRASH_AFTER") == "0":
    sys.exit("crashed")
signal.signal(signal.SIGALRM, lambda *_: os._exit(1))
signal.alarm(int(os.getenv("CRASH_AFTER", "0")))
time.sleep(int(os.getenv("LISTEN_AFTER", "0")))
Server(("", int(os.getenv("PORT", "80"))), Handler).serve_forever()
