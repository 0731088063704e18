"""An agent on every node, which finds the others as the agents of management pages do."""
import socket
import threading
import time

import engine


def own_address(container):
    """In the first network of the swarm that is not its ingress network."""
    for place in container['NetworkSettings']['Networks'].values():
        network = engine.get('/networks/' + place['NetworkID'])
        if network['Scope'] == 'swarm' and not network['Ingress'] and place['IPAddress']:
            return place['IPAddress']
    raise SystemExit('no address in a network of the swarm: %s' % container['NetworkSettings']['Networks'])


def serve(name):
    listener = socket.create_server(('', 9001))
    while True:
        caller, _ = listener.accept()
        caller.sendall(name.encode())
        caller.close()


swarm = engine.get('/info')['Swarm']
if swarm['ControlAvailable']:
    engine.get('/nodes/' + swarm['NodeID'])
container = engine.get('/containers/' + socket.gethostname() + '/json')
own = own_address(container)
service = container['Config']['Labels']['com.docker.swarm.service.name']
threading.Thread(target=serve, args=[swarm['NodeID']], daemon=True).start()
while True:
    try:
        found = {entry[4][0] for entry in socket.getaddrinfo('tasks.' + service, 9001, socket.AF_INET)}
    except OSError:
        found = set()  # none is known to run yet
    nodes = set()
    for address in found:
        try:
            nodes.add(socket.create_connection((address, 9001), 5).recv(100).decode())
        except OSError:
            pass  # it starts
    if own in found:
        print('agents on', len(nodes), 'nodes', flush=True)
    time.sleep(1)
