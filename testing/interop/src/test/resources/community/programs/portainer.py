"""Portainer's server: a summary of the swarm, and containers on the nodes that their tasks name, all by way of any agent."""
import json
import sys
import time
import urllib.request

AGENT = 'http://' + sys.argv[sys.argv.index('-H') + 1].split('//')[1]


def get(path, node=''):
    request = urllib.request.Request(AGENT + path, headers={'X-PortainerAgent-Target': node} if node else {})
    return json.loads(urllib.request.urlopen(request, timeout=20).read())


def look():
    nodes = {node['ID']: node['Description'] for node in get('/nodes')}
    running = [task for task in get('/tasks') if task['Status']['State'] == 'running']
    containers = {container['Id'] for container in get('/containers/json?all=1') if container['State'] == 'running'}
    found = 0
    for task in running:
        container = task['Status']['ContainerStatus']['ContainerID']
        shown = get('/containers/%s/json' % container, nodes[task['NodeID']]['Hostname'])
        found += container in containers and shown['Config']['Labels']['com.docker.swarm.task.id'] == task['ID']
    stacks = {service['Spec']['Labels'].get('com.docker.stack.namespace') for service in get('/services')}
    print('found', found, 'of', len(running), 'containers on', len(nodes), 'nodes', flush=True)
    print(len(stacks), 'stacks', sum(node['Resources']['NanoCPUs'] for node in nodes.values()) // 10 ** 9, 'processors',
          len(get('/images/json')), 'images', len(get('/volumes')['Volumes']), 'volumes', len(get('/networks')), 'networks',
          get('/info')['Swarm']['ControlAvailable'], get('/version')['Version'], flush=True)


while True:
    try:
        look()
    except OSError as starting:
        print(repr(starting), flush=True)
    time.sleep(1)
