"""Requests the URLs five times a second, whatever becomes of earlier requests: steady.py HOST URL...
Prints a line for each: the status and the release, or the error. After SIGTERM, it waits for the open requests."""
import http.client
import signal
import sys
import threading
import time
from urllib.parse import urlsplit

INTERVAL_SECONDS = 0.2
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


while not stopped.wait(INTERVAL_SECONDS):
    for one in urls:
        threading.Thread(target=request, args=(one,)).start()
