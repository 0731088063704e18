"""Swarmpit's agent: hands on what its Engine tells, and what the containers of its node use."""
import json
import os
import threading
import time
import urllib.request

import engine
import web

APP = 'http://app:8080'


def send(kind, message):
    urllib.request.urlopen(APP + '/events', json.dumps({'type': kind, 'message': message}).encode(), timeout=10)


def hand_on_events():
    try:
        for line in engine.open_answer('GET', '/events'):
            send('event', json.loads(line))
    finally:
        os._exit(1)  # as the agent does when there are no more


def logs(path, headers, body):
    answer = engine.open_answer('GET', '/containers/%s/logs?details=1&stdout=1&stderr=1&timestamps=1' % path.split('/')[2])
    return answer.status, answer.read().decode(errors='replace')


def use(container):
    stats = engine.get('/containers/%s/stats?stream=0' % container['Id'])
    now, before = stats['cpu_stats'], stats['precpu_stats']
    return {'name': stats['name'], 'cpu': now['cpu_usage']['total_usage'] - before['cpu_usage']['total_usage'],
            'cpus': now['online_cpus'], 'memory': stats['memory_stats']['usage'], 'limit': stats['memory_stats']['limit']}


while True:
    try:
        urllib.request.urlopen(APP + '/version', timeout=5)
        break
    except OSError:
        time.sleep(1)
threading.Thread(target=hand_on_events, daemon=True).start()
web.serve(8080, logs)
while True:
    info = engine.get('/info')
    try:
        send('stats', {'id': info['Swarm']['NodeID'], 'tasks': [use(container) for container in engine.get('/containers/json')]})
    except (KeyError, SystemExit) as ended:
        print('a container is gone:', repr(ended), flush=True)
    time.sleep(1)
