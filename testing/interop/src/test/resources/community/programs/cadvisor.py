"""cAdvisor: counts the containers of its node, as the Engine tells of them."""
import os

import engine
import web

engine.VERSION = ''  # it names none
info = engine.get('/info')
assert info['Driver'] and info['DockerRootDir'] and engine.get('/version')['Version']
assert os.path.isdir('/rootfs/etc') and 'docker.sock' in os.listdir('/var/run')


def metrics(path, headers, body):
    shown = [engine.get('/containers/%s/json' % container['Id']) for container in engine.get('/containers/json')]
    return 200, '%s %d' % (info['Name'], len({each['Config']['Labels']['com.docker.swarm.task.id'] for each in shown}))


web.serve(8080, metrics)
web.stay()
