"""Runs a service again whenever an event reports its exit, like cron tools for Swarm."""
import json
import time
import urllib.parse

import engine

events = engine.open_answer('GET', '/events?filters=' + urllib.parse.quote('{"type":{"service":true}}'))
for run in (1, 2):
    [service] = engine.get('/services', label=['timed=true'])
    spec = service['Spec']
    spec['Mode']['Replicated']['Replicas'] = 1
    spec['TaskTemplate']['ForceUpdate'] = service['Version']['Index']
    engine.call('POST', '/services/%s/update?registryAuthFrom=spec&version=%d' % (service['ID'], service['Version']['Index']), spec)
    while json.loads(events.readline())['Actor']['ID'] != service['ID']:
        pass
    while sum(task['Status']['State'] == 'complete' for task in engine.get('/tasks', service=[service['ID']])) < run:
        time.sleep(0.2)
    print('run', run, flush=True)
time.sleep(1000)
