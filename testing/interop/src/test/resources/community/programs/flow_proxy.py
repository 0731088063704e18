"""Docker Flow Proxy: serves by path what its listener tells it of, and tells the other proxies."""
import socket
import urllib.parse
import urllib.request

import web

served = {}


def told(path, headers, body):
    where, _, query = path.partition('?')
    words = dict(urllib.parse.parse_qsl(query))
    if words.pop('distribute', ''):
        for entry in socket.getaddrinfo('tasks.proxy', 8080, socket.AF_INET, socket.SOCK_STREAM):
            urllib.request.urlopen('http://%s:8080%s?%s' % (entry[4][0], where, urllib.parse.urlencode(words)), timeout=5)
    elif where.endswith('/reconfigure'):
        served[words['serviceName']] = words
    else:
        served.pop(words['serviceName'], None)
    return 200, ''


def page(path, headers, body):
    for name, words in served.items():
        if path.startswith(words['servicePath']):
            return 200, urllib.request.urlopen('http://%s:%s' % (name, words['port']), timeout=5).read().decode()
    return 404, ''


web.serve(8080, told)
web.serve(80, page)
web.stay()
