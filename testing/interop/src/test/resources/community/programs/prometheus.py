"""Prometheus: reads all tasks of the services that it finds by name."""
import socket
import time
import urllib.request

while True:
    for service, port in (('dockerd-exporter', 9323), ('cadvisor', 8080), ('node-exporter', 9100)):
        try:
            found = {entry[4][0] for entry in socket.getaddrinfo('tasks.' + service, port, socket.AF_INET)}
            read = [urllib.request.urlopen('http://%s:%d/metrics' % (address, port), timeout=5).read().decode()
                    for address in found]
            print('read', len(read), service, sorted(read), flush=True)
        except OSError as starting:
            print(service, repr(starting), flush=True)
    time.sleep(1)
