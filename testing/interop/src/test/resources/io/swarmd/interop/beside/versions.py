"""`serve VERSION PORT` is an application that behaves as its version says. `call SECONDS URL...` calls it at that interval."""
import os
import signal
import socketserver
import sys
import threading
import time
import urllib.request
from http.server import BaseHTTPRequestHandler


def serve(version, port):
    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            if self.path == "/crash":
                os._exit(1)
            time.sleep(20 if self.path == "/slow" else 0)
            fails = version == "errors" or self.path == "/broken" or (version == "late-errors" and self.path == "/error")
            self.send_response_only(500 if fails else 200)
            self.send_header("Content-Length", str(len(version)))
            self.end_headers()
            self.wfile.write(version.encode())

    # Without a graceful shutdown, only the drain protects requests.
    signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
    if version == "crashing":
        sys.exit("the configuration is invalid")
    if version == "short-lived":
        threading.Timer(10, os._exit, [1]).start()
    time.sleep(5 if version == "slow-start" else 0)
    socketserver.ThreadingTCPServer.request_queue_size = 128
    socketserver.ThreadingTCPServer(("", int(port)), Handler).serve_forever()


def call(interval, *urls):
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def request(url):
        try:
            with direct.open(urllib.request.Request(url, headers={"Host": "shop.test"}), timeout=60) as response:
                result = response.read().decode()
        except Exception as failure:
            result = f"lost at {time.strftime('%X')}: {failure!r}"
        os.write(1, f"{url} {result}\n".encode())

    while True:
        for url in urls:
            threading.Thread(target=request, args=(url,)).start()
        time.sleep(float(interval))


def registry():
    """Takes longer than the quiet period of a deploy to say that it lacks an image."""
    class Handler(BaseHTTPRequestHandler):
        timeout = 1  # Engines try TLS first

        def do_GET(self):
            time.sleep(0 if self.path == "/v2/" else 7)
            self.send_response(200 if self.path == "/v2/" else 404)
            self.end_headers()

        do_HEAD = do_GET

    socketserver.ThreadingTCPServer(("127.0.0.1", 5000), Handler).serve_forever()


{"serve": serve, "call": call, "registry": registry}[sys.argv[1]](*sys.argv[2:])
