// The requests that curl cannot send: node client.js KIND HOST PORT. Prints what comes back.
const http2 = require('http2');
const https = require('https');
const [kind, host, port] = process.argv.slice(2);
const tls = {servername: host, rejectUnauthorized: false};
const connect = () => http2.connect('https://127.0.0.1:' + port, tls);

// Sends the second message only after the first came back, so a proxy that buffers fails.
function talk(stream, end) {
  stream.on('data', data => {
    console.log('' + data);
    return data == 'one' ? stream.write('two') : end();
  }).write('one');
}

({
  websocket() {
    const headers = {host, connection: 'upgrade', upgrade: 'websocket', 'sec-websocket-key': 'AAAAAAAAAAAAAAAAAAAAAA=='};
    https.get({...tls, host: '127.0.0.1', port, headers}).on('upgrade', (_, socket) => talk(socket, () => socket.end()));
  },
  grpc() {
    const session = connect();
    const call = session.request({':authority': host, ':method': 'POST', ':path': '/grpc', 'content-type': 'application/grpc',
      te: 'trailers', 'accept-encoding': 'gzip'});
    call.on('trailers', trailers => console.log('status ' + trailers['grpc-status'])).on('close', () => session.close());
    talk(call, () => call.end());
  },
  // Is silent for 3 s between two messages.
  'quiet-grpc'() {
    const session = connect();
    const call = session.request({':authority': host, ':method': 'POST', ':path': '/grpc', 'content-type': 'application/grpc'});
    call.on('trailers', trailers => console.log('status ' + trailers['grpc-status'])).on('close', () => session.close());
    call.on('error', error => console.log(error.code)).on('data', data => console.log('' + data)).write('one');
    setTimeout(() => call.destroyed || call.end('two'), 3000);
  },
  events() {
    const session = connect();
    session.request({':authority': host, ':path': '/events', 'accept-encoding': 'gzip'}).on('data', data => {
      console.log(('' + data).trim());
      session.destroy();
    });
  },
  // Cancels a request and an upload that wait for the task, as a browser does that leaves a page.
  cancel() {
    const session = connect();
    const answered = next => session.request({':authority': host, ':path': '/'}).resume().on('end', next);
    const cancellation = new AbortController();
    for (const method of ['GET', 'POST']) {
      session.request({':authority': host, ':method': method, ':path': '/stall'}, {signal: cancellation.signal})
          .on('error', () => {});
    }
    answered(() => {
      cancellation.abort();
      answered(() => session.destroy());
    });
  },
})[kind]();
