"""The visualizer: tasks on their nodes, with links for containers of managers. It names no version."""
import time

import engine
import web

engine.VERSION = ''


def look():
    services = {service['ID']: service['Spec']['Name'] for service in engine.get('/services')}
    tasks = [task for task in engine.get('/tasks') if task['DesiredState'] == 'running']
    for node in engine.get('/nodes'):
        shown = [task for task in tasks if task['NodeID'] == node['ID']]
        if node['Spec']['Role'] == 'manager':
            for task in shown:
                engine.get('/containers/%s/json' % task['Status']['ContainerStatus']['ContainerID'])
        platform, size = node['Description']['Platform'], node['Description']['Resources']['MemoryBytes']
        print(node['Description']['Hostname'], node['Spec']['Role'], node['Status']['State'], platform['OS'],
              node['Spec']['Labels'], '%.1f GB' % (size / 1e9), sorted({services[task['ServiceID']] for task in shown}), flush=True)


web.serve(8080, lambda path, headers, body: (200, ''))
while True:
    try:
        look()
    except (KeyError, SystemExit) as starting:
        print('not yet:', repr(starting), flush=True)
    time.sleep(1)
