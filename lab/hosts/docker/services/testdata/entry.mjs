// Like a real entry point, it takes over the data folder and drops its privileges. The follower's first start fails.
import { appendFileSync, chownSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';

appendFileSync('/tmp/starts', 's');
if (hostname() === 'follower' && readFileSync('/tmp/starts', 'utf8') === 's') process.exit(1);
appendFileSync('/data/state', process.env.PRICE);
const copy = hostname() === 'first' ? '/settings/file' : '/greeting';
const modes = [copy, '/entry.mjs']
  .map((path) => statSync(path))
  .map(({ mode, uid }) => `${(mode & 0o777).toString(8)}:${uid}`);
writeFileSync('/data/modes', modes.join());
for (const path of ['/data', '/data/state', '/data/modes', copy]) chownSync(path, 1000, 1000);
if (hostname() === 'first') process.setuid(1000);
process.argv.push(hostname(), '/', '0.0.0.0:8080', `${hostname()}:7000`);
await import(new URL('dialling-node.mjs', import.meta.url).href);
