"""A web server that hashes a password for each request, one request after the other. Its argument is the number of rounds."""
import hashlib
import signal
import socket
import sys

rounds = int(sys.argv[1])
server = socket.create_server(("", 8080), backlog=16)
# When the task is asked to stop, it still answers pending requests.
signal.signal(signal.SIGTERM, lambda *_: signal.alarm(2))
signal.signal(signal.SIGALRM, lambda *_: sys.exit())
while True:
    try:
        client, _ = server.accept()
        with client:
            client.settimeout(1)
            request = client.recv(4096)
            if request:
                client.sendall(b"HTTP/1.0 200 OK\r\n\r\n" + hashlib.pbkdf2_hmac("sha256", request, b"salt", rounds).hex().encode())
    except OSError:
        pass
