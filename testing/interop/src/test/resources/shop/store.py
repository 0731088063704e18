"""Keeps values by their keys, in memory: `put KEY VALUE`, `get KEY`."""
import socket
import socketserver

values = {}


class Conversation(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            verb, key, *value = line.decode().split()
            if verb == "put":
                values[key] = value[0]
            self.wfile.write((values.get(key, "nothing") + "\n").encode())


class Store(socketserver.ThreadingTCPServer):
    address_family = socket.AF_INET6
    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = 512


Store(("::", 6000), Conversation).serve_forever()
