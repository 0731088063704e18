"""Swarmpit's page: services with their tasks, joined with what the agents tell of every node."""
import json
import re
import time
import urllib.request

import engine
import web

use = {}
events = set()


def hear(path, headers, body):
    if path == '/events':
        told = json.loads(body)
        if told['type'] == 'stats':
            use[told['message']['id']] = {task['name'] for task in told['message']['tasks']}
        else:
            events.add(told['message']['Type'])
    return 200, ''


def logs(service, task, agent):
    """Of the task by the agent on its node, and of the whole service by the managers."""
    container = task['Status']['ContainerStatus']['ContainerID']
    own = urllib.request.urlopen('http://%s:8080/logs/%s' % (agent, container), timeout=10).read().decode()
    answer = engine.open_answer('GET', '/services/%s/logs?details=true&stdout=true&stderr=true&timestamps=true' % service['ID'])
    tasks = set(re.findall('com.docker.swarm.task.id=([a-z0-9]+)', answer.read().decode(errors='replace')))
    return bool(own) and task['ID'] in tasks


def look():
    nodes = {node['ID'] for node in engine.get('/nodes') if node['Status']['State'] == 'ready'}
    networks = {network['Id'] for network in engine.get('/networks')}
    services = {service['ID']: service for service in engine.get('/services')}
    agents, measured, running = {}, 0, [task for task in engine.get('/tasks') if task['Status']['State'] == 'running']
    for task in running:
        spec = services[task['ServiceID']]['Spec']
        assert networks.issuperset(network['Target'] for network in spec['TaskTemplate'].get('Networks', []))
        if spec['Labels'].get('swarmpit.agent'):
            agents[task['NodeID']] = task['NetworksAttachments'][0]['Addresses'][0].split('/')[0]
        place = task['NodeID'] if 'Global' in spec['Mode'] else task['Slot']
        measured += '/%s.%s.%s' % (spec['Name'], place, task['ID']) in use.get(task['NodeID'], ())
        if spec['Name'] == 'swarmpit_app':
            own = task
    print('measured', measured, 'of', len(running), 'tasks on', len(nodes.intersection(use)), 'nodes', flush=True)
    print('logs', logs(services[own['ServiceID']], own, agents[own['NodeID']]), 'events', *sorted(events), flush=True)
    engine.get('/system/df')


web.serve(8080, hear)
print('API', engine.open_answer('GET', '/_ping').headers['Api-Version'], engine.get('/version')['Version'], flush=True)
urllib.request.urlopen('http://db:5984', timeout=60)
urllib.request.urlopen('http://influxdb:8086', timeout=60)
while True:
    try:
        look()
    except (OSError, KeyError, NameError) as starting:
        print(repr(starting), flush=True)
    time.sleep(1)
