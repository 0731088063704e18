"""Small HTTP servers."""
import http.server
import threading


def serve(port, answer):
    """Serves in the background. The answer to a path, headers and a body is a status and a text."""
    class Page(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            status, text = answer(self.path, self.headers, self.rfile.read(int(self.headers.get('Content-Length', 0))))
            self.send_response(status)
            self.end_headers()
            self.wfile.write(text.encode())

        do_POST = do_GET

        def log_message(self, *words):
            pass

    threading.Thread(target=http.server.ThreadingHTTPServer(('', port), Page).serve_forever, daemon=True).start()


def stay():
    threading.Event().wait()
