"""A proxy that finds by labels what it serves, by virtual address and by task, as proxies for swarms do."""
import socket
import time
import urllib.request

import engine


def reach(address):
    return urllib.request.urlopen('http://%s:8000/' % address.split('/')[0], timeout=5).status


def look():
    networks = {network['Id']: network['Name'] for network in engine.get('/networks', scope=['swarm'])}
    container = engine.get('/containers/' + socket.gethostname() + '/json')
    shared = {place['NetworkID'] for place in container['NetworkSettings']['Networks'].values()} & set(networks)
    [service] = engine.get('/services', label=['proxied=true'])
    for task in engine.get('/tasks', service=[service['ID']], desired_state=['running']):
        if task['Status']['State'] != 'running':
            continue
        hostname = engine.get('/nodes/' + task['NodeID'])['Description']['Hostname']
        for attachment in task['NetworksAttachments']:
            if attachment['Network']['ID'] in shared:
                print('task on', hostname, reach(attachment['Addresses'][0]), flush=True)
    for virtual in service['Endpoint']['VirtualIPs']:
        if virtual['NetworkID'] in shared:
            print('virtual address', reach(virtual['Addr']), flush=True)


while True:
    try:
        look()
    except OSError as starting:
        print(starting, flush=True)
    time.sleep(1)
