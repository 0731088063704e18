const http = require('node:http');

const server = http.createServer((request, response) => {
  response.writeHead(request.url === '/' ? 200 : 404, { 'Content-Type': 'text/html', 'X-Release': process.env.RELEASE });
  response.end('<h1>Hello from Node.js</h1>');
});

// Engines set HOSTNAME to the container's name, so the server listens on only one address, as standalone Next.js does.
server.listen(process.env.PORT || 3000, process.env.HOSTNAME, () => console.log('listening on', server.address()));
process.on('SIGTERM', () => server.close(() => process.exit()));
