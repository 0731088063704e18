"""Requests each URL up to five times a second: steady.py HOST URL...
Prints a line for each: the status and the release, or the error. After SIGTERM, it waits for the open requests."""
import http.client
import signal
import sys
import threading
import time
from urllib.parse import urlsplit

# Without a limit of open requests, a busy machine would fall behind until requests fail, whatever a deploy does.
CLIENTS_PER_URL = 2
INTERVAL_SECONDS = 0.4
TIMEOUT_SECONDS = 50
host, urls = sys.argv[1], sys.argv[2:]
stopped = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopped.set())


def request(url):
    sent, parts = time.strftime("%T"), urlsplit(url)
    connection = http.client.HTTPConnection(parts.netloc, timeout=TIMEOUT_SECONDS)
    try:
        connection.request("GET", parts.path, headers={"Host": host})
        response = connection.getresponse()
        response.read()
        outcome = f"{response.status} {response.getheader('X-Release', 'none')}"
    except (OSError, http.client.HTTPException) as failure:
        outcome = f"0 none {failure!r}"
    finally:
        connection.close()
    sys.stdout.write(f"{outcome} {url} at {sent}\n")
    sys.stdout.flush()


def repeat(url):
    while not stopped.wait(INTERVAL_SECONDS):
        request(url)


clients = [threading.Thread(target=repeat, args=(url,)) for url in urls * CLIENTS_PER_URL]
for client in clients:
    client.start()
for client in clients:
    client.join()
