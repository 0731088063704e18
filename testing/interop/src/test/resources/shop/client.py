"""Asks for the page at a fixed rate, whatever becomes of earlier questions: client.py RATE HOST...
Writes a line for each: when it was due, how long it took (both in ms), the host, and `ok` or what went wrong."""
import http.client
import signal
import sys
import threading
import time

PATIENCE_SECONDS = 60
rate, hosts = float(sys.argv[1]), sys.argv[2:]
ending = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: ending.set())


def ask(host, due):
    step = "connect"
    try:
        connection = http.client.HTTPConnection(host, 8080, timeout=PATIENCE_SECONDS)
        connection.connect()
        step = "answer"
        connection.request("GET", "/")
        answer = connection.getresponse()
        text = answer.read().decode().strip()
        outcome = "ok" if answer.status == 200 else f"{answer.status} {text}"
        connection.close()
    except (OSError, http.client.HTTPException) as failure:
        outcome = f"{step}: {failure or type(failure).__name__}"
    sys.stdout.write(f"{int(due * 1000)} {int((time.time() - due) * 1000)} {host} {outcome}\n")
    sys.stdout.flush()


number, begun = 0, time.time()
while not ending.wait(max(0, begun + number / rate - time.time())):
    threading.Thread(target=ask, args=(hosts[number % len(hosts)], begun + number / rate)).start()
    number += 1
