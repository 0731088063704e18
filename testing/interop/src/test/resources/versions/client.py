"""Asks the hosts in turn, and prints each answer. All but those marked "open" have a new connection."""
import http.client
import itertools
import sys
import time


def ask(connection):
    try:
        connection.request("GET", "/")
        return connection.getresponse().read().decode()
    except (OSError, http.client.HTTPException) as failure:
        return f"failed: {connection.host} {failure!r}"


def connect(host):
    return http.client.HTTPConnection(host, 8080, timeout=10)


lasting = connect(sys.argv[1])
for number, host in enumerate(itertools.cycle(sys.argv[1:])):
    if number % 50 == 0:
        print("open", ask(lasting), flush=True)
    one = connect(host)
    print(ask(one), flush=True)
    one.close()
    time.sleep(0.003)  # limits the rate: a port is kept for 60 s after its use, and there are 28,232
