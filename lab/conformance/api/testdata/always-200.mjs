// A faulty node that responds to every request with 200 and an empty object, and ignores SIGTERM.
import { createServer } from 'node:http';
const [host, port] = process.env.RAFT_LISTEN_CLIENT.split(':');
process.on('SIGTERM', () => console.log('ignoring SIGTERM'));
createServer((request, response) => {
  request.resume();
  response.setHeader('content-type', 'application/json');
  response.end('{}');
}).listen(Number(port), host);
