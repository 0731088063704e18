"""What the shop's services share: an HTTP server that stops gracefully, and a client of the store."""
import os
import signal
import socket
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

PATIENCE_SECONDS = 30
NAME = socket.gethostname()
RELEASE = os.environ.get("RELEASE", "")


class Server(ThreadingHTTPServer):
    """Takes callers of both address families."""
    address_family = socket.AF_INET6
    daemon_threads = False
    request_queue_size = 512


def serve(answer, port=8080):
    """Answers GET requests by answer(path, caller); finishes pending requests before it stops."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            try:
                status, text = 200, answer(self.path, plain(self.client_address[0]))
            except OSError as failure:
                status, text = 502, f"{NAME}: {failure}"
            body = (text + "\n").encode()
            self.send_response(status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *words):
            pass

    server = Server(("::", port), Handler)
    signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=server.shutdown).start())
    server.serve_forever(poll_interval=0.1)
    server.server_close()


def plain(address):
    return address.removeprefix("::ffff:")


def store(*words):
    """Asks the store, such as for `get KEY`."""
    with socket.create_connection(("store", 6000), PATIENCE_SECONDS) as connection:
        connection.sendall((" ".join(words) + "\n").encode())
        answer = connection.makefile().readline()
        if not answer:
            raise OSError("the store said nothing")
        return answer.strip()
