"""Shepherd: gives services the newest image of the name that they have, as docker service update does."""
import os
import time
import urllib.parse

import engine

label = os.environ['FILTER_SERVICES'].split('=', 1)[1]


def look(service):
    spec = service['Spec']
    container = spec['TaskTemplate']['ContainerSpec']
    name, _, running = container['Image'].partition('@')
    newest = engine.get('/distribution/%s/json' % name)
    if newest['Descriptor']['digest'] == running:
        return
    container['Image'] = name + '@' + newest['Descriptor']['digest']
    spec['TaskTemplate'].setdefault('Placement', {})['Platforms'] = [
        {'Architecture': platform['architecture'], 'OS': platform['os']} for platform in newest['Platforms']]
    engine.call('POST', '/services/%s/update?registryAuthFrom=spec&version=%d' % (service['ID'], service['Version']['Index']), spec)
    while engine.get('/services/' + service['ID']).get('UpdateStatus', {}).get('State') != 'completed':
        time.sleep(0.2)
    service = engine.get('/services/' + service['ID'])
    assert service['PreviousSpec']['TaskTemplate']['ContainerSpec']['Image'].endswith(running)
    old = engine.get('/images/json', reference=[name.rpartition(':')[0]])
    print('updated', spec['Name'], 'of', len(old), 'images', flush=True)
    engine.call('POST', '/containers/prune')


while True:
    for found in engine.get('/services', label=[label]):
        look(found)
    time.sleep(1)
