// A store of one node, which appends each write to the file LOG, and flushes it if FLUSH is set.
import { appendFileSync, fsyncSync, openSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const { LOG, FLUSH } = process.env;
const log = openSync(LOG, 'a');
const lines = readFileSync(LOG, 'utf8').split('\n').slice(0, -1);
const values = new Map(lines.map((line) => JSON.parse(line)));

createServer(async (request, response) => {
  if (request.method === 'PUT') {
    const value = await text(request).catch(() => undefined);
    if (value === undefined) return;
    appendFileSync(log, `${JSON.stringify([request.url, value])}\n`);
    if (FLUSH) fsyncSync(log);
    values.set(request.url, value);
    response.end();
  } else response.writeHead(values.has(request.url) ? 200 : 404).end(values.get(request.url));
}).listen(8000);
