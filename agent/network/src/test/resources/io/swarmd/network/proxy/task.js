// A task that does what the last part of the path says, by HTTP/1.1 on port 8001 and by h2c on port 8002.
// It prints the URL of each request that reaches it.
const http = require('http');
const http2 = require('http2');
const fs = require('fs');
const print = line => fs.writeSync(1, line + '\n');
const seen = new Set();
const text = 'compressible '.repeat(200);

function serve(request, response) {
  print(request.url);
  const socket = request.socket;
  const close = () => request.stream ? request.stream.session?.destroy() : socket.destroy();
  const reset = () => request.stream ? request.stream.close(http2.constants.NGHTTP2_INTERNAL_ERROR) : socket.resetAndDestroy();
  const half = (headers, end) => response.writeHead(200, headers).write('half', end);
  const typed = type => response.writeHead(200, {'content-type': type}).end(text);
  let bytes = 0;
  const beforeBody = {
    'reset-early': reset,
    'close-early': close,
    grpc() {
      response.writeHead(200, {'content-type': 'application/grpc'}).addTrailers({'grpc-status': '0'});
      request.pipe(response);
    },
  };
  const afterBody = {
    close,
    reset,
    'close-once': () => seen.has(request.url) ? answer() : seen.add(request.url) && close(),
    error: () => response.writeHead(500).end('error'),
    garbage: () => request.stream ? reset() : socket.end('garbage\r\n\r\n'),
    stall: () => response.on('close', () => print('left ' + request.url)),
    'hint-close'() {
      response.writeEarlyHints({link: '</a>; rel=preload'});
      setImmediate(close);
    },
    'half-close': () => half({'content-length': 100}, close),
    'half-reset': () => half({'content-length': 100}, reset),
    'chunk-close': () => half({}, close),
    events: () => response.writeHead(200, {'content-type': 'text/event-stream'}).write('data: first\n\n'),
    html: () => typed('text/html; charset=utf-8'),
    png: () => typed('image/png'),
    many: () => response.writeHead(200, Object.fromEntries([...Array(110).keys()].map(at => ['x-' + at, 'v']))).end('many'),
    headers: () => response.writeHead(200, {'x-task': 'own', 'x-powered-by': 'node'})
        .end(request.rawHeaders.map((word, at) => at % 2 ? word + '\n' : '> ' + word.toLowerCase() + ': ').join('')),
  };
  const answer = () => response.end(`${request.method} ${request.url.split('?')[0]} ${bytes}`);
  const action = request.url.split('?')[0].split('/').pop();
  request.on('error', () => {});
  if (beforeBody[action]) {
    beforeBody[action]();
  } else {
    request.on('data', data => bytes += data.length).on('end', afterBody[action] || answer);
  }
}

http.createServer({insecureHTTPParser: true, keepAliveTimeout: 0}, serve).on('upgrade', (request, socket) => {
  socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n'
      + 'Sec-WebSocket-Accept: ICX+Yqv66kxgM0FcWaLWlFLwTAI=\r\n\r\n');
  socket.on('error', () => {}).pipe(socket);
}).listen(8001, '127.0.0.1', () => http2.createServer(serve).listen(8002, '127.0.0.1', () => print('ready')));
