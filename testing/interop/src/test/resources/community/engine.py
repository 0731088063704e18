"""Calls of Docker's API, as programs make them that mount its socket."""
import http.client
import json
import os
import socket
import urllib.parse

VERSION = '/v' + os.environ.get('DOCKER_API_VERSION', '1.41')


class Socket(http.client.HTTPConnection):
    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.connect('/var/run/docker.sock')


def open_answer(method, path, body=None):
    connection = Socket('docker')
    connection.request(method, VERSION + path, None if body is None else json.dumps(body), {'Content-Type': 'application/json'})
    return connection.getresponse()


def call(method, path, body=None):
    answer = open_answer(method, path, body)
    text = answer.read().decode()
    if answer.status >= 400:
        raise SystemExit('%s %s: %d %s' % (method, path, answer.status, text))
    return json.loads(text) if text.strip() else None


def get(path, **filters):
    """Filters are written as Go's clients write them."""
    wanted = {key[0] + key[1:].replace('_', '-'): {value: True for value in values} for key, values in filters.items()}
    return call('GET', path + ('?filters=' + urllib.parse.quote(json.dumps(wanted)) if filters else ''))
