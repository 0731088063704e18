"""A client that sends requests at a steady rate, whether or not earlier ones were answered."""
import http.client
import itertools
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

INTERVAL_SECONDS = 0.1
TIMEOUT_SECONDS = 3
HOST = "shop.test"


class Request(NamedTuple):
    sent: float
    address: str
    error: str
    body: bytes
    # The version of a real application.
    release: str


def request(address, port, delay=0, path="/"):
    """The application waits `delay` seconds before it answers."""
    sent, body, release = time.monotonic(), b"", ""
    connection = http.client.HTTPConnection(address, port, timeout=TIMEOUT_SECONDS + delay)
    try:
        connection.request("GET", path, headers={"Host": HOST, "Delay": delay})
        response = connection.getresponse()
        body, release = response.read(), response.getheader("X-Release", "")
        error = "" if response.status == 200 else f"{response.status} {body[:80]!r}"
    except (OSError, http.client.HTTPException) as failure:
        error = repr(failure)
    finally:
        connection.close()
    late = time.monotonic() - sent > TIMEOUT_SECONDS + delay
    return Request(sent, address, error or ("answered too late" if late else ""), body, release)


class Client:
    def __init__(self, addresses, port, delay=0, path="/"):
        self._stopped = threading.Event()
        self._requests = []
        self._thread = threading.Thread(target=self._send, args=(addresses, port, delay, path), daemon=True)
        self._thread.start()

    def _send(self, addresses, port, delay, path):
        with ThreadPoolExecutor(64 + int(delay / INTERVAL_SECONDS)) as pool:
            for address in itertools.cycle(addresses):
                if self._stopped.wait(INTERVAL_SECONDS):
                    return
                self._requests.append(pool.submit(request, address, port, delay, path))

    def stop(self):
        self._stopped.set()

    def requests(self):
        self._thread.join()
        return [future.result() for future in self._requests]


def summary(requests):
    """How many requests failed, and the time from sending the first of them to the request after the last."""
    failed = [one for one in requests if one.error]
    count = f"{len(failed)} of {len(requests)}"
    if not failed:
        return count
    if requests[-1].sent - failed[-1].sent < TIMEOUT_SECONDS:
        return f"{count}, no recovery"
    return f"{count}, for {failed[-1].sent - failed[0].sent + INTERVAL_SECONDS:.1f} s"
