"""The listener of Docker Flow: tells a proxy which services want to be served, once all their tasks run."""
import json
import os
import threading
import time
import urllib.parse
import urllib.request

import engine

engine.VERSION = '/v1.37'
changed = threading.Event()
told = {}


def hear(kind):
    for line in engine.open_answer('GET', '/events?filters=' + urllib.parse.quote('{"type":{"%s":true}}' % kind)):
        event = json.loads(line)
        assert event['timeNano'] and event['Action'] and event['Actor']['ID']
        changed.set()


def runs(service):
    nodes = {node['ID'] for node in engine.get('/nodes') if node['Status']['State'] != 'down'}
    tasks = engine.get('/tasks', service=[service['ID']], desired_state=['running', 'accepted'], **{'_up-to-date': ['true']})
    up = sum(task['Status']['State'] == 'running' and task['NodeID'] in nodes for task in tasks)
    return up == service['Spec']['Mode']['Replicated']['Replicas']


def tell(where, service):
    words = {name[7:]: value for name, value in service['Spec']['Labels'].items() if name.startswith('com.df.')}
    urllib.request.urlopen(os.environ[where] + '?' + urllib.parse.urlencode(
        {**words, 'serviceName': service['Spec']['Name']}), timeout=10).read()


for kind in ('service', 'node'):
    threading.Thread(target=hear, args=[kind], daemon=True).start()
while True:
    wanted = {service['ID']: service for service in engine.get('/services', label=['com.df.notify=true'])}
    try:
        for id in [id for id in wanted if id not in told and runs(wanted[id])]:
            tell('DF_NOTIFY_CREATE_SERVICE_URL', wanted[id])
            told[id] = wanted[id]
        for id in set(told) - set(wanted):
            tell('DF_NOTIFY_REMOVE_SERVICE_URL', told[id])
            del told[id]
    except OSError as starting:
        print(repr(starting), flush=True)
    # A service that does not run yet is checked again; one that is removed is heard of.
    changed.wait(None if set(told) == set(wanted) else 1)
    changed.clear()
