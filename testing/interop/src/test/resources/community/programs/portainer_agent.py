"""Portainer's agent: answers for its node, for all nodes, or for the managers, whichever a request is about."""
import json
import os
import socket
import urllib.request

import engine
import web

TARGET = 'X-PortainerAgent-Target'
OF_ALL = ('/containers/json', '/images/json', '/volumes', '/networks')
OF_MANAGERS = ('/services', '/tasks', '/secrets', '/configs', '/swarm', '/info', '/nodes')
info = engine.get('/info')
own = {'name': info['Name'], 'manager': info['Swarm']['ControlAvailable']}
if own['manager']:
    assert engine.get('/nodes/' + info['Swarm']['NodeID'])['ManagerStatus']


def ask(address, path, target=''):
    request = urllib.request.Request('http://%s:9001%s' % (address, path), headers={TARGET: target} if target else {})
    return json.loads(urllib.request.urlopen(request, timeout=10).read())


def members():
    found = {entry[4][0] for entry in socket.getaddrinfo(os.environ['AGENT_CLUSTER_ADDR'], 9001, socket.AF_INET)}
    return {address: ask(address, '/member') for address in found}


def one(is_meant):
    return next(address for address, member in members().items() if is_meant(member))


def said(path, target):
    kind = path.split('?')[0]
    if kind == '/member':
        return own
    if kind.startswith(OF_MANAGERS):
        return engine.call('GET', path) if own['manager'] else ask(one(lambda member: member['manager']), path)
    if kind in OF_ALL and not target:
        parts = [ask(address, path, member['name']) for address, member in members().items()]
        return {'Volumes': [each for part in parts for each in part['Volumes'] or []]} if kind == '/volumes' else sum(parts, [])
    if target and target != own['name']:
        return ask(one(lambda member: member['name'] == target), path, target)
    return engine.call('GET', path)


def answer(path, headers, body):
    try:
        return 200, json.dumps(said(path, headers.get(TARGET)))
    except (SystemExit, StopIteration, OSError) as wrong:
        return 500, repr(wrong)


web.serve(9001, answer)
web.stay()
