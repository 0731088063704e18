"""Something that answers on the ports that its kind has."""
import os

import web

for port in os.environ['PORTS'].split(','):
    web.serve(int(port), lambda path, headers, body: (200, 'here'))
web.stay()
