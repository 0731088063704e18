"""The node exporter, which tells the id of its node that it was given."""
import os

import web

assert os.path.isdir('/host/proc/1') and os.path.isdir('/host/sys') and open('/etc/nodename').read().strip()
web.serve(9100, lambda path, headers, body: (200, os.environ['NODE_ID']))
web.stay()
