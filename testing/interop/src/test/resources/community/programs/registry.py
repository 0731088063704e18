"""A registry of images for those who push and pull, without any rights."""
import hashlib
import http.server
import json
import re
import uuid

blobs = {}  # by digest
manifests = {}  # by name and tag or digest: kind and digest


def digest(content):
    return 'sha256:' + hashlib.sha256(content).hexdigest()


class Registry(http.server.BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'
    uploads = {}

    def say(self, status, body=b'', **headers):
        self.send_response(status)
        for name, value in headers.items():
            self.send_header(name.replace('_', '-'), value)
        if 'Content_Length' not in headers:
            self.send_header('Content-Length', str(len(body)))
        self.end_headers()
        if self.command != 'HEAD':
            self.wfile.write(body)

    def body(self):
        if self.headers.get('Transfer-Encoding') != 'chunked':
            return self.rfile.read(int(self.headers.get('Content-Length', 0)))
        parts = []
        while size := int(self.rfile.readline(), 16):
            parts.append(self.rfile.read(size))
            self.rfile.readline()
        self.rfile.readline()
        return b''.join(parts)

    def do_GET(self):
        manifest = re.match('/v2/(.+)/manifests/(.+)', self.path)
        blob = re.match('/v2/.+/blobs/(sha256:.+)', self.path)
        if self.path == '/v2/':
            self.say(200)
        elif manifest and manifest.groups() in manifests:
            kind, found = manifests[manifest.groups()]
            self.say(200, blobs[found], Content_Type=kind, Docker_Content_Digest=found, Content_Length=str(len(blobs[found])))
        elif blob and blob[1] in blobs:
            self.say(200, blobs[blob[1]], Content_Length=str(len(blobs[blob[1]])))
        else:
            self.say(404, json.dumps({'errors': [{'code': 'MANIFEST_UNKNOWN'}]}).encode(), Content_Type='application/json')

    do_HEAD = do_GET

    def do_POST(self):
        self.body()
        upload = str(uuid.uuid4())
        self.uploads[upload] = b''
        self.say(202, Location=self.path.split('?')[0].rstrip('/') + '/' + upload, Range='0-0', Docker_Upload_UUID=upload)

    def do_PATCH(self):
        upload = self.path.split('/')[-1]
        self.uploads[upload] += self.body()
        self.say(202, Location=self.path, Range='0-%d' % (len(self.uploads[upload]) - 1), Docker_Upload_UUID=upload)

    def do_PUT(self):
        content = self.body()
        manifest = re.match('/v2/(.+)/manifests/(.+)', self.path)
        if not manifest:
            content = self.uploads.pop(self.path.split('?')[0].split('/')[-1]) + content
        name = digest(content)
        blobs[name] = content
        if manifest:
            for reference in (manifest[2], name):
                manifests[manifest[1], reference] = self.headers['Content-Type'], name
        self.say(201, Docker_Content_Digest=name, Location=self.path.split('?')[0])

    def log_message(self, *words):
        pass


http.server.ThreadingHTTPServer(('', 5000), Registry).serve_forever()
