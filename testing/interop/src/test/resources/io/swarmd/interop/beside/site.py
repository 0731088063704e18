"""A web application that exits immediately on SIGTERM, and its clients."""
import base64, hashlib, http.client, http.server, json, os, signal, sys, threading, time

REQUESTS = iter(range(1, sys.maxsize))


class Site(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        if self.headers["Upgrade"] or self.path == "/events":
            return self.stream()
        left = length = int(self.headers["Content-Length"] or 0)
        while left:
            left -= len(self.rfile.read(min(left, 1 << 20)))
        if self.path == "/close":
            self.server.shutdown()
            self.server.socket.close()
        if os.environ.get("V") == "flaky" and next(REQUESTS) % 3 == 0:
            self.close_connection = True
            return
        if self.path == "/slow":
            time.sleep(2)
        body = "version=%s path=%s from=%s proto=%s length=%d" % (os.environ.get("V"), self.path,
            ",".join(self.headers.get_all("X-Forwarded-For") or []), self.headers["X-Forwarded-Proto"], length)
        self.wfile.write(b"HTTP/1.1 %d OK\r\nContent-Length: %d\r\n\r\n%s"
            % (500 if os.environ.get("V") == "bad" else 200, len(body), body.encode()))

    do_POST = do_PUT = do_GET

    def stream(self):
        key = self.headers.get("Sec-WebSocket-Key", "") + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
        self.wfile.write(b"HTTP/1.1 101 Switching\r\nUpgrade: websocket\r\nConnection: upgrade\r\nSec-WebSocket-Accept: %s\r\n\r\n"
            % base64.b64encode(hashlib.sha1(key.encode()).digest()) if self.headers["Upgrade"]
            else b"HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\ndata: first\n\n")
        for line in self.rfile:
            self.wfile.write(line)


def serve():
    signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
    time.sleep(float(os.environ.get("LATE", 0)))
    http.server.ThreadingHTTPServer.request_queue_size = 100
    http.server.ThreadingHTTPServer(("", 80), Site).serve_forever()
    signal.pause()


def connect(host):
    import ssl  # The image of the tasks has no TLS.
    return http.client.HTTPSConnection(host, timeout=40, context=ssl._create_unverified_context())


def load(host):
    """Prints each failure, and each version that a client gets after another. No request is tried twice."""
    def client(method, path):
        connection, last = connect(host), None
        while True:
            try:
                connection.request(method, path, b"x" if method == "POST" else None)
                answer = connection.getresponse()
                text = answer.read().decode()
                heard = text.split()[0] if answer.status == 200 else "lost %d" % answer.status
            except Exception as failure:
                heard, connection = "lost %r" % failure, connect(host)
            if heard != last:
                sys.stdout.write("%s %s %s\n" % (method, path, heard))
            last = heard
            time.sleep(0.02)
    for method, path in ("GET", "/"), ("POST", "/"), ("GET", "/slow"), ("POST", "/slow"):
        threading.Thread(target=client, args=(method, path)).start()


def talk(host):
    """Keeps one upgraded connection, and prints a line for each echo."""
    connection = connect(host)
    connection.request("GET", "/", headers={"Upgrade": "websocket", "Connection": "upgrade",
        "Sec-WebSocket-Key": "dGhlIHNhbXBsZSBub25jZQ==", "Sec-WebSocket-Version": "13"})
    lines = connection.sock.makefile("rb")
    while lines.readline().strip():
        pass
    while True:
        connection.sock.sendall(b"echo\n")
        print(lines.readline().decode().strip() or "lost")
        time.sleep(0.2)


def hook():
    """Passes DNS records on to the name server of the test."""
    class Hook(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            record = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            names = http.client.HTTPConnection(sys.argv[2])
            names.request("POST", "/set-txt" if self.path == "/present" else "/clear-txt",
                json.dumps({"host": record["fqdn"], "value": record["value"]}))
            self.send_response(names.getresponse().status)
            self.end_headers()
    http.server.HTTPServer(("127.0.0.1", 8056), Hook).serve_forever()


{"serve": serve, "load": lambda: load(sys.argv[2]), "talk": lambda: talk(sys.argv[2]), "hook": hook}[sys.argv[1]]()
