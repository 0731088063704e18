"""Answers with its version, and counts the answers on a Prometheus page. The version "bad" fails every third request."""
import http.server
import os

VERSION = os.environ["VERSION"]
counts = {200: 0}


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = -1

    def do_GET(self):
        code, body = 200, VERSION
        if self.path == "/metrics":
            body = "".join(f'requests_total{{code="{one}"}} {count}\n' for one, count in list(counts.items()))
        else:
            code = 500 if VERSION == "bad" and sum(counts.values()) % 3 == 0 else 200
            counts[code] = counts.get(code, 0) + 1
        self.send_response(code)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_):
        pass


http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever()
